package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.containing;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathMatching;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.http.RequestMethod;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import com.github.tomakehurst.wiremock.stubbing.ServeEvent;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Restores the compacted topic "prices", whose download can stall, and the tiered topic "orders" in several runs. */
@Timeout(60)
class BucketRestoreRepeatTest {
  private static final String C = StubbedServer.CLUSTER;
  private static final String DOWNLOAD = "/storage/restored-topics/prices";
  private static final String CREDENTIALS = "/cluster/v1/credentials";
  private static final String COMPLETION = "/storage/clusters/c0/restored";
  private static final String CHECKPOINT = """
      {"checkpoint":{"format":2,"cluster_id":"c0","configs":{"num.partitions":"3"},%s
       "read_only_configs":{},"next_producer_id":0,
       "security":{"users":[{"name":"alice","verifier":"v"}],"quotas":[],"newAcls":[{"principal":"User:alice",
         "type":"TOPIC","name":"t","pattern":"LITERAL","host":"*","operation":"READ","permission":"ALLOW"}]},
       "groups":[{"group":"g","offsets":[{"topic":"prices","partition":1,"offset":7}]}],
       "topics":[{"name":"prices","id":"x","partitions":2,"replication_factor":1,"configs":{"cleanup.policy":"compact"},
         "remote":{"kind":"COPY","origins":[],"logs":[]}},
        {"name":"orders","id":"y","partitions":2,"replication_factor":1,"configs":{},
         "remote":{"kind":"TIERED","origins":[],"logs":[]}}]}}""";
  private static final String LIMITS = """
      "lease_ms":9000,"max_deliveries":2,"retry_delay_ms":0,"max_in_flight":3""";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  @BeforeEach
  void bucketAndCluster() {
    completed(false);
    SERVER.stubFor(post(COMPLETION).willReturn(noContent()));
    SERVER.answer("/storage/clusters/c0/checkpoint", CHECKPOINT.formatted(""));
    SERVER.stubFor(post("/storage/restored-topics").willReturn(okJson("""
        {"partitions":[{"partition_id":0,"end_offset":10},{"partition_id":1,"end_offset":10}]}""")));
    SERVER.answer(C + "/consumer-groups", "{\"data\":[]}");
    SERVER.answer(C + "/broker-configs", "{\"data\":[]}");
    SERVER.stubFor(post(urlPathMatching(".*configs:alter")).willReturn(okJson("{}")));
    SERVER.stubFor(put(C + "/consumer-groups/g/offsets").willReturn(noContent()));
    SERVER.answer(CREDENTIALS, "{\"clusterId\":\"c1\",\"security\":{}}");
    SERVER.stubFor(post(CREDENTIALS).willReturn(okJson("{}")));
    SERVER.answer("/topics/prices/partitions/0/offsets", "{\"end_offset\":10}");
    existing(List.of(), "prices", "orders");
    downloaded();
  }

  private static void completed(boolean restored) {
    SERVER.answer("/storage/clusters", """
        {"url":"s3://logs","cluster_id":"c1","clusters":[{"cluster_id":"c0","is_restored":%s}]}""".formatted(restored));
  }

  private static void existing(List<String> topics, String... paused) {
    SERVER.answer(C + "/topics", topics.stream().map(name -> "{\"topic_name\":\"" + name + "\"}")
        .collect(Collectors.joining(",", "{\"data\":[", "]}")));
    Stream.of("prices", "orders").forEach(name -> SERVER.answer(C + "/topics/" + name + "/configs",
        "{\"data\":[{\"name\":\"retention.ms\",\"value\":\"" + (List.of(paused).contains(name) ? "9999999999999" : "1")
            + "\"}]}"));
  }

  private static void downloaded() {
    SERVER.answer(DOWNLOAD, "{\"downloading_partitions\":[]}");
    SERVER.answer("/topics/prices/partitions/1/offsets", "{\"end_offset\":10}");
  }

  private static void stalled() {
    SERVER.answer(DOWNLOAD, "{\"downloading_partitions\":[1]}");
    SERVER.answer(C + "/storage", status(0, 50));
    SERVER.stubFor(get("/topics/prices/partitions/1/offsets")
        .willReturn(jsonResponse("{\"error_code\":40301,\"message\":\"downloading\"}", 403)));
  }

  private static String status(int finishedBytes, int downloadedBytes) {
    return """
        {"is_enabled":true,"topics":[{"partitions":[{"partition_id":0,"state":"ACTIVE","local_bytes":%d},
         {"partition_id":1,"state":"DOWNLOADING","leader_id":1,"local_bytes":%d,"last_error":"The object k is corrupt."}
        ]}]}""".formatted(finishedBytes, downloadedBytes);
  }

  /** Responds to the status requests in turn, and ends the download after the last one. */
  private static void statusSequence(List<String> responses) {
    for (int i = 0; i < responses.size(); i++) {
      SERVER.stubFor(get(C + "/storage?topic=prices").inScenario("download")
          .whenScenarioStateIs(i == 0 ? Scenario.STARTED : "" + i).willSetStateTo("" + (i + 1))
          .willReturn(okJson(responses.get(i))));
    }
    SERVER.stubFor(get(urlPathEqualTo(DOWNLOAD)).inScenario("download").whenScenarioStateIs("" + responses.size())
        .willReturn(okJson("{\"downloading_partitions\":[]}")));
  }

  private Outcome restore(int exitCode, String options) throws IOException {
    SERVER.resetRequests();
    String secret = Files.writeString(home.resolve("secret"), "s".repeat(40)).toString();
    Outcome outcome = SERVER.run(
        new Cli(home).environment(Map.of("OTTLA_CONTROLLERS", "1@127.0.0.1:" + SERVER.getPort(),
            "OTTLA_CONTROLLER_SECRET_FILE", secret, "OTTLA_BROKER_SECRET_FILE", secret)),
        ("restore s3://logs --download-timeout 4ms " + options).split(" "));
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(exitCode);
    return outcome;
  }

  /** Returns the last run's requests that change the cluster, each as its path and body. */
  private static List<String> changes() {
    return SERVER.getAllServeEvents().reversed().stream().map(ServeEvent::getRequest)
        .filter(request -> !request.getMethod().equals(RequestMethod.GET))
        .map(request -> request.getUrl() + " " + request.getBodyAsString())
        .filter(change -> !change.contains("\"validate_only\":true")).toList();
  }

  private static boolean changed(String... parts) {
    return changes().stream().anyMatch(change -> Stream.of(parts).allMatch(change::contains));
  }

  private static boolean resumed(String topic) {
    return changed("/topics/" + topic + "/configs:alter", "retention.ms");
  }

  @Test
  void aStalledDownloadIsReportedAndTheRestIsRestored() throws IOException {
    stalled();
    Outcome outcome = restore(ExitCode.PARTLY_DONE, "");
    assertThat(outcome.err()).contains("prices-1", "The object k is corrupt.", "run the same command again",
        "--topic prices").doesNotContain("prices-0");
    assertThat(outcome.out()).contains("restored topic orders", "restored 1 topics", "restored 1 users")
        .doesNotContain("restored topic prices");
    assertThat(changed("/consumer-groups/g/offsets", "\"offset\":7")).isTrue();
    assertThat(resumed("orders")).isTrue();
    assertThat(resumed("prices")).isFalse();
  }

  @Test
  void aRepeatedRunReportsAStalledDownloadOnceAndFinishesItAfterTheRepair() throws IOException {
    existing(List.of("prices"), "prices", "orders");
    stalled();
    assertThat(restore(ExitCode.PARTLY_DONE, "").err()).containsOnlyOnce("The object k is corrupt.");
    assertThat(changed("/consumer-groups/g/offsets", "\"offset\":7")).isTrue();
    assertThat(resumed("orders")).isTrue();
    assertThat(changed(COMPLETION)).isTrue();

    completed(true);
    existing(List.of("prices", "orders"), "prices");
    downloaded();
    assertThat(restore(ExitCode.OK, "").out()).contains("restored topic prices");
    assertThat(resumed("prices")).isTrue();
    assertThat(changed(CREDENTIALS)).isFalse();
  }

  @Test
  void aSlowDownloadMayTakeLongerThanTheTimeout() throws IOException {
    stalled();
    statusSequence(Stream.of(1, 1, 1, 2, 2, 2, 3, 3, 3, 4).map(bytes -> status(0, bytes)).toList());
    restore(ExitCode.OK, "");
    assertThat(resumed("prices")).isTrue();
  }

  @Test
  void neitherAProducerOfAFinishedPartitionNorAChangingLeaderCountsAsProgress() throws IOException {
    stalled();
    statusSequence(Stream.iterate(0, i -> i + 1).limit(10).map(i -> status(i, i % 2 == 0 ? 50 : 40)).toList());
    restore(ExitCode.PARTLY_DONE, "");
  }

  @Test
  void aQueueWaitsForItsStalledTopicOrDeadLetterTopic() throws IOException {
    SERVER.answer("/storage/clusters/c0/checkpoint", CHECKPOINT.formatted("""
        "queues":[{"name":"a","topic":"prices","dead_letter_topic":null,%s},
         {"name":"b","topic":"orders","dead_letter_topic":"prices",%s}],""".formatted(LIMITS, LIMITS)));
    SERVER.stubFor(get(urlPathMatching("/queues/[ab]"))
        .willReturn(jsonResponse("{\"error_code\":40410,\"message\":\"no queue\"}", 404)));
    SERVER.answer("/topics/prices", "{}");
    stalled();
    assertThat(restore(ExitCode.PARTLY_DONE, "").err()).contains(
        "queue a was not restored: the download of topic prices",
        "queue b was not restored: the download of topic prices");
    assertThat(changed("/queues")).isFalse();
    assertThat(resumed("orders") || resumed("prices")).isFalse();
    assertThat(changed(CREDENTIALS, "verifier")).isTrue();
  }

  @Test
  void onlyTheLastRequestOfAWholeRestoreRecordsItsCompletion() throws IOException {
    restore(ExitCode.OK, "");
    assertThat(changes().getLast()).startsWith(COMPLETION);
    for (String partial : List.of("--dry-run", "--topic orders", "--only-users")) {
      restore(ExitCode.OK, partial);
      assertThat(changed(COMPLETION)).as(partial).isFalse();
    }
    SERVER.stubFor(post(CREDENTIALS).withRequestBody(containing("verifier"))
        .willReturn(jsonResponse("{\"message\":\"denied\"}", 403)));
    restore(ExitCode.FAILED, "");
    assertThat(changed(COMPLETION)).isFalse();
  }

  @Test
  void aRepeatAfterTheCompletionUndoesNoDeletion() throws IOException {
    completed(true);
    existing(List.of("prices"));
    Outcome outcome = restore(ExitCode.OK, "");
    assertThat(changes()).isEmpty();
    assertThat(outcome.out()).contains("restored 0 topics");
    assertThat(outcome.err()).contains("--topic: orders", "--recreate-deleted");
    assertThat(restore(ExitCode.OK, "--dry-run").out()).contains("would restore 0 topics");
  }

  /** The stub has no registry, so any import of schemas would fail the run. */
  @Test
  void aRepeatThatCompletesAPausedTopicRestoresNothingElse() throws IOException {
    SERVER.answer("/storage/clusters/c0/checkpoint", CHECKPOINT.formatted("""
        "registry":{"nextId":1,"schemas":[],"subjects":[]},"group_configs":[{"group_id":"g","configs":{}}],
        "queues":[{"name":"a","topic":"orders","dead_letter_topic":null,%s}],""".formatted(LIMITS)));
    completed(true);
    existing(List.of("prices"), "prices");
    restore(ExitCode.OK, "");
    assertThat(resumed("prices")).isTrue();
    assertThat(changes()).allMatch(change -> change.contains("prices"));
  }

  @Test
  void anExplicitRequestRestoresWhatWasDeleted() throws IOException {
    completed(true);
    existing(List.of("prices"));
    restore(ExitCode.OK, "--topic orders");
    assertThat(changes()).isNotEmpty().allMatch(change -> change.contains("orders"));
    restore(ExitCode.OK, "--only-users");
    assertThat(changed(CREDENTIALS, "verifier")).isTrue();
    restore(ExitCode.OK, "--recreate-deleted");
    assertThat(List.of(changed("/storage/restored-topics", "orders"), changed(CREDENTIALS, "verifier"),
        changed("num.partitions"))).containsOnly(true);
  }
}
