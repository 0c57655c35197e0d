package io.ottla.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * The keys and values that {@code produce} sends for JSON and CSV input, and the digests of a backup's records. The
 * expected values are those of release 0.4.0 and must never change.
 */
class RecordInputStableTest {
  private static final String NUMBERS = """
      [1.0, 1e3, 1E+400, -0.0, 123456789012345678901234567890, 0.12345678901234567890120]""";
  private static final String TEXT = """
      "é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F\\uD800\"""";

  private static String expand(String input) {
    return input.replace("NUMBERS", NUMBERS).replace("TEXT", TEXT);
  }

  /** Returns a line with the key and the value of each record, and a last line if the input is rejected. */
  private static String records(InputFormat format, String keyField, String input) {
    Parsed parsed = Parsed.of(expand(input), format, keyField);
    return parsed.records().stream().map(one -> Parsed.text(one.key()) + " -> " + Parsed.text(one.value()) + "\n")
        .collect(joining()) + (parsed.error().isEmpty() ? "" : "rejected\n");
  }

  @Test
  void jsonValues() {
    assertThat(records(InputFormat.JSON, "id", """
        {"id": NUMBERS}
        {"id": TEXT}
        {
          "id": {"b": 1.50, "a": null},
          "z": 1e3
        }
        """) + records(InputFormat.JSON, "id", "{\"id\": 1, \"z\": 1, \"z\": 2}")).isEqualTo("""
        [1,1000,1E400,0,123456789012345678901234567890,0.1234567890123456789012] -> {"id": [1.0, 1e3, 1E+400, \
        -0.0, 123456789012345678901234567890, 0.12345678901234567890120]}
        "é😀😀//<LS>\\u0000\\b\\u001f\\ud800" -> {"id": "é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F\\uD800"}
        {"a":null,"b":1.5} -> {"id":{"b":1.50,"a":null},"z":1e3}
        rejected
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void arrayElements() {
    assertThat(records(InputFormat.ARRAY, "", """
        [NUMBERS, TEXT, { "b": 1, "a": 2,
         "c": 3 }, 1.0, null]
        """)).isEqualTo("""
        (null) -> [1.0,1e3,1E+400,-0.0,123456789012345678901234567890,0.12345678901234567890120]
        (null) -> "é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F\\uD800"
        (null) -> {"b":1,"a":2,"c":3}
        (null) -> 1.0
        (null) -> null
        """);
  }

  @Test
  void recordLines() {
    assertThat(records(InputFormat.RECORD, "", """
        {"key": 1.0, "value": NUMBERS}
        {"value": 1e3 , "key": TEXT }
        {"key": { "b": 1, "a": 2 }, "value": { "b": 1, "b": 2 }}
        {"key": "\\u00e9\\uD83D\\uDE00\\/", "key_encoding": "text", "value": 1.10, "value_encoding": "text"}
        """)).isEqualTo("""
        1.0 -> [1.0, 1e3, 1E+400, -0.0, 123456789012345678901234567890, 0.12345678901234567890120]
        "é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F\\uD800" -> 1e3
        { "b": 1, "a": 2 } -> { "b": 1, "b": 2 }
        é😀/ -> 1.10
        """);
  }

  @Test
  void csvRows() {
    assertThat(records(InputFormat.CSV, "id",
        "id,z,é😀/\n1.0,1e3,-0.0\né😀/\u2028,\"\b\t\n\u001f\u007f\"\"\\\",123456789012345678901234567890\n"))
        .isEqualTo("""
        "1.0" -> {"id":"1.0","z":"1e3","é\\uD83D\\uDE00/":"-0.0"}
        "é😀/<LS>" -> {"id":"é\\uD83D\\uDE00/<LS>","z":"\\b\\t\\n\\u001F\u007f\\"\\\\",\
        "é\\uD83D\\uDE00/":"123456789012345678901234567890"}
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void textAsJsonKey() {
    byte[] key = KeyBytes.JSON.of("é😀/\u2028\b\u001f\u007f\"\\".getBytes(UTF_8));
    assertThat(new String(key, UTF_8)).isEqualTo("""
        "é😀/<LS>\\b\\u001f\u007f\\"\\\\\"""".replace("<LS>", "\u2028"));
  }

  @Test
  void backupDigests() throws IOException {
    StringBuilder digests = new StringBuilder();
    for (String line : expand("""
        {"partition":0,"offset":0,"key":TEXT,"value":NUMBERS}
        {"key":null,"value":{ "b":1,"a":2,"b":3 },"headers":[{"key":"é😀","value":"/w=="},{"key":"n",\
        "value":null}]}
        {"key":"\\uD83D\\uDE00\\/\\u0000","key_encoding":"text","value":"/+8=","value_encoding":"base64"}
        {"key":-0.0,"value":1E+400}
        """).lines().toList()) {
      digests.append(RecordLineParser.digest(line.getBytes(UTF_8))).append('\n');
    }
    assertThat(digests.toString()).isEqualTo("""
        g2DAPB4LKpmjql08j1SbhEelg1RpNrRkUaIxmN66mA0=
        mJLf+nmkLz9863VMHvIWHRGsx4FE5MkmqW9LITi7X/I=
        4ZYKcNvO0qtnJKcZG3iJpObe5NzvbNQXcP+bcY2Sppc=
        5HgkpMMdouH9lLQ3uRtSEB9kK1bBB+E1D7tDBI0kip4=
        """);
  }
}
