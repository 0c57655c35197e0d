package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.delete;
import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.matchingJsonPath;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.putRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlEqualTo;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code queues}, {@code subscriptions} and {@code produce --delay}. */
class QueueCommandsTest {
  private static final String QUEUE = """
      {"name":"q","topic":"t","start":"latest","lease_ms":90000,"max_deliveries":7,"retry_delay_ms":500,
       "dead_letter_topic":"d","max_in_flight":9,"counts":{"available":1,"leased":2,"delayed":3,"dead":4},
       "unavailable_partitions":[5]}""";
  private static final String TOPIC = "{\"name\":\"t\",\"partitions\":[{\"partition\":0}]}";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  @BeforeEach
  void stubQueues() {
    SERVER.answer("/queues", "{\"queues\":[" + QUEUE + ",{\"name\":\"r\",\"topic\":\"t\",\"counts\":null}]}");
    SERVER.answer("/subscriptions", "{\"subscriptions\":[]}");
    SERVER.answer("/queues/q", QUEUE);
  }

  private Outcome run(String line) {
    return SERVER.run(new Cli(home).input("a\n"), line.split(" "));
  }

  /** Returns the bodies of all requests other than GET, in order. */
  private static List<String> changes() {
    return SERVER.getAllServeEvents().reversed().stream().map(event -> event.getRequest())
        .filter(request -> !request.getMethod().getName().equals("GET")).map(request -> request.getBodyAsString())
        .toList();
  }

  @Test
  void createSendsOnlyTheGivenSettings() {
    SERVER.stubFor(put("/queues/new").willReturn(jsonResponse(QUEUE, 201)));
    assertThat(run("queues create new --topic t --lease 1m30s").out()).isEqualTo("created queue new\n");
    assertThat(changes()).containsExactly("{\"topic\":\"t\",\"start\":\"earliest\",\"lease_ms\":90000}");
  }

  @Test
  void adoptSavesTheSameSettingsAndFailsIfTheClusterStoresNoOwner() {
    String settings = "\"topic\":\"t\",\"url\":\"u\",\"dead_letter_topic\":null,\"retry_ms\":[100],"
        + "\"timeout_ms\":1000,\"max_in_flight\":3";
    SERVER.answer("/subscriptions/s", "{\"name\":\"s\"," + settings + ",\"state\":\"paused\",\"needs_owner\":true}");
    SERVER.stubFor(put("/subscriptions/s").willReturn(okJson("{\"owner\":\"User:amy\"}")));
    assertThat(run("subscriptions adopt s").out()).isEqualTo("subscription s is now owned by User:amy\n");
    assertThat(changes()).containsExactly("{" + settings + "}");

    SERVER.stubFor(put("/queues/q").willReturn(okJson(QUEUE)));
    assertThat(run("queues adopt q").exitCode()).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void describeAndListReportBlockedQueuesAndMissingOwners() {
    String blocked = "{\"name\":\"b\",\"owner\":\"User:a\\u001b\",\"blocked_reason\":\"Revoked.\"}";
    SERVER.answer("/queues/b", blocked);
    SERVER.answer("/queues", "{\"queues\":[" + QUEUE + "," + blocked + ",{\"name\":\"old\",\"needs_owner\":true}]}");
    assertThat(run("queues describe b").out()).contains("owner: User:a?\nblocked: Revoked.\n");
    assertThat(run("queues list").err()).contains("queue b: Revoked.", "stops their work: old;");
  }

  @Test
  void createLeavesAnExistingQueueUnchanged() {
    assertThat(run("queues create q --topic t").exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(run("queues create q --topic t --if-not-exists").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run("queues create q --topic other --if-not-exists").exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(changes()).isEmpty();
  }

  @Test
  void createReportsThatItReplacedAConcurrentlyCreatedQueue() {
    SERVER.stubFor(put("/queues/new").willReturn(okJson(QUEUE)));
    Outcome outcome = run("queues create new --topic t");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(outcome.err()).contains("replaced its settings");
  }

  @Test
  void alterKeepsTheSettingsThatAreNotNamed() {
    SERVER.stubFor(put("/queues/q").willReturn(okJson(QUEUE)));
    assertThat(run("queues alter q --max-deliveries 2 --no-dead-letter-topic").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run("queues alter missing --max-deliveries 2").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(changes()).containsExactly("""
        {"topic":"t","start":"latest","lease_ms":90000,"max_deliveries":2,"retry_delay_ms":500,\
        "dead_letter_topic":null,"max_in_flight":9}""");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      --lease 1s           | "retry_delay_ms":500,"retry_ms":[500,900],"lease_ms":1000
      --retry-delay 500ms  | "retry_delay_ms":500,"retry_ms":[500]
      --retry-delays 1s,1m | "retry_ms":[1000,60000]
      """)
  void alterKeepsOrReplacesARetrySchedule(String option, String fields) {
    SERVER.answer("/queues/q", "{\"topic\":\"t\",\"retry_delay_ms\":500,\"retry_ms\":[500,900]}");
    SERVER.stubFor(put("/queues/q").willReturn(okJson(QUEUE)));
    assertThat(run("queues alter q " + option).exitCode()).isEqualTo(ExitCode.OK);
    assertThat(changes()).containsExactly("{\"topic\":\"t\"," + fields + "}");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      "d"  | "max_deliveries":5,"retry_delay_ms":0                    | ''
      "d"  | "max_deliveries":3,"retry_delay_ms":0                    | "max_deliveries":3,
      "d"  | "max_deliveries":5,"retry_delay_ms":0,"retry_ms":[0,900] | "retry_delay_ms":0,"retry_ms":[0,900],
      null | "max_deliveries":5,"retry_delay_ms":0                    | "max_deliveries":5,"retry_delay_ms":0,
      """)
  void removingTheDeadLetterTopicAlsoRemovesItsDefaultRetries(String topic, String stored, String sent) {
    SERVER.answer("/queues/q", "{\"topic\":\"t\"," + stored + ",\"dead_letter_topic\":" + topic + "}");
    SERVER.stubFor(put("/queues/q").willReturn(okJson(QUEUE)));
    assertThat(run("queues alter q --no-dead-letter-topic").exitCode()).isEqualTo(ExitCode.OK);
    SERVER.verify(putRequestedFor(urlEqualTo("/queues/q"))
        .withRequestBody(equalToJson("{\"topic\":\"t\"," + sent + "\"dead_letter_topic\":null}")));
  }

  @Test
  void addingADeadLetterTopicEndsTheRetriesForDays() {
    SERVER.answer("/queues/q", "{\"topic\":\"t\",\"max_deliveries\":1000,\"dead_letter_topic\":null}");
    SERVER.stubFor(put("/queues/q").willReturn(okJson(QUEUE)));
    assertThat(run("queues alter q --dead-letter-topic d").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(changes()).containsExactly("{\"topic\":\"t\",\"dead_letter_topic\":\"d\"}");
  }

  @Test
  void alterAndAdoptKeepTheOrderingTheFilterAndTheRateLimit() {
    String kept = "\"ordering\":\"key\",\"filter\":\"a\",\"rate_limit_per_second\":5";
    SERVER.answer("/subscriptions/s", "{\"topic\":\"t\"," + kept + ",\"header_names\":[\"A\"]}");
    SERVER.stubFor(put("/subscriptions/s").willReturn(okJson("{\"owner\":\"User:amy\"}")));
    run("subscriptions adopt s");
    run("subscriptions alter s --max-in-flight 2");
    run("subscriptions alter s --ordering none --no-filter --no-rate-limit --no-headers");
    assertThat(changes()).containsExactly("{\"topic\":\"t\"," + kept + "}",
        "{\"topic\":\"t\"," + kept + ",\"max_in_flight\":2}",
        "{\"topic\":\"t\",\"ordering\":\"none\",\"filter\":null,\"rate_limit_per_second\":null,\"headers\":{}}");
  }

  @Test
  void headerValuesAreReadFromAFileAndNeverPrinted() throws IOException {
    SERVER.stubFor(put("/subscriptions/s").willReturn(jsonResponse("{\"headers\":{\"A\":\"b:hush\"}}", 201)));
    Path file = Files.writeString(home.resolve("headers"), "A: b:hush \r\n\r\nC:d\n");
    String create = "subscriptions create s --topic t --url u --json --headers-file " + file;
    assertThat(run(create).out()).isEqualTo("{}\n");
    assertThat(changes().getLast()).contains("\"headers\":{\"A\":\"b:hush\",\"C\":\"d\"}");
    for (String invalid : List.of("A: b\nBearer hush", "A: hush\na: hush")) {
      Files.writeString(file, invalid);
      assertThat(run(create).err()).contains("line 2 of").doesNotContain("hush");
    }
    assertThat(changes()).hasSize(1);
  }

  @Test
  void recordsAreListedAcrossEmptyPages() {
    SERVER.stubFor(get("/queues/q/records?max_records=2&state=delayed&topic=t")
        .willReturn(okJson("{\"records\":[],\"next_cursor\":\"c\"}")));
    SERVER.stubFor(get("/queues/q/records?max_records=2&state=delayed&cursor=c&topic=t").willReturn(okJson("""
        {"records":[{"partition":0,"offset":7,"state":"delayed","delivery_count":0,"due_at":1000}],
         "next_cursor":null}""")));
    assertThat(run("queues records q --topic t --state delayed -n 2").lines()).map(line -> line.replaceAll(" +", " "))
        .containsExactly("PARTITION OFFSET STATE DELIVERIES UNTIL COPY", "0 7 delayed 0 1970-01-01T00:00:01Z no");
  }

  @Test
  void aRecordOfAShareGroupIsCancelled() {
    SERVER.stubFor(post("/queues/a%2Fb/records/1/7/cancel?copy=true&topic=t").willReturn(noContent()));
    assertThat(run("queues cancel a/b 1 7 --copy --topic t").out())
        .isEqualTo("cancelled the copy at offset 7 of partition 1 in queue a/b of topic t\n");
  }

  @Test
  void aMissingRecordIsNotMistakenForAMissingQueue() {
    assertThat(run("queues due q 0 1").err()).contains("not here").doesNotContain("does not exist");
    assertThat(run("queues due missing 0 1").err()).contains("queue missing does not exist");
  }

  @Test
  void aRejectedDeletionAsksForTheTopicOnlyIfSeveralQueuesHaveTheName() {
    SERVER.stubFor(delete("/queues/q").willReturn(jsonResponse("{\"error_code\":400,\"message\":\"No.\"}", 400)));
    assertThat(run("queues delete q --yes").err()).contains("No.").doesNotContain("--topic");

    SERVER.answer("/queues", "{\"queues\":[" + QUEUE + ",{\"name\":\"q\",\"topic\":\"u\"}]}");
    Outcome ambiguous = run("queues delete q --yes");
    assertThat(ambiguous.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(ambiguous.err()).contains("select one with --topic");
  }

  @Test
  void describeChangesItsOutputOnlyForSettingsThatAreInUse() {
    String released = run("queues describe q").out();
    SERVER.answer("/queues/q", QUEUE.replace("\"start\"", "\"ordering\":\"none\",\"filter\":null,\"start\""));
    assertThat(run("queues describe q").out()).isEqualTo(released);
    SERVER.answer("/queues/q", """
        {"name":"q","paused":true,"ordering":"key","filter":"a\\u001b","counts":{"filtered":3},
         "key_backlogs":[{"partition":1,"offset":2,"waiting":9}],"read_error":"Gone.",
         "members":[{"member_id":"m","client_id":"c\\u001b","client_host":"h"}]}""");
    assertThat(run("queues describe q").out().replaceAll(" +", " ")).contains("q: paused, ", "3 filtered",
        "read error: Gone.",
        "9 records wait for the key of offset 2", "share consumer m: client c? at h", "ordering key\nfilter a?\n");
  }

  @Test
  void describeShowsLostRecordsAndWhyDeadLettersArePending() {
    SERVER.answer("/queues/q",
        QUEUE.replace("\"dead\":4}",
            "\"dead\":4,\"lost\":6,\"pending_dead_letters\":2},\"dead_letter_error\":\"Gone.\""));
    assertThat(run("queues describe q").out()).contains("6 lost",
        "2 dead, but not yet in the dead-letter topic: Gone.");
  }

  @Test
  void thePromptOfATopicsDeletionNamesTheQueuesThatUseTheTopic() {
    SERVER.answer("/topics/t", "{}");
    SERVER.answer("/topics/d", "{}");
    assertThat(SERVER.run(new Cli(home).onTerminal().input("no\n"), "topics", "delete", "t").err())
        .contains("also deletes queue q, queue r.");
    assertThat(SERVER.run(new Cli(home).onTerminal().input("no\n"), "topics", "delete", "d").err())
        .contains("can stop queue q.").doesNotContain("also deletes");
  }

  @Test
  void incompleteCountsAreMarked() {
    assertThat(run("queues list").lines()).map(line -> line.replaceAll(" +", " "))
        .containsExactly("QUEUE TOPIC AVAILABLE LEASED DELAYED DEAD LOST", "q t >=1 2 3 4 -", "r t - - - - -");
    assertThat(run("queues describe q").out()).contains("without a leader: 5").containsPattern("lease +1m30s");
  }

  @Test
  void redriveContinuesUntilNoDeadLettersRemain() {
    SERVER.stubFor(post("/queues/q/redrive").willReturn(okJson("{\"redriven\":2,\"missing\":0}")));
    SERVER.stubFor(post("/queues/q/redrive").withRequestBody(matchingJsonPath("$[?(@.max_records == 10000)]"))
        .willReturn(okJson("{\"redriven\":5,\"missing\":1,\"more\":true}")));
    assertThat(run("queues redrive q --json").out()).isEqualTo("{\"redriven\":7,\"missing\":1,\"more\":false}\n");
  }

  @Test
  void redriveReportsLostDeadLettersOnStandardErrorAndKeepsItsOutput() {
    SERVER.stubFor(post("/queues/q/redrive").willReturn(okJson("{\"redriven\":1,\"missing\":3,\"removed\":2}")));
    Outcome outcome = run("queues redrive q");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(outcome.out()).isEqualTo("1 redriven, 3 no longer in the topic\n");
    assertThat(outcome.err()).contains("3 dead letters were not redriven", "2 dead letters were removed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"queues delete q", "queues seek q --to latest", "queues alter q", "queues alter q --lease 30",
      "queues alter q --dead-letter-topic d --no-dead-letter-topic", "queues redrive q -n 0", "subscriptions delete s",
      "queues alter q --retry-delay 1s --retry-delays 1s,2s", "produce t --delay 8d", "produce t --delay -1s",
      "queues alter q --filter=", "queues alter q --filter a --no-filter", "queues alter q --ordering fifo",
      "queues records q --state dead", "queues cancel q 0", "subscriptions alter s", "tail t --filter="})
  void aUsageErrorSendsNoRequest(String line) {
    assertThat(run(line).exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(SERVER.getAllServeEvents()).isEmpty();
  }

  @Test
  void onlyAGeneratedSecretIsPrinted() throws IOException {
    SERVER.stubFor(put("/subscriptions/s").willReturn(jsonResponse("{\"name\":\"s\",\"secret\":\"whsec_a\"}", 201)));
    String create = "subscriptions create s --topic t --url " + SERVER.baseUrl();
    assertThat(run(create).out()).isEqualTo("whsec_a\n");
    Path file = Files.writeString(home.resolve("secret"), "whsec_a\r\n");
    assertThat(run(create + " --json --secret-file " + file).out()).isEqualTo("{\"name\":\"s\"}\n");
    assertThat(changes().getLast()).contains("\"secret\":\"whsec_a\"");
  }

  @Test
  void aThrottledSubscriptionIsDescribed() {
    SERVER.answer("/subscriptions/s", "{\"name\":\"s\",\"state\":\"active\",\"throttled_until\":1000}");
    assertThat(run("subscriptions describe s").out()).contains("throttled until 1970-01-01T00:00:01Z");
  }

  @Test
  void aSubscriptionIsPausedAndItsSecretRotated() {
    SERVER.stubFor(post("/subscriptions/s/pause").willReturn(noContent()));
    SERVER.stubFor(post("/subscriptions/s/rotate-secret").willReturn(okJson("{\"secret\":\"whsec_b\"}")));
    assertThat(run("subscriptions pause s").out()).isEqualTo("paused subscription s\n");
    assertThat(run("subscriptions rotate-secret s --keep-old 1h").out()).isEqualTo("whsec_b\n");
    assertThat(changes().getLast()).isEqualTo("{\"keep_old_ms\":3600000}");
  }

  @Test
  void aDelayIsSentWithEachRecord() {
    SERVER.answer("/topics/t", TOPIC);
    SERVER.stubFor(
        post(urlPathEqualTo("/topics/t")).willReturn(okJson("{\"offsets\":[{\"partition\":0,\"offset\":0}]}")));
    assertThat(run("produce t --delay 10s").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(changes()).containsExactly("{\"records\":[{\"value\":\"YQ==\",\"delay_ms\":10000}]}");
  }
}
