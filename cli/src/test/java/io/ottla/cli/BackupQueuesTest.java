package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.containing;
import static com.github.tomakehurst.wiremock.client.WireMock.delete;
import static com.github.tomakehurst.wiremock.client.WireMock.equalTo;
import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.matchingJsonPath;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.putRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathMatching;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.http.Fault;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Backs up and restores the queue {@code q} and the subscription {@code s} of topic {@code t}. */
@Tag("always")
class BackupQueuesTest {
  private static final String C = StubbedServer.CLUSTER;
  private static final String QUEUE = """
      "topic":"t","lease_ms":9000,"max_deliveries":2,"retry_delay_ms":7,"retry_ms":[7,8],\
      "dead_letter_topic":"dead","max_in_flight":3""";
  private static final String SUBSCRIPTION = """
      "topic":"t","url":"https://example.com/h","dead_letter_topic":null,"retry_ms":[100],"timeout_ms":2000,
      "max_in_flight":4""";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private static ResponseDefinitionBuilder error(int status, int code) {
    return jsonResponse("{\"error_code\":" + code + ",\"message\":\"the reason\"}", status);
  }

  private static List<String> requests() {
    return SERVER.getAllServeEvents().reversed().stream()
        .map(event -> event.getRequest().getMethod() + " " + event.getRequest().getUrl().replaceAll("[?].*", ""))
        .toList();
  }

  @Nested
  class Backup {
    @BeforeEach
    void cluster() {
      SERVER.answerEmptyLists();
      for (String nothing : List.of("/broker-configs", "/consumer-groups", "/topics/t/configs")) {
        SERVER.answer(C + nothing, "{\"data\":[]}");
      }
      SERVER.answer(C + "/topics", "{\"data\":[{\"topic_name\":\"t\",\"partitions_count\":1}]}");
      SERVER.answer("/topics/t/partitions/0/offsets", "{\"beginning_offset\":0,\"end_offset\":0}");
      SERVER.answer("/queues", "{\"queues\":[{\"name\":\"q\",\"counts\":null," + QUEUE + "}]}");
      SERVER.answer("/queues/q/positions", "{\"positions\":[8]}");
      SERVER.answer("/subscriptions",
          "{\"subscriptions\":[{\"name\":\"s\",\"state\":\"disabled\"," + SUBSCRIPTION + "}]}");
      SERVER.answer("/subscriptions/s/positions", "{\"positions\":[9]}");
      SERVER.stubFor(get(urlPathMatching("/.*/checkpoint")).willReturn(okJson("{}")));
    }

    private Outcome backup(int exitCode) {
      Outcome outcome = SERVER.run(new Cli(home), "backup", home.resolve("b").toString(), "--without-users");
      assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(exitCode);
      return outcome;
    }

    private JsonNode stored(String field) throws IOException {
      return Json.mapper().readTree(home.resolve("b/cluster.json").toFile()).path(field);
    }

    @Test
    void theOwnerIsRecorded() throws IOException {
      SERVER.answer("/queues",
          "{\"queues\":[{\"name\":\"q\",\"owner\":\"User:amy\",\"blocked_reason\":\"Why.\"," + QUEUE + "}]}");
      backup(ExitCode.OK);
      assertThat(stored("queues").get(0).toString()).contains("\"owner\":\"User:amy\",\"blocked_reason\":\"Why.\"");
    }

    @Test
    void settingsThatAreNotInUseAreOmitted() throws IOException {
      SERVER.answer("/queues", "{\"queues\":[{\"name\":\"q\",\"ordering\":\"none\",\"filter\":null," + QUEUE + "}]}");
      backup(ExitCode.OK);
      assertThat(stored("queues").toString()).doesNotContain("ordering", "filter");
    }

    @Test
    void deliverySettingsAndHeaderNamesAreRecorded() throws IOException {
      String settings = "\"ordering\":\"key\",\"filter\":\"a\",\"share_group\":true,\"holds_retention\":false";
      SERVER.answer("/queues", "{\"queues\":[{\"name\":\"q\",\"paused\":true," + settings + "," + QUEUE + "}]}");
      SERVER.answer("/subscriptions", "{\"subscriptions\":[{\"name\":\"s\",\"rate_limit_per_second\":5,"
          + "\"header_names\":[\"A\"]," + SUBSCRIPTION + "}]}");
      backup(ExitCode.OK);
      assertThat(stored("queues").toString()).contains(settings, "\"state\":\"paused\"");
      assertThat(stored("subscriptions").toString()).contains("\"rate_limit_per_second\":5,\"header_names\":[\"A\"]");
      assertThat(SERVER.getAllServeEvents()).anyMatch(event -> event.getRequest().getUrl().endsWith("ions?topic=t"));
    }

    @Test
    void groupSettingsAreRecorded() throws IOException {
      String groups = "[{\"group_id\":\"g\",\"configs\":{\"share.auto.offset.reset\":\"earliest\"}}]";
      SERVER.answer(C + "/group-configs", "{\"data\":" + groups + "}");
      backup(ExitCode.OK);
      assertThat(stored("group_configs").toString()).isEqualTo(groups);
    }

    private void offsetsInState(String state, long end, long highWatermark, String nextState) {
      SERVER.stubFor(get(urlPathEqualTo("/topics/t/partitions/0/offsets")).inScenario("transaction")
          .whenScenarioStateIs(state).willSetStateTo(nextState)
          .willReturn(okJson("{\"beginning_offset\":" + end + ",\"end_offset\":" + end + "}")
              .withHeader("High-Watermark", Long.toString(highWatermark))));
    }

    private void pointAt(long highWatermark) {
      SERVER.stubFor(post("/backup-points").willReturn(
          okJson("{\"topics\":[{\"topic\":\"t\",\"partitions\":[{\"high_watermark\":" + highWatermark + "}]}]}")));
    }

    @Test
    void theBackupWaitsOnlyForTheTransactionsThatWereOpenAtItsPoint() {
      pointAt(5);
      offsetsInState(Scenario.STARTED, 2, 5, "open");
      offsetsInState("open", 4, 7, "ended");
      offsetsInState("ended", 5, 9, "ended");
      backup(ExitCode.OK);
      assertThat(requests()).filteredOn(request -> request.endsWith("/0/offsets")).hasSize(4);
    }

    @Test
    void aTransactionThatStaysOpenMakesTheBackupPartial() {
      pointAt(5);
      offsetsInState(Scenario.STARTED, 2, 5, Scenario.STARTED);
      Outcome outcome = SERVER.run(new Cli(home), "backup", home.resolve("b").toString(), "--without-users",
          "--transaction-wait", "0");
      assertThat(outcome.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
      assertThat(outcome.err()).contains("may lack the records of t:0 from offset 2");
    }

    @Test
    void positionsAreReadBeforeTheRecords() throws IOException {
      assertThat(backup(ExitCode.OK).lines()).containsExactly("backed up 1 topics and 0 groups",
          "the backup contains 1 queues and 1 subscriptions");
      assertThat(stored("queues").toString())
          .isEqualTo("[{\"name\":\"q\"," + QUEUE + ",\"positions\":[8],\"checkpoint\":{}}]");
      assertThat(stored("subscriptions").get(0)).isEqualTo(Json.mapper().readTree(
          "{\"name\":\"s\",\"state\":\"disabled\",\"positions\":[9],\"checkpoint\":{}," + SUBSCRIPTION + "}"));
      assertThat(requests().stream().takeWhile(request -> !request.startsWith("GET /topics/t")))
          .contains("GET /queues/q/positions", "GET /subscriptions/s/positions");
    }

    private void checkpointPage(String query, String body) {
      SERVER.stubFor(get("/queues/q/checkpoint" + query).willReturn(okJson(body.replace('\'', '"'))));
    }

    @Test
    void allPagesOfACheckpointAreReadBeforeTheRecords() throws IOException {
      checkpointPage("", "{'next_offsets':[30],'unsettled':[{'partition':0,'offset':8}],'next_page':'0.0.9',"
          + "'dead_letters':{'signers':[]}}");
      checkpointPage("?page=0.0.9", "{'unsettled':[{'partition':0,'offset':9}],'copies':[]}");
      Outcome outcome = backup(ExitCode.OK);
      assertThat(stored("queues").at("/0/checkpoint").findValuesAsString("offset")).containsExactly("8", "9");
      assertThat(stored("queues").at("/0/checkpoint/next_offsets/0").asLong()).isEqualTo(30);
      assertThat(requests().stream().dropWhile(request -> !request.startsWith("GET /topics/t")))
          .noneMatch(request -> request.endsWith("/checkpoint"));
      assertThat(outcome.err()).doesNotContain("queue q");
    }

    @Test
    void omittedRedrivenCopiesMakeTheBackupPartial() {
      checkpointPage("", "{'next_offsets':[30],'omitted_copies':2}");
      assertThat(backup(ExitCode.PARTLY_DONE).err()).contains("does not include 2 redriven copies of queue q");
    }

    @Test
    void aCheckpointThatLacksAPageIsNotStored() throws IOException {
      checkpointPage("", "{'next_offsets':[30],'unsettled':[],'next_page':'0.0.9'}");
      SERVER.stubFor(get("/queues/q/checkpoint?page=0.0.9").willReturn(error(409, 40903)));
      assertThat(backup(ExitCode.PARTLY_DONE).err()).contains("unsettled offsets of queue q");
      assertThat(stored("queues").toString()).isEqualTo("[{\"name\":\"q\"," + QUEUE + ",\"positions\":[8]}]");
    }

    @Test
    void aMissingPermissionIsReportedButIsNotAFailure() {
      SERVER.stubFor(get(urlPathMatching("/queues|/subscriptions/s/positions")).willReturn(error(403, 40301)));
      Outcome outcome = backup(ExitCode.OK);
      assertThat(outcome.lines()).containsExactly("backed up 1 topics and 0 groups");
      assertThat(outcome.err()).contains("does not include queues", "does not include subscription s");
    }

    @Test
    void aQueueWithoutACoordinatorKeepsItsSettings() throws IOException {
      SERVER.stubFor(get("/queues/q/positions").willReturn(error(503, 50301)));
      assertThat(backup(ExitCode.PARTLY_DONE).err()).contains("does not include the positions of queue q");
      assertThat(stored("queues").toString()).isEqualTo("[{\"name\":\"q\"," + QUEUE + ",\"positions\":[]}]");
    }

    @Test
    void aFailedListIsAPartialSuccess() throws IOException {
      SERVER.stubFor(get("/subscriptions").willReturn(error(503, 50301)));
      assertThat(backup(ExitCode.PARTLY_DONE).err()).contains("does not include subscriptions");
      assertThat(stored("queues")).hasSize(1);
    }

    @Test
    void deletedQueuesAndQueuesWithoutTheirTopicAreOmitted() {
      SERVER.stubFor(get("/queues/q/positions").willReturn(error(404, 40410)));
      SERVER.answer(C + "/topics", "{\"data\":[]}");
      Outcome outcome = backup(ExitCode.OK);
      assertThat(outcome.lines()).containsExactly("backed up 0 topics and 0 groups");
      assertThat(outcome.err()).contains("queue q was deleted", "subscription s, because it does not include topic t");
    }
  }

  @Nested
  class Restore {
    /** Partition 0 has the offsets 7, 9 and 12. Partition 1 is empty, and was added after the positions were read. */
    @BeforeEach
    void backupAndCluster() throws IOException {
      Files.writeString(home.resolve("cluster.json"), """
          {"format":1,"cluster_id":"c0","configs":{},"groups":[],
           "topics":[{"name":"t","partitions":2,"replication_factor":1,"configs":{}},
                     {"name":"dead","partitions":1,"replication_factor":1,"configs":{}}],
           "queues":[{"name":"q",%s,"positions":[8]}],
           "subscriptions":[{"name":"s",%s,"state":"active","positions":[12]}]}""".formatted(QUEUE, SUBSCRIPTION));
      Files.createDirectory(home.resolve("topics"));
      new GZIPOutputStream(Files.newOutputStream(home.resolve("topics/dead.ndjson.gz"))).close();
      try (OutputStream records = new GZIPOutputStream(Files.newOutputStream(home.resolve("topics/t.ndjson.gz")))) {
        for (int offset : new int[] {7, 9, 12}) {
          records.write(("{\"topic\":\"t\",\"partition\":0,\"offset\":" + offset + ",\"key\":null,\"value\":1}\n")
              .getBytes(StandardCharsets.UTF_8));
        }
      }
      SERVER.answer(C + "/topics", "{\"data\":[]}");
      SERVER.stubFor(get(urlPathMatching(C + "/topics/.*/configs")).willReturn(okJson("{\"data\":[]}")));
      SERVER.stubFor(post(urlPathMatching(C + "/topics.*")).willReturn(okJson("{}")));
      SERVER.stubFor(get(urlPathMatching("/topics/(t|dead)"))
          .willReturn(okJson("{\"partitions\":[{\"partition\":0},{\"partition\":1}]}")));
      SERVER.stubFor(get(urlPathMatching("/topics/.*/offsets")).willReturn(okJson("{\"end_offset\":0}")));
      SERVER.answer("/topics/t/partitions/0/offsets", "{\"end_offset\":3}");
      acceptRecords("t", 3);
      recordAt("t", 2, "1");
      SERVER.stubFor(any(urlPathMatching("/(queues|subscriptions)/.*")).willReturn(noContent()));
      SERVER.stubFor(get(urlPathMatching("/(queues|subscriptions)/.*")).willReturn(error(404, 40410)));
      SERVER.stubFor(put("/queues/q").willReturn(jsonResponse("{}", 201)));
      SERVER.stubFor(put("/subscriptions/s").willReturn(jsonResponse("{\"secret\":\"whsec_new\"}", 201)));
    }

    /** Gives consecutive offsets to a topic's records. Timing determines how the CLI divides them among requests. */
    private void acceptRecords(String topic, int count) {
      IntFunction<String> state = written -> written % count == 0 ? Scenario.STARTED : written + " written";
      for (int from = 0; from < count; from++) {
        for (int to = from + 1; to <= count; to++) {
          SERVER.stubFor(post(urlPathEqualTo("/topics/" + topic)).inScenario("produce " + topic)
              .whenScenarioStateIs(state.apply(from)).willSetStateTo(state.apply(to))
              .withRequestBody(matchingJsonPath("$[?(@.records.size() == " + (to - from) + ")]"))
              .willReturn(okJson(IntStream.range(from, to).mapToObj("{\"partition\":0,\"offset\":%d}"::formatted)
                  .collect(Collectors.joining(",", "{\"offsets\":[", "]}")))));
        }
      }
    }

    private void recordAt(String topic, long offset, String value) {
      SERVER.stubFor(get(urlPathEqualTo("/topics/" + topic + "/partitions/0/records"))
          .withQueryParam("offset", equalTo(Long.toString(offset))).willReturn(okJson("""
              [{"topic":"%s","key":null,"value":"%s","partition":0,"offset":%d,"timestamp":5}]"""
              .formatted(topic, Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8)), offset))));
    }

    /** Gives both topics the settings that they have while a restore waits for their queues. */
    private void pauseTopics() {
      SERVER.stubFor(get(urlPathMatching(C + "/topics/.*/configs")).willReturn(okJson("""
          {"data":[{"name":"cleanup.policy","value":"delete"},{"name":"retention.ms","value":"9999999999999"},
           {"name":"retention.bytes","value":"-1"}]}""")));
    }

    private List<String> settingChanges(String topic) {
      return SERVER.findAll(postRequestedFor(urlPathEqualTo(C + "/topics/" + topic + "/configs:alter"))).stream()
          .map(request -> request.getBodyAsString().replace("\"", "")).toList();
    }

    private Outcome restore(int exitCode, String... options) {
      Outcome outcome = SERVER.run(new Cli(home),
          Stream.concat(Stream.of("restore", home.toString()), Stream.of(options)).toArray(String[]::new));
      assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(exitCode);
      return outcome;
    }

    private void addQueue(String fields) throws IOException {
      edit("\"queues\":[", """
          "queues":[{%s,"lease_ms":9000,"max_deliveries":2,"retry_delay_ms":0,"max_in_flight":3,"positions":[0]},
          """.formatted(fields));
    }

    private void edit(String from, String to) throws IOException {
      Path file = home.resolve("cluster.json");
      Files.writeString(file, Files.readString(file).replace(from, to));
    }

    private List<String> changes() {
      return requests().stream().filter(request -> !request.startsWith("GET")).toList();
    }

    private void verifySeek(String path, String positions) {
      SERVER.verify(postRequestedFor(urlPathEqualTo(path + "/seek"))
          .withRequestBody(equalToJson("{\"positions\":" + positions + "}")));
    }

    @Test
    void aRecordOfAnotherClientMakesTheRestorePartial() {
      SERVER.answer("/topics/t/partitions/0/offsets", "{\"end_offset\":4}");
      assertThat(restore(ExitCode.PARTLY_DONE).err()).contains("another client is producing to it");
      assertThat(changes()).contains("PUT /queues/q");
    }

    @Test
    void settingsThatOnlyARestoreMayHaveAreRestoredWithoutACheckpoint() {
      SERVER.stubFor(put("/queues/q").withRequestBody(containing("earliest"))
          .willReturn(jsonResponse("{\"error_code\":400,\"message\":\"The filter is malformed.\"}", 400)));
      SERVER.stubFor(post("/queues/q/checkpoint").willReturn(okJson("{\"accepted\":0}")));
      restore(ExitCode.OK);
      assertThat(changes()).containsSubsequence("PUT /queues/q", "PUT /queues/q", "POST /queues/q/checkpoint");
      SERVER.verify(postRequestedFor(urlPathEqualTo("/queues/q/checkpoint"))
          .withRequestBody(containing("\"next_offsets\":[1,0]")));
    }

    @Test
    void positionsAreTranslatedAndASubscriptionIsPausedBeforeItIsMoved() {
      pauseTopics();
      Outcome outcome = restore(ExitCode.OK);
      assertThat(outcome.lines()).containsExactly("restored 2 topics", "subscription s has the new secret whsec_new",
          "restored 1 queues and 1 subscriptions");
      assertThat(outcome.err()).contains("`ottla subscriptions resume s`").doesNotContain("whsec_");
      assertThat(outcome.err()).contains("queue q delivers all 2 records from its first unsettled one");
      // The last two requests enable retention and compaction, which wait only for existing queues.
      assertThat(changes()).endsWith("PUT /subscriptions/s", "POST /subscriptions/s/pause",
          "POST /subscriptions/s/seek", "PUT /queues/q", "POST /queues/q/seek",
          "POST " + C + "/topics/t/configs:alter", "POST " + C + "/topics/dead/configs:alter");
      SERVER.verify(putRequestedFor(urlPathEqualTo("/subscriptions/s"))
          .withRequestBody(equalToJson("{\"start\":\"latest\"," + SUBSCRIPTION + "}")));
      SERVER.verify(putRequestedFor(urlPathEqualTo("/queues/q"))
          .withRequestBody(equalToJson("{\"start\":\"earliest\"," + QUEUE + "}")));
      verifySeek("/queues/q", "[1,0]");
      verifySeek("/subscriptions/s", "[2,0]");
    }

    @Test
    void aPausedQueueDeliversNothingAndMissingHeadersAreReported() throws IOException {
      edit("\"format\":1", "\"format\":2");
      edit("\"positions\":[8]", "\"positions\":[8],\"state\":\"paused\",\"ordering\":\"key\",\"filter\":\"a\"");
      edit("\"positions\":[12]", "\"positions\":[12],\"header_names\":[\"Authorization\"]");
      assertThat(restore(ExitCode.OK).err()).contains("`ottla queues resume q`", "request headers Authorization");
      assertThat(changes()).containsSequence("PUT /queues/q", "POST /queues/q/pause", "POST /queues/q/checkpoint");
      SERVER.verify(putRequestedFor(urlPathEqualTo("/queues/q"))
          .withRequestBody(equalToJson("{\"start\":\"restore\",\"ordering\":\"key\",\"filter\":\"a\"," + QUEUE + "}")));
    }

    @Test
    void aSubscriptionWithHeadersIsNeverCreatedWithoutTheirNames() throws IOException {
      edit("\"positions\":[12]", "\"positions\":[12],\"header_names\":[\"Authorization\"]");
      SERVER.stubFor(put("/subscriptions/s").willReturn(jsonResponse("{\"error_code\":40901}", 409)));
      assertThat(restore(ExitCode.PARTLY_DONE).err()).contains("subscription s was not restored");
      assertThat(SERVER.findAll(putRequestedFor(urlPathEqualTo("/subscriptions/s")))).singleElement()
          .satisfies(request -> assertThat(request.getBodyAsString())
              .contains("\"start\":\"restore\",\"header_names\":[\"Authorization\"]"));
    }

    @Test
    void aNewerQueueNeverTakesTheNameOfAnOlderQueueThatHasFailed() throws IOException {
      addQueue("\"name\":\"q\",\"topic\":\"dead\",\"share_group\":true,\"dead_letter_topic\":null");
      SERVER.stubFor(put("/queues/q").willReturn(jsonResponse("{\"error_code\":40301}", 403)));
      assertThat(restore(ExitCode.PARTLY_DONE).err()).contains("the older queue q of topic t must be restored first");
      assertThat(changes()).containsOnlyOnce("PUT /queues/q");
    }

    @Test
    void aRestoreOfOnlyQueuesAddsTheMissingSettingsOfAGroupWhoseQueuesHaveThem() throws IOException {
      edit("\"groups\":[]", """
          "groups":[],"group_configs":[{"group_id":"g","configs":{"share.delivery.count.limit":"3"}}]""");
      SERVER.answer(C + "/group-configs", "{\"data\":[]}");
      SERVER.answer("/queues", "{\"queues\":[{\"name\":\"g\",\"max_deliveries\":3}]}");
      SERVER.stubFor(post(C + "/consumer-groups/g/configs:alter").willReturn(noContent()));
      assertThat(SERVER.run(new Cli(home), "restore", home.toString(), "--only-queues").err())
          .contains("restored the settings of group g");
    }

    @Test
    void theQueuesOfAShareGroupAreRestoredAfterTheQueueWhoseNameTheyShare() throws IOException {
      addQueue("\"name\":\"q\",\"topic\":\"dead\",\"share_group\":true,\"dead_letter_topic\":null");
      SERVER.stubFor(put("/queues/q?share_group=true").willReturn(jsonResponse("{}", 201)));
      restore(ExitCode.OK);
      assertThat(SERVER.getAllServeEvents().reversed()).map(event -> event.getRequest().getUrl()).containsSubsequence(
          "/queues/q", "/queues/q/seek?topic=t", "/queues/q?share_group=true", "/queues/q/seek?topic=dead");
    }

    @Test
    void aQueueWithoutARetentionHoldIsRestoredWithoutOne() throws IOException {
      addQueue("\"name\":\"q\",\"topic\":\"dead\",\"share_group\":true,\"holds_retention\":false,"
          + "\"dead_letter_topic\":null");
      SERVER.stubFor(put("/queues/q?share_group=true").willReturn(jsonResponse("{}", 201)));
      restore(ExitCode.OK);
      assertThat(SERVER.getAllServeEvents())
          .filteredOn(event -> event.getRequest().getBodyAsString().contains("\"holds_retention\":false"))
          .map(event -> event.getRequest().getUrl()).containsOnly("/queues/q?share_group=true");
    }

    @Test
    void groupSettingsAreRestoredBeforeTheQueuesAndNeverChangeAnExistingGroup() throws IOException {
      edit("\"groups\":[]", """
          "groups":[],"group_configs":[{"group_id":"q","configs":{"a":"1"}},{"group_id":"set","configs":{"a":"2"}},
           {"group_id":"live","configs":{"share.delivery.count.limit":"3"}},{"group_id":"bad","configs":{"a":"4"}}]""");
      SERVER.answer(C + "/group-configs", "{\"data\":[{\"group_id\":\"set\"}]}");
      SERVER.answer("/queues", "{\"queues\":[{\"name\":\"live\",\"max_deliveries\":5}]}");
      String alter = C + "/consumer-groups/q/configs:alter";
      SERVER.stubFor(post(alter).withRequestBody(equalToJson("{\"data\":[{\"name\":\"a\",\"value\":\"1\"}]}"))
          .willReturn(noContent()));
      assertThat(restore(ExitCode.PARTLY_DONE).err()).contains("restored the settings of group q",
          "{\"a\":\"4\"} of group bad were not restored", "of group live were not restored: they would change");
      assertThat(changes()).containsSubsequence("POST " + alter, "PUT /queues/q")
          .noneMatch(change -> change.matches(".*/(set|live)/.*"));
    }

    /** The dead-letter topic has the offsets 4 and 5. The unsettled record 8 was deleted during the backup. */
    private void addCheckpoint() throws IOException {
      edit("\"positions\":[8]", """
          "positions":[7],"checkpoint":{"next_offsets":[13],"copies":[{"partition":0,"offset":4}],
           "unsettled":[{"partition":0,"offset":7,"due_at":99},{"partition":0,"offset":8},{"partition":0,"offset":12}],
           "dead_letters":{"redrive_offsets":[5],"windows":[{"signer":"a","batch":1,"seen":1}],
            "late":[{"signer":"a","serial":32}],"signers":[
             {"queue_id":"a","public_key":"old","end_offsets":[5],"shifts":[100]},
             {"queue_id":"b","public_key":"own","end_offsets":[],"shifts":[]}]}}""");
      try (OutputStream records = new GZIPOutputStream(Files.newOutputStream(home.resolve("topics/dead.ndjson.gz")))) {
        records.write("""
            {"partition":0,"offset":4,"key":null,"value":1}
            {"partition":0,"offset":5,"key":null,"value":1}
            """.getBytes(StandardCharsets.UTF_8));
      }
      SERVER.answer("/topics/dead/partitions/0/offsets", "{\"end_offset\":2}");
      recordAt("dead", 1, "1");
      SERVER.stubFor(post("/queues/q/checkpoint").willReturn(okJson("{\"accepted\":1}")));
    }

    private List<String> checkpoints() {
      return SERVER.findAll(postRequestedFor(urlPathEqualTo("/queues/q/checkpoint"))).stream()
          .map(request -> request.getBodyAsString().replace("\"", "")).toList();
    }

    @Test
    void aCheckpointIsTranslatedAndItsKeysCoverOnlyTheRestoredLetters() throws IOException {
      addCheckpoint();
      SERVER.stubFor(post("/queues/q/checkpoint").withRequestBody(containing("unsettled"))
          .willReturn(okJson("{\"accepted\":2}")));
      assertThat(restore(ExitCode.OK, "--only-queues").err()).contains("queue q has lost 1 unsettled records")
          .doesNotContain("queue q delivers all", "cannot redrive");
      SERVER.verify(putRequestedFor(urlPathEqualTo("/queues/q"))
          .withRequestBody(equalToJson("{\"start\":\"restore\"," + QUEUE + "}")));
      assertThat(checkpoints()).containsExactly("{copies:[{partition:0,offset:0}]}",
          "{unsettled:[{partition:0,offset:0,due_at:99},{partition:0,offset:2}]}",
          "{next_offsets:[3,0],dead_letters:{end_offsets:[2],redrive_offsets:[1],"
              + "windows:[{signer:a,batch:1,seen:1}],"
              + "late:[{signer:a,serial:32}],signers:["
              + "{queue_id:a,public_key:old,end_offsets:[1],shifts:[107,0]},"
              + "{queue_id:b,public_key:own,end_offsets:[2],shifts:[7,0]}]}}");
      assertThat(changes()).doesNotContain("POST /queues/q/seek");
    }

    @Test
    void aRedrivenOriginalKeepsItsCopyOrIsReplacedByIt() throws IOException {
      addCheckpoint();
      edit("\"copies\":[{\"partition\":0,\"offset\":4}]", "\"copies\":[]");
      edit("\"offset\":8}", "\"offset\":8,\"due_at\":88,\"copy\":{\"partition\":0,\"offset\":4}}");
      edit("\"offset\":12}", "\"offset\":12,\"copy\":{\"partition\":0,\"offset\":5}}");
      assertThat(restore(ExitCode.OK, "--only-queues").err()).doesNotContain("has lost");
      assertThat(checkpoints()).startsWith("{copies:[{partition:0,offset:0,due_at:88}]}",
          "{unsettled:[{partition:0,offset:0,due_at:99},{partition:0,offset:2,copy:{partition:0,offset:1}}]}");
    }

    @Test
    void theSourceDeadLetterTopicKeepsItsOffsets() throws IOException {
      addCheckpoint();
      SERVER.answer("/topics/dead/partitions/0/offsets", "{\"beginning_offset\":4,\"end_offset\":9}");
      recordAt("dead", 5, "1");
      assertThat(restore(ExitCode.OK, "--topic", "t").err()).doesNotContain("cannot redrive");
      assertThat(checkpoints().getFirst()).isEqualTo("{copies:[{partition:0,offset:4}]}");
      assertThat(checkpoints().getLast()).contains("end_offsets:[6],redrive_offsets:[5]");
    }

    @Test
    void anUnrelatedDeadLetterTopicGetsNoCopiesAndNoKeys() throws IOException {
      addCheckpoint();
      recordAt("dead", 1, "2");
      assertThat(restore(ExitCode.OK, "--topic", "t").err()).contains("topic dead has other records than the backup");
      assertThat(checkpoints()).hasSize(2).noneMatch(body -> body.contains("copies") || body.contains("dead_letters"));
    }

    @Test
    void anUnrelatedTopicOrAnUnfinishedDeadLetterTopicGetsNoQueue() throws IOException {
      addCheckpoint();
      pauseTopics();
      SERVER.answer("/topics/dead/partitions/0/offsets", "{\"end_offset\":1}");
      assertThat(restore(ExitCode.PARTLY_DONE, "--only-queues").err()).contains("queue q was not restored");
      recordAt("t", 2, "2");
      assertThat(restore(ExitCode.PARTLY_DONE, "--only-queues").err()).contains("topic t has other records");
      assertThat(changes()).doesNotContain("PUT /queues/q");
    }

    @Test
    void retentionAndCompactionWaitForTheRunThatCreatesTheQueue() throws IOException {
      edit("\"configs\":{}}", "\"configs\":{\"cleanup.policy\":\"compact\",\"max.message.bytes\":\"99\"}}");
      pauseTopics();
      SERVER.stubFor(put("/queues/q").willReturn(error(403, 40301)));
      assertThat(restore(ExitCode.PARTLY_DONE).err()).contains("compaction of topic t stay disabled",
          "compaction of topic dead stay disabled", "`ottla restore " + home + " --only-queues --topic t`");
      SERVER.verify(2, postRequestedFor(urlPathEqualTo(C + "/topics")).withRequestBody(containing("9999999999999")));
      assertThat(List.of("t", "dead")).allSatisfy(topic -> assertThat(settingChanges(topic)).singleElement().asString()
          .contains("max.message.bytes,value:99").doesNotContain("cleanup", "retention"));

      SERVER.stubFor(put("/queues/q").willReturn(jsonResponse("{}", 201)));
      SERVER.resetRequests();
      restore(ExitCode.OK, "--only-queues", "--topic", "t");
      assertThat(List.of("t", "dead")).allSatisfy(topic -> assertThat(settingChanges(topic)).singleElement().asString()
          .contains("cleanup.policy,value:compact", "retention.ms,operation:DELETE").doesNotContain("max.message"));
    }

    @Test
    void aKilledRestoreIsFinishedButAnOperatorsSettingsStay() {
      SERVER.answer("/queues/q", "{\"topic\":\"t\"}");
      SERVER.answer("/subscriptions/s", "{\"topic\":\"t\"}");
      pauseTopics();
      SERVER.answer(C + "/topics/dead/configs", "{\"data\":[{\"name\":\"retention.ms\",\"value\":\"-1\"}]}");
      restore(ExitCode.OK, "--only-queues");
      assertThat(changes()).containsExactly("POST " + C + "/topics/t/configs:alter");
    }

    @Test
    void aSharedDeadLetterTopicWaitsForTheQueuesOfOtherPausedTopics() throws IOException {
      addQueue("\"name\":\"r\",\"topic\":\"u\",\"dead_letter_topic\":\"dead\"");
      pauseTopics();
      assertThat(restore(ExitCode.OK, "--only-queues", "--topic", "t").err()).contains("--only-queues --topic u`");
      assertThat(settingChanges("t")).hasSize(1);
      assertThat(settingChanges("dead")).isEmpty();
    }

    @Test
    void aFailedTopicLeavesTheEarlierTopicsOfQueuesPaused() {
      SERVER.stubFor(post(C + "/topics").withRequestBody(containing("dead")).willReturn(error(403, 40301)));
      assertThat(restore(ExitCode.DENIED).err()).contains("compaction of topic t stay disabled");
      assertThat(settingChanges("t")).singleElement().asString().doesNotContain("cleanup", "retention");
    }

    @Test
    void unsettledRecordsThatExceedTheQueuesMemoryAreNotSkipped() throws IOException {
      addCheckpoint();
      assertThat(restore(ExitCode.OK, "--only-queues").err()).contains("queue q has more unsettled records than");
      assertThat(checkpoints().getLast()).startsWith("{next_offsets:[2,0],");
    }

    @Test
    void aQueueOfAnInterruptedRestoreIsCreatedAgain() throws IOException {
      addCheckpoint();
      SERVER.answer("/queues/q", "{\"topic\":\"t\",\"restoring\":true}");
      restore(ExitCode.OK, "--only-queues");
      assertThat(changes()).containsSubsequence("DELETE /queues/q", "PUT /queues/q", "POST /queues/q/checkpoint");
    }

    @Test
    void aQueueWhoseLastResponseIsLostIsNeitherDeletedNorRestoredAgain() throws IOException {
      addCheckpoint();
      SERVER.stubFor(post("/queues/q/checkpoint").withRequestBody(containing("next_offsets"))
          .willReturn(aResponse().withFault(Fault.EMPTY_RESPONSE)));
      restore(ExitCode.PARTLY_DONE, "--only-queues");
      SERVER.answer("/queues/q", "{\"topic\":\"t\"}");
      SERVER.answer("/queues/q/checkpoint", "{}");
      assertThat(restore(ExitCode.OK, "--only-queues").err())
          .contains("queue q already exists and is left unchanged\n");
      assertThat(changes()).containsOnlyOnce("PUT /queues/q").doesNotContain("DELETE /queues/q");
    }

    @Test
    void aSubscriptionIsPausedBeforeItGetsItsCheckpoint() throws IOException {
      edit("\"positions\":[12]", """
          "positions":[9],"checkpoint":{"next_offsets":[13],"copies":[],"unsettled":[{"partition":0,"offset":9}]}""");
      SERVER.stubFor(post("/subscriptions/s/checkpoint").willReturn(okJson("{\"accepted\":1}")));
      assertThat(restore(ExitCode.OK, "--only-queues").out()).contains("whsec_new");
      SERVER.verify(putRequestedFor(urlPathEqualTo("/subscriptions/s"))
          .withRequestBody(equalToJson("{\"start\":\"restore\"," + SUBSCRIPTION + "}")));
      assertThat(changes()).startsWith("PUT /subscriptions/s", "POST /subscriptions/s/pause");
      assertThat(SERVER.findAll(postRequestedFor(urlPathEqualTo("/subscriptions/s/checkpoint"))))
          .map(request -> request.getBodyAsString().replace("\"", ""))
          .containsExactly("{unsettled:[{partition:0,offset:1}]}", "{next_offsets:[3,0]}");
    }

    @Test
    void aDeniedDestinationStopsNothingElseAndCanBeRestoredLater() {
      SERVER.stubFor(put("/subscriptions/s").willReturn(error(422, 42212)));
      Outcome first = restore(ExitCode.PARTLY_DONE);
      assertThat(first.lines()).containsExactly("restored 2 topics", "restored 1 queues and 0 subscriptions");
      assertThat(first.err()).contains("subscription s was not restored: the reason", "--only-queues");

      SERVER.stubFor(put("/subscriptions/s").willReturn(jsonResponse("{\"secret\":\"whsec_later\"}", 201)));
      SERVER.answer("/queues/q", "{\"topic\":\"t\"}");
      SERVER.resetRequests();
      Outcome second = restore(ExitCode.OK, "--only-queues");
      assertThat(second.out()).contains("whsec_later");
      assertThat(second.err()).contains("queue q already exists and is left unchanged");
      assertThat(changes()).containsExactly("PUT /subscriptions/s", "POST /subscriptions/s/pause",
          "POST /subscriptions/s/seek");
      verifySeek("/subscriptions/s", "[2,0]");
    }

    @Test
    void aSubscriptionThatCannotBePausedIsDeletedWithoutASeek() {
      SERVER.stubFor(post("/subscriptions/s/pause").willReturn(error(503, 50301)));
      assertThat(restore(ExitCode.PARTLY_DONE).out()).doesNotContain("whsec_");
      assertThat(changes()).contains("DELETE /subscriptions/s").doesNotContain("POST /subscriptions/s/seek");
    }

    @Test
    void aSubscriptionWhoseSecretWasLostIsDeleted() {
      SERVER.stubFor(put("/subscriptions/s").willReturn(aResponse().withFault(Fault.EMPTY_RESPONSE)));
      SERVER.stubFor(delete("/subscriptions/s").willReturn(error(503, 50301)));
      assertThat(restore(ExitCode.PARTLY_DONE, "--only-queues").err()).contains("`ottla subscriptions delete s`");
    }

    @Test
    void aQueueOfAnotherTopicOrClientIsNotMoved() {
      SERVER.answer("/queues/q", "{\"topic\":\"other\"}");
      SERVER.stubFor(put("/subscriptions/s").willReturn(okJson("{}")));
      assertThat(restore(ExitCode.PARTLY_DONE, "--only-queues").err()).contains("in use for topic other",
          "another client created it");
      assertThat(changes()).containsExactly("PUT /subscriptions/s");
    }

    @Test
    void anIncompleteTopicGetsNoQueues() {
      SERVER.answer("/topics/t/partitions/0/offsets", "{\"end_offset\":2}");
      assertThat(restore(ExitCode.PARTLY_DONE, "--only-queues").err()).contains("the backup has 3 records");
      assertThat(changes()).isEmpty();
    }

    @Test
    void aBlockedQueueIsRestoredOnlyOnRequest() throws IOException {
      edit("\"positions\":[8]", "\"positions\":[8],\"owner\":\"User:amy\",\"blocked_reason\":\"Why.\"");
      SERVER.stubFor(put("/queues/q").willReturn(jsonResponse("{\"owner\":\"User:admin\"}", 201)));
      assertThat(restore(ExitCode.PARTLY_DONE, "--only-queues").err()).contains("queue q was not restored",
          "{\"dead_letter_topic\":\"dead\"}", "--adopt-blocked");
      assertThat(changes()).doesNotContain("PUT /queues/q");
      assertThat(restore(ExitCode.OK, "--only-queues", "--adopt-blocked").err())
          .contains("queue q was owned by \"User:amy\", and now has the owner \"User:admin\"", "queue q was blocked")
          .doesNotContain("subscription s was");
    }

    @Test
    void aMissingDeadLetterTopicIsNamed() {
      SERVER.stubFor(get("/topics/dead").willReturn(error(404, 40401)));
      assertThat(restore(ExitCode.PARTLY_DONE, "--topic", "t").err())
          .contains("queue q was not restored: its dead-letter topic dead does not exist");
    }

    @Test
    void onlyTheQueuesOfSelectedTopicsAreRestored() {
      assertThat(restore(ExitCode.OK, "--topic", "dead").lines()).containsExactly("restored 1 topics");
      restore(ExitCode.USAGE, "--only-queues", "--only-users");
    }

    @Test
    void unknownPositionsAndAnInactiveStateAreReported() throws IOException {
      edit("[8]", "[]");
      edit("active", "disabled");
      assertThat(restore(ExitCode.OK, "--only-queues").err()).contains("queue q starts at the first record",
          "was disabled at the time of the backup");
      verifySeek("/queues/q", "[0,0]");
    }
  }
}
