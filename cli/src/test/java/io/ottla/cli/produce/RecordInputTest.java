package io.ottla.cli.produce;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordInputTest {
  private static Parsed parse(String line) {
    return Parsed.of(line + "\n", InputFormat.RECORD, "");
  }

  @ParameterizedTest
  @CsvSource({"JSON", "AUTO"})
  void theFirstLineOfAValueMayEndWithAComma(InputFormat format) {
    assertThat(Parsed.of("{\"z\": 1,\n \"id\": 2}\n", format, "").values()).containsExactly("{\"z\":1,\"id\":2}");
  }

  @Test
  void theKeyFieldMayHaveADotInItsName() {
    assertThat(
        Parsed.of("{\"service.name\":1}\n{\"service\":{\"name\":2}}", InputFormat.JSON, "service.name").records())
        .extracting(record -> Parsed.text(record.key())).containsExactly("1", "2");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      "2026-12-26T10:00:00Z" | 1798279200000
      "1798279200000"        | 1798279200000
      1798279200.5           | 1798279200500
      1.7982792E12           | 1798279200000
      0                      | 0
      null                   |
      -1                     |
      """)
  void aTimestampHasTheFormsOfTheRestApi(String written, @Nullable Long millis) {
    Parsed parsed = Parsed.of("{\"topic\":\"o\",\"partition\":0,\"offset\":0,\"timestamp\":" + written
        + ",\"key\":\"k\",\"value\":1}\n", InputFormat.AUTO, "");
    assertThat(parsed.records()).singleElement().extracting(InputRecord::timestamp).isEqualTo(millis);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"trace":"abc"}                                         | trace=abc
      {"n":7,"none":null}                                     | n=7 none=(null)
      [{"key":"trace","value":"abcd","value_encoding":"text"}] | trace=abcd
      [{"name":"a","value":"eA=="},{"key":"a","value":null}]  | a=x a=(null)
      """)
  void headersHaveTheFormsOfTheRestApi(String written, String expected) {
    assertThat(parse("{\"key\":\"k\",\"value\":1,\"headers\":" + written + "}").records().getFirst().headers())
        .map(header -> header.key() + "=" + Parsed.text(header.value())).containsExactly(expected.split(" "));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"topic":"o","partition":0,"offset":0,"ts":1798290550428,"key":"k1","payload":"1"} | kcat
      {"key":"k","Value":1}                                 | unknown field Value
      {"key":"k","value":1,"value":2}                       | value occurs twice
      {"value":1,"timestamp":"yesterday"}                   | is neither milliseconds
      {"value":1,"timestamp":1798279200}                    | could be seconds
      {"value":1,"timestamp":true}                          | timestamp is invalid
      {"value":1,"partition":"first"}                       | partition must be an integer
      {"value":{"a":1},"value_encoding":"text"}             | must be a string
      {"value":"a","value_encoding":"hex"}                  | unknown encoding hex
      {"value":"\\ud800","value_encoding":"text"}           | unpaired surrogate
      {"value":1,"headers":["trace","abc"]}                 | must be an object with a key
      {"value":1,"headers":"trace=abc"}                     | must be an array or an object
      {"value":1,"headers":[{"value":"eA=="}]}              | has no key
      {"value":1,"headers":[{"key":"a","value":"no way!"}]} | not valid base64
      {"value":1,"headers":[{"key":"a","value":"paid"}]}    | not UTF-8 in base64
      {"value":1} {"value":2}                               | there is more text
      {"topic":"o"}                                         | neither a key nor a value
      """)
  void aLineThatWouldBeMisreadIsRejected(String line, String reason) {
    assertThat(parse(line).error()).contains(reason);
  }

  @Test
  void jsonValuesAreCopiedByteForByte() {
    for (String value : new String[] {"{\"a\": 1.50}", "1e99999999999", "-0", "true", "\"\\ud800 é\"",
        "[".repeat(1000) + "]".repeat(1000)}) {
      assertThat(parse("{\"value\":" + value + ",\"key\":null}").values()).containsExactly(value);
      assertThat(parse("{\"key\":null, \"value\": " + value + " }").values()).containsExactly(value);
    }
  }

  @Test
  void aBinaryHeaderNeedsItsEncodingExceptInABackup() {
    String start = "{\"key\":null,\"value\":1,\"headers\":[{\"key\":\"a\",\"value\":\"/w==\"";
    for (Parsed parsed : new Parsed[] {parse(start + ",\"value_encoding\":\"base64\"}]}"),
        Parsed.of(start + "}]}\n", InputOptions.BACKUP, false)}) {
      assertThat(parsed.records().getFirst().headers().getFirst().value()).containsExactly(0xff);
    }
  }

  @Test
  void aBackupKeepsTimestampsThatLookLikeSeconds() {
    assertThat(Parsed.of("{\"key\":null,\"value\":1,\"timestamp\":1798279200}\n", InputOptions.BACKUP, false)
        .records())
        .singleElement().extracting(InputRecord::timestamp).isEqualTo(1_798_279_200L);
  }
}
