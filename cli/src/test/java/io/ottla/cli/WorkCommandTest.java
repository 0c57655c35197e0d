package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.http.Fault;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import com.github.tomakehurst.wiremock.verification.LoggedRequest;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ArrayNode;

@Timeout(120)
class WorkCommandTest {
  private static final String EMPTY = "\"counts\":{\"available\":0,\"leased\":0,\"delayed\":0}";
  private static final byte[] SMALL = {'a'};

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  @BeforeEach
  void stubAQueue() {
    SERVER.answer("/queues/q", "{\"lease_ms\":600000," + EMPTY + "}");
    Stream.of("/ack", "/release", "/reject", "/extend").forEach(
        action -> SERVER.stubFor(any(urlPathEqualTo("/queues/q" + action)).willReturn(okJson("{}"))));
  }

  /** Stubs a sequence of responses. The last response is repeated. */
  private static void respond(String action, ResponseDefinitionBuilder... responses) {
    for (int i = 0; i < responses.length; i++) {
      SERVER.stubFor(any(urlPathEqualTo("/queues/q" + action)).inScenario("q" + action)
          .whenScenarioStateIs(i == 0 ? Scenario.STARTED : "" + i).willReturn(responses[i])
          .willSetStateTo(i + 1 < responses.length ? "" + (i + 1) : null));
    }
  }

  private static ResponseDefinitionBuilder records(int count, byte[] key, byte[] value) {
    ArrayNode records = Json.array();
    for (int i = 0; i < count; i++) {
      records.addObject().put("topic", "t").put("partition", 2).put("offset", 40 + i).put("key", key)
          .put("value", value).put("receipt", "r" + i).put("delivery_count", 3);
    }
    return okJson(Json.compact(records));
  }

  private static ResponseDefinitionBuilder oneRecord() {
    return records(1, SMALL, SMALL);
  }

  private static ResponseDefinitionBuilder error(int code) {
    return jsonResponse("{\"error_code\":" + code + ",\"message\":\"m\",\"outcome\":\"refused\"}", code / 100);
  }

  private static ResponseDefinitionBuilder noResponse() {
    return aResponse().withFault(Fault.EMPTY_RESPONSE);
  }

  private static List<LoggedRequest> requests(String action) {
    return SERVER.getAllServeEvents().reversed().stream().map(event -> event.getRequest())
        .filter(request -> request.getUrl().split("\\?", -1)[0].equals("/queues/q" + action)).toList();
  }

  private static List<String> bodies(String action) {
    return requests(action).stream().map(LoggedRequest::getBodyAsString).toList();
  }

  private Outcome work(String options, String... command) {
    return new Cli(home).environment(Map.of("OTTLA_SERVER", SERVER.baseUrl()))
        .run(Stream.concat(Stream.of(("work q " + options).split(" ")), Stream.of(command)).toArray(String[]::new));
  }

  /** Runs a script, in which {@code $0} is the file that {@link #output} returns. */
  private Outcome script(String options, String script) {
    return work(options + " --", "sh", "-c", script, output().toString());
  }

  private Path output() {
    return home.resolve("output");
  }

  @ParameterizedTest
  @CsvSource({"0,/ack", "65,/reject", "1,/release", "127,/release"})
  void theExitCodeSettlesTheRecord(int code, String action) {
    respond("/receive", oneRecord());
    assertThat(script("-n 1", "exit " + code).exitCode()).isEqualTo(ExitCode.OK);
    assertThat(requests(action)).singleElement().extracting(LoggedRequest::getBodyAsString).asString()
        .contains("[\"r0\"]");
  }

  @Test
  void theTopicSelectsAQueueOfAShareGroupAndAPauseIsReported() {
    SERVER.answer("/queues/q", "{\"topic\":\"t\",\"paused\":true,\"lease_ms\":600000}");
    respond("/receive", oneRecord());
    assertThat(script("--topic t -n 1", "true").err()).containsOnlyOnce("`ottla queues resume q --topic t`");
    assertThat(List.of(requests("/receive").getFirst(), requests("/ack").getFirst()))
        .allMatch(request -> request.queryParameter("topic").firstValue().equals("t"));
  }

  /** Each record is in its third delivery. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      "retry_delay_ms":0                      | -n 1               | "delay_ms":16000,
      "retry_delay_ms":5                      | -n 1               | ''
      "retry_delay_ms":0,"retry_ms":[0,5]     | -n 1               | ''
      "retry_delay_ms":0,"max_deliveries":3   | -n 1               | ''
      "retry_delay_ms":5                      | -n 1 --backoff 1m  | "delay_ms":300000,
      "retry_delay_ms":0                      | -n 1 --backoff 0s  | "delay_ms":0,
      """)
  void aReleaseHasTheExitCodeAndABackoffUnlessTheQueueHasADelay(String settings, String options, String delay) {
    SERVER.answer("/queues/q", "{\"lease_ms\":600000," + settings + "}");
    respond("/receive", oneRecord());
    script(options, "exit 3");
    assertThat(bodies("/release"))
        .containsExactly("{\"receipts\":[\"r0\"]," + delay + "\"reason\":\"The command exited with code 3.\"}");
  }

  @Test
  void eachDeadRecordAndTheTotalAreReportedBeforeTheSummary() {
    SERVER.answer("/queues/q", "{\"lease_ms\":600000,\"max_deliveries\":3,\"dead_letter_topic\":null}");
    respond("/receive", records(3, SMALL, SMALL));
    String report = script("-n 3 --concurrency 3", "case $OTTLA_OFFSET in 40) exit 3;; 41) exit 65;; esac").err();
    assertThat(report.lines().filter(line -> line.endsWith("is dead")))
        .containsExactlyInAnyOrder("t-2 offset 40: the record is dead", "t-2 offset 41: the record is dead");
    assertThat(report.lines().toList()).endsWith(
        "2 dead; the queue has no dead-letter topic, so dead records cannot be redriven",
        "1 acknowledged, 1 released, 1 rejected");
  }

  /** A regular file does not depend on the worker, as a pipe does. */
  @Test
  void theInputIsACompleteFileWhenTheCommandStarts() {
    respond("/receive", records(1, SMALL, new byte[500_000]));
    script("-n 1", "[ -f /dev/stdin ] && wc -c > \"$0\"");
    assertThat(output()).content().isEqualToIgnoringWhitespace("500000");
  }

  @Test
  void aLargeValueArrivesByteForByteAndNeedNotBeRead() {
    byte[] value = new byte[1 << 20];
    new Random(1).nextBytes(value);
    respond("/receive", records(1, SMALL, value));
    script("-n 1", "cat > \"$0\"");
    assertThat(output()).hasBinaryContent(value);
    assertThat(work("-n 1 -- true").err()).startsWith("1 acknowledged");
  }

  @Test
  void argumentsAndKeysAreNotInterpreted() {
    respond("/receive", records(1, "$(id) *".getBytes(UTF_8), SMALL));
    work("-n 1 --", "sh", "-c",
        "echo \"$OTTLA_TOPIC $OTTLA_PARTITION $OTTLA_OFFSET $OTTLA_DELIVERY_COUNT $OTTLA_KEY|$1|$2|$3\" > \"$0\"",
        output().toString(), "$HOME; *", "--", "--help");
    assertThat(output()).hasContent("t 2 40 3 $(id) *|$HOME; *|--|--help");
  }

  @Test
  void aKeyThatAVariableCannotHoldIsOmitted() {
    respond("/receive", records(1, new byte[] {'a', 0}, SMALL), records(1, new byte[] {-1}, SMALL),
        records(1, "k".repeat(200_000).getBytes(UTF_8), SMALL));
    assertThat(script("-n 3", "echo \"${OTTLA_KEY-none} ${OTTLA_KEY_BASE64-none}\" >> \"$0\"").err())
        .startsWith("3 acknowledged");
    assertThat(output()).hasContent("none YQA=\nnone /w==\nnone none");
  }

  @Test
  void aWorkerLeasesOnlyForItsFreeSlots() {
    respond("/receive", records(2, SMALL, SMALL), error(40301));
    // The commands hold their slots until the second request has arrived.
    Thread.ofVirtual().start(() -> createOutputAfter("/receive", 2));
    Outcome outcome = script("--concurrency 3", "until [ -e \"$0\" ]; do sleep 0.05; done");
    assertThat(requests("/receive")).map(request -> request.queryParameter("max_records").firstValue())
        .containsExactly("3", "1");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.DENIED);
    assertThat(outcome.err()).startsWith("2 acknowledged");
  }

  private void createOutputAfter(String action, int count) {
    try {
      for (int i = 0; i < 2000 && requests(action).size() < count; i++) {
        Thread.sleep(20);
      }
      Files.createFile(output());
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void theLeaseIsExtendedWhileTheCommandRuns() {
    SERVER.answer("/queues/q", "{\"lease_ms\":90}");
    respond("/receive", oneRecord());
    respond("/extend", error(50301), okJson("{}"));
    Thread.ofVirtual().start(() -> createOutputAfter("/extend", 3));
    assertThat(script("-n 1", "until [ -e \"$0\" ]; do sleep 0.05; done").err()).contains("1 acknowledged");
    assertThat(requests("/extend")).hasSizeGreaterThanOrEqualTo(3);
  }

  @Test
  void anAcknowledgmentIsRetriedThroughAFailover() {
    respond("/receive", oneRecord());
    respond("/ack", noResponse(), error(50301), okJson("{}"));
    assertThat(work("-n 1 -- true").err()).contains("retrying", "1 acknowledged");
    assertThat(requests("/ack")).hasSize(3);
  }

  @Test
  void anUnconfirmedAcknowledgmentIsAnUnknownOutcome() {
    respond("/receive", oneRecord());
    respond("/ack", noResponse());
    assertThat(work("-n 1 --retry-for 0 -- true").exitCode()).isEqualTo(ExitCode.UNKNOWN_OUTCOME);
  }

  @Test
  void aLostLeaseIsReportedButARepeatedReleaseIsNot() {
    respond("/receive", oneRecord());
    respond("/ack", error(40912));
    respond("/release", noResponse(), error(40912));
    assertThat(work("-n 1 -- true").err()).contains("t-2 offset 40: the lease is lost", "0 acknowledged", "1 lost");
    assertThat(work("-n 1 -- false").err()).contains("1 released").doesNotContain("lost");
  }

  @Test
  void untilEmptyWaitsForRecordsThatAreOnlyUnavailable() {
    String lease = "{\"lease_ms\":600000,";
    respond("", okJson(lease + EMPTY + "}"), okJson(lease + EMPTY + ",\"unavailable_partitions\":[0]}"), error(50301),
        okJson(lease + "\"counts\":null}"), okJson(lease + EMPTY.replace("\"leased\":0", "\"leased\":1") + "}"),
        okJson(lease + EMPTY + "}"));
    respond("/receive", error(50301), okJson("[]"), okJson("[]"), okJson("[]"), oneRecord(), okJson("[]"));
    Outcome outcome = work("--until-empty -- true");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(outcome.err()).contains("1 acknowledged");
  }

  @Test
  void aCommandThatCannotBeStartedTakesNoLease() throws IOException {
    assertThat(work("--", home.resolve("missing").toString()).exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(work("--", executable("#!/bin/sh\r\ntrue\r\n")).err()).contains("Unix line endings");
    assertThat(work("true").err()).contains("must follow --");
    assertThat(SERVER.getAllServeEvents()).isEmpty();
  }

  @Test
  void aCommandThatDisappearsReleasesItsRecord() throws IOException {
    respond("/receive", oneRecord());
    assertThat(work("--", executable("#!/bin/sh\nrm \"$0\"\n")).exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(requests("/receive")).hasSize(2);
    assertThat(bodies("/release")).singleElement().asString().contains("\"count_delivery\":false");
  }

  private String executable(String text) throws IOException {
    Path file = Files.writeString(home.resolve("job"), text);
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file.toString();
  }
}
