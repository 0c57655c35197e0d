package io.ottla.cli.produce;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.http.Fault;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import com.github.tomakehurst.wiremock.stubbing.ServeEvent;
import com.github.tomakehurst.wiremock.verification.LoggedRequest;
import io.ottla.cli.Cli;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.StubbedServer;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.ProduceTarget;
import io.ottla.cli.terminal.ExitCode;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the idempotency keys of {@code ottla produce}, and its reports of schema violations. */
class ProduceRetriesTest {
  private static final String KEY = "Idempotency-Key";
  private static final ResponseDefinitionBuilder LOST = aResponse().withFault(Fault.EMPTY_RESPONSE);
  private static final String NO_LEADER = "{'error_code':50302,'error':'no leader','outcome':'refused'}";
  private static final String TIMED_OUT = "{'error_code':50003,'error':'timed out','outcome':'unknown'}";
  private static final String BAD_TIME = "{'error_code':40002,'error':'bad timestamp','outcome':'refused'}";
  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  @BeforeEach
  void clusterSupportsKeys() {
    topic("{}");
  }

  private static void topic(String configs) {
    SERVER.stubFor(get("/topics/t").willReturn(
        json(200, "{'partitions':[{'partition':0}],'configs':" + configs + "}").withHeader("Metadata-Level", "5")));
  }

  private static ResponseDefinitionBuilder json(int status, String body) {
    return jsonResponse(body.replace('\'', '"'), status);
  }

  private static String at(int offset) {
    return "{'partition':0,'offset':" + offset + "}";
  }

  private static ResponseDefinitionBuilder results(String... entries) {
    return json(200, "{'offsets':[" + String.join(",", entries) + "]}");
  }

  private static ResponseDefinitionBuilder violation(int record) {
    return json(422, "{'error_code':42211,'message':'invalid','outcome':'refused','errors':[{'record':" + record
        + ",'path':'/n','message':'not a number'},{'record':" + record + ",'path':'','message':'id is required'}]}");
  }

  /** Sets the responses to consecutive produce requests. The last response repeats. */
  private static void responses(ResponseDefinitionBuilder... responses) {
    for (int i = 0; i < responses.length; i++) {
      SERVER.stubFor(post(urlPathEqualTo("/topics/t")).inScenario("produce")
          .whenScenarioStateIs(i == 0 ? Scenario.STARTED : "step " + i).willReturn(responses[i])
          .willSetStateTo(responses.length == 1 ? Scenario.STARTED : "step " + Math.min(i + 1, responses.length - 1)));
    }
  }

  private Outcome produce(String input, String... options) {
    return SERVER.run(new Cli(home).input(input),
        Stream.concat(Stream.of("produce", "t"), Stream.of(options)).toArray(String[]::new));
  }

  /**
   * Sends records with keys as exactly one batch, which the command would not guarantee. The outcome has a line
   * {@code LINE@OFFSET} for each acknowledgment.
   */
  private static Outcome sendBatch(int records, boolean skipRejected, boolean usesKeys) throws InterruptedException {
    Tally tally = new Tally();
    StringBuilder acknowledged = new StringBuilder();
    ClusterClient client = new ClusterClient(List.of(URI.create(SERVER.baseUrl())), Duration.ofSeconds(30));
    BatchSender sender =
        new BatchSender(new ProduceClient(client, "t", "all", Duration.ZERO, usesKeys, Encoding.NONE, false),
            new BatchSender.Policy(Duration.ofMinutes(1), Duration.ofDays(1), 100_000, false, skipRejected), tally,
            (input, entry) -> acknowledged.append(input.line() + "@" + entry.offset() + "\n"), () -> {});
    sender.send(IntStream.rangeClosed(1, records)
        .mapToObj(line -> new InputRecord(line, new byte[] {1}, new byte[] {(byte) line}, null, null, List.of()))
        .toList());
    return new Outcome(sender.exitCode(), acknowledged.toString(), String.join("\n", tally.counts().problems()));
  }

  private static List<LoggedRequest> requests() {
    return SERVER.getAllServeEvents().reversed().stream().map(ServeEvent::getRequest)
        .filter(request -> request.getMethod().getName().equals("POST")).toList();
  }

  private static List<String> keys() {
    return requests().stream().map(request -> request.getHeader(KEY)).toList();
  }

  private static void assertIdenticalRequests(int count) {
    assertThat(keys()).hasSize(count).doesNotContainNull().containsOnly(keys().getFirst());
    assertThat(requests().stream().map(request -> request.getUrl() + request.getBodyAsString()).distinct()).hasSize(1);
  }

  @Test
  void everyRequestHasItsOwnKey() {
    responses(results(at(0)));
    assertThat(produce("a\na\n", "--batch", "1").exitCode()).isZero();
    assertThat(produce("a\n", "--retry-unknown").exitCode()).isZero();
    assertThat(keys()).hasSize(3).doesNotContainNull().doesNotHaveDuplicates();
  }

  @Test
  void aLostResponseIsRetriedWithTheIdenticalRequest() {
    responses(LOST, results(at(7)));
    Outcome outcome = produce("a\n", "--print-offsets");
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    assertThat(outcome.lines()).containsExactly("{\"line\":1,\"partition\":0,\"offset\":7}");
    assertIdenticalRequests(2);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      409 | {'error_code':40910,'message':'in use','outcome':'unknown'}
      409 | {'error_code':409,'message':'in use, in the strimzi dialect','outcome':'unknown'}
      429 | {'error_code':42901,'message':'quota','outcome':'refused'}
      502 | <html>bad gateway</html>
      200 | <html>a proxy</html>
      """)
  void aTransientErrorIsRetriedWithTheIdenticalRequest(int status, String body) {
    responses(json(status, body), results(at(0)));
    assertThat(produce("a\n").exitCode()).isZero();
    assertIdenticalRequests(2);
  }

  @ParameterizedTest
  @CsvSource({"70, true", "1, false"})
  void onlyALongQuotaDelayPostponesTheEndOfRetries(int retryAfterSeconds, boolean written) {
    SERVER.throttleOnce("/topics/t", retryAfterSeconds, "{\"offsets\":[{\"partition\":0,\"offset\":0}]}");
    SERVER.stubFor(get("/topics/t").willReturn(json(200, "{'partitions':[{'partition':0}]}")));
    assertThat(produce("a\n", "--retry-for", "0").exitCode()).isEqualTo(written ? ExitCode.OK : ExitCode.UNREACHABLE);
  }

  @Test
  void aPartialResultIsRetriedWithTheIdenticalRequestAndEachRecordIsCountedOnce() throws InterruptedException {
    responses(results(at(0), NO_LEADER, NO_LEADER), results(NO_LEADER, at(1), TIMED_OUT),
        results(at(0), at(1), at(2)));
    Outcome outcome = sendBatch(3, false, true);
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    assertThat(outcome.lines()).containsExactly("1@0", "2@1", "3@2");
    assertIdenticalRequests(3);
  }

  @Test
  void aRejectedRecordThatARetryWritesIsNotReportedAsRejected() throws InterruptedException {
    responses(results(BAD_TIME, TIMED_OUT), results(at(0), at(1)));
    Outcome outcome = sendBatch(2, false, true);
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    assertIdenticalRequests(2);
  }

  @Test
  void aRecordThatEveryAttemptRejectsIsReportedOnce() throws InterruptedException {
    responses(results(BAD_TIME, TIMED_OUT), results(BAD_TIME, at(0)));
    Outcome outcome = sendBatch(2, true, true);
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(outcome.err()).containsOnlyOnce("line 1 rejected: bad timestamp");
  }

  @Test
  void refusedRecordsWithoutAKeyGetANewIdempotencyKeyToReachAnotherPartition() {
    responses(results(NO_LEADER), results(at(0)));
    assertThat(produce("a\n").exitCode()).isZero();
    assertThat(keys()).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void recordsThatMayHaveBeenWrittenKeepTheirIdempotencyKeyAfterARefusal() {
    responses(LOST, results(NO_LEADER), results(at(0)));
    assertThat(produce("a\n").exitCode()).isZero();
    assertIdenticalRequests(3);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      403 | {'error_code':40301,'message':'denied','outcome':'refused'}
      413 | {'error_code':413,'message':'too large','outcome':'refused'}
      422 | {'error_code':42211,'message':'invalid','outcome':'refused','errors':[{'record':1,'message':'no'}]}
      """)
  void aRejectedRetryLeavesTheOutcomeUnknownAndCausesNoNewRequest(int status, String body) throws InterruptedException {
    responses(LOST, json(status, body));
    Outcome outcome = sendBatch(2, true, true);
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNKNOWN_OUTCOME);
    assertThat(outcome.err()).contains("lines 1 to 2 may or may not have been written");
    assertIdenticalRequests(2);
  }

  @Test
  void theOutcomeIsUnknownIfNoBrokerRespondsInTime() {
    responses(LOST);
    Outcome outcome = produce("a\n", "--retry-for", "0");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNKNOWN_OUTCOME);
    assertThat(outcome.err()).contains("line 1 may or may not have been written").doesNotContain("--retry-unknown");
  }

  @Test
  void aRequestIsNotRetriedAfterTheTopicMayHaveForgottenItsKey() {
    topic("{'idempotency.window.ms':'10'}");
    responses(LOST, results(at(0)));
    Outcome outcome = produce("a\n");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNKNOWN_OUTCOME);
    assertThat(outcome.err()).contains("idempotency.window.ms is too short");
    assertThat(requests()).hasSize(1);
  }

  private static ResponseDefinitionBuilder window(long ms, ResponseDefinitionBuilder response) {
    return response.withHeader("Idempotency-Window-Ms", Long.toString(ms));
  }

  @Test
  void aRequestIsNotRetriedBeyondTheStatedWindow() throws InterruptedException {
    responses(window(10, results(at(0), TIMED_OUT)), results(at(0), at(1)));
    Outcome outcome = sendBatch(2, false, true);
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNKNOWN_OUTCOME);
    assertThat(outcome.err()).contains("remembers idempotency keys for only 10 ms");
    assertThat(requests()).hasSize(1);
  }

  @Test
  void aRetryThatWasWrittenBeyondTheStatedWindowIsReported() {
    responses(LOST, window(10, results(at(0))));
    Outcome outcome = produce("a\n");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNKNOWN_OUTCOME);
    assertThat(outcome.err()).contains("may have been written twice");
  }

  @Test
  void aReplayIsCertainWhateverTheWindowAndAWindowOfZeroIsUnknown() throws InterruptedException {
    responses(window(0, results(at(0), TIMED_OUT)),
        window(1, results(at(0), at(1))).withHeader("Idempotency-Replayed", "true"));
    assertThat(sendBatch(2, false, true).exitCode()).isEqualTo(ExitCode.OK);
  }

  @Test
  void aKeyForWhichTheClusterHasNoMemoryIsRetried() throws InterruptedException {
    responses(window(60_000, json(429, "{'error_code':42903,'message':'full','outcome':'refused'}")),
        results(at(0), "{'error_code':42902,'error':'full','outcome':'refused'}"), results(at(0), at(1)));
    assertThat(sendBatch(2, false, true)).isEqualTo(new Outcome(ExitCode.OK, "1@0\n2@1\n", ""));
    assertThat(Set.copyOf(keys())).hasSize(1);
  }

  @Test
  void aRequestIsNotRetriedAfterOtherRequestsMayHaveEvictedItsKey() throws InterruptedException {
    topic("{'idempotency.max.keys':'1'}");
    responses(results(at(0), TIMED_OUT));
    ClusterClient cluster = new ClusterClient(List.of(URI.create(SERVER.baseUrl())), Duration.ofSeconds(30));
    ProduceTarget target = new Topics(cluster).produceTarget("t");
    ProduceClient client = new ProduceClient(cluster, "t", "all", Duration.ZERO, true, Encoding.NONE, false);
    Tally tally = new Tally();
    // The acknowledgment of the first record creates a request, as another send queue could at that time.
    BatchSender sender = new BatchSender(client,
        new BatchSender.Policy(Duration.ofMinutes(1), target.keyWindow(), target.maxKeys(), false, false), tally,
        (input, _) -> client.request(List.of(input)), () -> {});
    sender.send(IntStream.rangeClosed(1, 2)
        .mapToObj(line -> new InputRecord(line, new byte[] {1}, new byte[] {1}, null, null, List.of())).toList());
    assertThat(sender.exitCode()).isEqualTo(ExitCode.UNKNOWN_OUTCOME);
    assertThat(String.join("\n", tally.counts().problems())).contains("idempotency.max.keys is too low");
    assertThat(requests()).hasSize(1);
  }

  @Test
  void theHalvesOfARequestThatIsTooLargeGetNewKeys() throws InterruptedException {
    responses(json(413, "{'error_code':413,'message':'too large','outcome':'refused'}"), results(at(0)));
    assertThat(sendBatch(2, false, true).exitCode()).isZero();
    assertThat(keys()).hasSize(3).doesNotContainNull().doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({"1", "0"})
  void withWeakerAcksThereIsNoKeyAndNoRetry(String acks) {
    responses(LOST, results(at(0)));
    Outcome outcome = produce("a\n", "--acks", acks);
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNKNOWN_OUTCOME);
    assertThat(outcome.err()).contains("--retry-unknown");
    assertThat(keys()).hasSize(1).containsOnlyNulls();
  }

  @Test
  void theBrokerIsAskedToRejectExpiredRecords() {
    responses(aResponse().withStatus(422).withBody("""
        {"error_code":42215,"outcome":"refused","errors":[{"record":0,"message":"Raise retention.ms."}]}"""));
    Outcome outcome = produce("a\n");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(outcome.err()).contains("line 1 rejected: Raise retention.ms. (error_code 42215)");
    assertThat(requests().getFirst().getHeader("Prefer")).isEqualTo("handling=strict");
  }

  @Test
  void aSchemaViolationIsReportedWithItsInputLine() {
    responses(results(at(0)), violation(0));
    Outcome outcome = produce("{\"n\":1}\n\n{\"n\":\"x\"}\n", "--batch", "1");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(outcome.err()).contains(
        "line 3 rejected: the value violates the topic's schema: /n: not a number; id is required (error_code 42211)");
  }

  @Test
  void aSchemaViolationLeavesTheOtherRecordsOfItsRequestUnwritten() throws InterruptedException {
    responses(violation(1));
    Outcome outcome = sendBatch(3, false, true);
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(outcome.err()).contains("line 2 rejected",
        "2 records of lines 1 to 3 not written: the broker rejected the whole request because of line 2");
    assertThat(requests()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void skippingSchemaViolationsSendsTheOtherRecordsAsNewRequests(boolean usesKeys) throws InterruptedException {
    responses(violation(1), violation(1), results(at(0), at(1)));
    Outcome outcome = sendBatch(4, true, usesKeys);
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(outcome.err()).contains("line 2 rejected", "line 3 rejected");
    assertThat(outcome.lines()).containsExactly("1@0", "4@1");
    assertThat(keys().stream().distinct()).hasSize(usesKeys ? 3 : 1);
  }
}
