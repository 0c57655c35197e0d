package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.equalTo;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.ok;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.verification.LoggedRequest;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.client.AutoFormat;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** JSON in and out of a typed topic, for a user who cannot read the topic's settings. */
@Timeout(120)
class TypedTopicsTest {
  private static final String RECORDS = "/topics/t/partitions/0/records";
  /** A tree would change each of these numbers. */
  private static final String VALUE = "{\"a\":1.50,\"b\":-0.0,\"c\":1e400,\"d\":\"é\"}";
  private static final List<String> DECODED = List.of(
      line(0, "\"key\":\"/w==\",\"key_encoding\":\"base64\",\"value\":" + VALUE + ",\"value_schema_id\":1,"
          + "\"headers\":[{\"key\":\"__value_schema_id\",\"value\":\"AQ==\"}]"),
      line(1, "\"key\":\"k\",\"key_encoding\":\"text\",\"value\":null,\"value_schema_id\":2"),
      line(2, "\"key\":7,\"value\":null"),
      line(3, "\"key\":\"é\",\"value\":\"AAAAAAn/\",\"value_encoding\":\"base64\",\"value_decode_error\":\"id 9\""));

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private static String line(int offset, String fields) {
    return "{\"topic\":\"t\",\"partition\":0,\"offset\":" + offset + ",\"timestamp\":5000000000000," + fields + "}";
  }

  private static void describe(String typed) {
    SERVER.stubFor(get("/topics/t").willReturn(okJson("{\"partitions\":[{\"partition\":0}]}")
        .withHeader("Typed-Parts", typed)));
  }

  @Test
  void workPassesTheStoredTextKeyOfADecodedRecord() throws IOException {
    SERVER.stubFor(get("/topics/t").willReturn(okJson("{\"partitions\":[{\"partition\":0}]}")
        .withHeader("Typed-Parts", "value").withHeader("Key-Format", "text")));
    SERVER.answer("/queues/q", "{\"topic\":\"t\",\"lease_ms\":600000}");
    SERVER.stubFor(any(urlPathEqualTo("/queues/q/ack")).willReturn(okJson("{}")));
    SERVER.stubFor(post(urlPathEqualTo("/queues/q/receive"))
        .willReturn(okJson("[" + line(0, "\"key\":\"a\\\"b\",\"value\":1,\"value_schema_id\":1") + "]")));
    new Cli(home).environment(Map.of("OTTLA_SERVER", SERVER.baseUrl())).run("work", "q", "--max", "1", "--", "sh", "-c",
        "printf %s \"$OTTLA_KEY\" > \"$0/key\"", home.toString());
    assertThat(home.resolve("key")).hasContent("a\"b");
  }

  @BeforeEach
  void topic() {
    describe("value");
    SERVER.answer("/topics/t/partitions/0/offsets", "{\"beginning_offset\":0,\"end_offset\":4}");
    SERVER.answer(RECORDS, "[" + line(3, "\"key\":null,\"value\":\"AAAAAAn/\"") + "]");
    SERVER.stubFor(get(urlPathEqualTo(RECORDS)).withHeader("Accept", equalTo(AutoFormat.MEDIA_TYPE))
        .willReturn(okJson("[" + String.join(",", DECODED) + "]")));
    SERVER.stubFor(
        post(urlPathEqualTo("/topics/t")).willReturn(okJson("{\"offsets\":[{\"partition\":0,\"offset\":0}]}")));
  }

  private Outcome run(String line) {
    return SERVER.run(new Cli(home), line.split(" "));
  }

  /** Returns each record as its request's parameters for encoding, its key, its value and its number of headers. */
  private List<String> produce(String input, String options) throws IOException {
    SERVER.resetRequests();
    Outcome outcome = SERVER.run(new Cli(home).input(input), ("produce t --batch 1 " + options).split(" "));
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    List<String> sent = new ArrayList<>();
    for (LoggedRequest request : SERVER.findAll(postRequestedFor(urlPathEqualTo("/topics/t")))) {
      JsonNode one = Json.parse(request.getBody()).at("/records/0");
      sent.add(request.getUrl().replaceFirst(".*timeout=\\d+", "") + " " + text(one.path("key")) + " "
          + text(one.path("value")) + " " + one.path("headers").size());
    }
    return sent;
  }

  private static String text(JsonNode base64) throws IOException {
    return base64.isString() ? new String(base64.binaryValue(), StandardCharsets.UTF_8) : "-";
  }

  @Test
  void consumePrintsDecodedValuesVerbatimAndStoredBytesWithRaw() {
    assertThat(run("consume t --from-beginning").lines()).isEqualTo(DECODED);
    Outcome values = run("consume t --from-beginning --values");
    assertThat(values.lines()).startsWith(VALUE, "null", "");
    assertThat(values.err()).contains("cannot be decoded");
    assertThat(run("consume t --from-beginning --raw").lines())
        .containsExactly(line(3, "\"key\":null,\"value\":\"AAAAAAn/\",\"value_encoding\":\"base64\""));
  }

  @Test
  void tailPrintsTheLinesOfConsume() {
    SERVER.stubFor(get(urlPathEqualTo("/topics/t/records")).withQueryParam("format", equalTo("auto"))
        .willReturn(ok("{\"event\":\"ready\",\"id\":\"0:0\"}\n" + String.join("\n", DECODED) + "\n")
            .withHeader("Content-Type", "application/x-ndjson")));
    assertThat(run("tail t --from-beginning --max 4").lines()).isEqualTo(DECODED);
  }

  @Test
  void produceEncodesTheOutputOfConsumeAndKeepsKeysTombstonesAndEncodedValues() throws IOException {
    assertThat(produce(String.join("\n", DECODED), "")).containsExactly("&encode=value \ufffd " + VALUE + " 0",
        "&encode=value k null 0", "&encode=value 7 - 0", " \"é\" \0\0\0\0\t\ufffd 0");
  }

  @Test
  void aCopyKeepsTheProtobufMessageOfEachRecord() throws IOException {
    String fields = "\"key\":null,\"value\":{},\"value_schema_id\":1,\"value_message\":";
    List<String> lines = List.of(line(2, fields + "\"Created\""), line(3, fields + "\"Deleted\""));
    SERVER.answer(RECORDS, "[" + String.join(",", lines) + "]");
    assertThat(run("consume t --from-beginning").lines()).isEqualTo(lines);

    String input = String.join("\n", lines);
    String named = "&encode=value&value_schema_id=latest&value_message=";
    SERVER.answer("/subjects/t-value/versions/latest", "{\"schemaType\":\"PROTOBUF\"}");
    assertThat(produce(input, "--partition 0 -H a=b"))
        .containsExactly(named + "Created - {} 1", named + "Deleted - {} 1");
    assertThat(produce(input, "--value-message Other")).containsOnly(named + "Other - {} 0");
    SERVER.answer("/subjects/t-value/versions/latest", "{\"schemaType\":\"AVRO\"}");
    assertThat(produce(input, "")).containsOnly("&encode=value - {} 0");
  }

  @Test
  void aCopyUsesTheDefaultMessageIfTheTargetLacksThatOfTheRecord() throws IOException {
    SERVER.answer("/subjects/t-value/versions/latest", "{\"schemaType\":\"PROTOBUF\"}");
    SERVER.stubFor(post(urlPathEqualTo("/topics/t")).withQueryParam("value_message", equalTo("v1.Order"))
        .willReturn(okJson("{\"error_code\":42207,\"message\":\"no such message\"}").withStatus(422)));
    String input = line(0, "\"key\":null,\"value\":{},\"value_schema_id\":1,\"value_message\":\"v1.Order\"");

    assertThat(produce(input + "\n" + input, "--partition 0")).containsExactly(
        "&encode=value&value_schema_id=latest&value_message=v1.Order - {} 0", "&encode=value - {} 0",
        "&encode=value - {} 0");
    assertThat(SERVER.run(new Cli(home).input(input), "produce", "t").err()).containsOnlyOnce("its default message");
    Outcome explicit = SERVER.run(new Cli(home).input(input), "produce", "t", "--value-message", "v1.Order");
    assertThat(explicit.exitCode()).isNotEqualTo(ExitCode.OK);
    assertThat(explicit.err()).contains("no such message");
  }

  @Test
  void produceSelectsTheEncodedPartsAndTheirSchemas() throws IOException {
    assertThat(produce("{}", "--raw")).containsExactly(" - {} 0");
    describe("key,value");
    assertThat(produce("a={}\n7=1", "--key-separator = --value-message shop.B")).containsExactly(
        "&encode=key,value&value_schema_id=latest&value_message=shop.B \"a\" {} 0",
        "&encode=key,value&value_schema_id=latest&value_message=shop.B 7 1 0");
    describe("");
    assertThat(produce("{}", "")).containsExactly(" - {} 0");
    assertThat(produce("{}", "--value-schema-id 3")).containsExactly("&encode=value&value_schema_id=3 - {} 0");
  }

  @Test
  void workPassesDecodedValuesAndReportsTheOthers() throws IOException {
    SERVER.answer("/queues/q", "{\"topic\":\"t\",\"lease_ms\":600000}");
    SERVER.stubFor(any(urlPathEqualTo("/queues/q/ack")).willReturn(okJson("{}")));
    SERVER.stubFor(post(urlPathEqualTo("/queues/q/receive")).withQueryParam("format", equalTo("auto"))
        .willReturn(okJson("[" + DECODED.getFirst() + "," + DECODED.getLast() + "]")));
    Outcome outcome = new Cli(home).environment(Map.of("OTTLA_SERVER", SERVER.baseUrl())).run("work", "q", "--max", "2",
        "--concurrency", "2", "--", "sh", "-c", "cat > \"$0/id${OTTLA_VALUE_SCHEMA_ID}\"", home.toString());
    assertThat(outcome.err()).contains("offset 3: the command gets the stored value, which cannot be decoded: id 9");
    assertThat(Files.readString(home.resolve("id1"))).isEqualTo(VALUE);
    assertThat(home.resolve("id")).hasBinaryContent(new byte[] {0, 0, 0, 0, 9, -1});
  }
}
