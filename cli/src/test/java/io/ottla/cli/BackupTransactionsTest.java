package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.containing;
import static com.github.tomakehurst.wiremock.client.WireMock.equalTo;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.stubbing.Scenario;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Backs up the only partition of topic {@code t} while transactions write to it. */
class BackupTransactionsTest {
  private static final String C = StubbedServer.CLUSTER;
  private static final String RECORDS = "/topics/t/partitions/0/records";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  @BeforeEach
  void cluster() {
    SERVER.answerEmptyLists();
    for (String nothing : List.of("/broker-configs", "/consumer-groups", "/topics/t/configs")) {
      SERVER.answer(C + nothing, "{\"data\":[]}");
    }
    SERVER.answer(C + "/topics", "{\"data\":[{\"topic_name\":\"t\",\"partitions_count\":1}]}");
  }

  private static String point(String topicId, long highWatermark, String open) {
    return """
        {"topics":[{"topic":"t","topic_id":"%s","partitions":[{"high_watermark":%d,"open_transactions":[%s]}]}],
        "groups":[{"group":"g","offsets":[{"topic_name":"t","partition_id":0,"offset":1}]}]}"""
        .formatted(topicId, highWatermark, open);
  }

  /** Successive requests for the offsets get these ends, and all later requests get the last one. */
  private static void ends(long... ends) {
    for (int i = 0; i < ends.length; i++) {
      SERVER.stubFor(get(urlPathEqualTo("/topics/t/partitions/0/offsets")).inScenario("ends")
          .whenScenarioStateIs(i == 0 ? Scenario.STARTED : "end " + i)
          .willSetStateTo("end " + Math.min(i + 1, ends.length - 1))
          .willReturn(okJson("{\"beginning_offset\":0,\"end_offset\":" + ends[i] + "}")));
    }
  }

  private static void page(long from, long next, long... offsets) {
    SERVER.stubFor(get(urlPathEqualTo(RECORDS)).withQueryParam("offset", equalTo(Long.toString(from)))
        .withHeader("Accept", containing("json"))
        .willReturn(okJson(LongStream.of(offsets).mapToObj("{\"topic\":\"t\",\"partition\":0,\"offset\":%d}"::formatted)
            .collect(Collectors.joining(",", "[", "]"))).withHeader("Next-Offset", Long.toString(next))
            .withHeader("Topic-Id", "id")));
  }

  /** Serves the headers of batches with one record each, of these producers. */
  private static void batches(long from, long... producers) {
    ByteBuffer batches = ByteBuffer.allocate(61 * producers.length);
    for (int i = 0; i < producers.length; i++) {
      batches.putLong(61 * i, from + i).putInt(61 * i + 8, 49).putLong(61 * i + 43, producers[i])
          .putInt(61 * i + 57, 1);
    }
    batches(batches.array(), from + producers.length);
  }

  private static void batches(byte[] batches, long next) {
    SERVER.stubFor(get(urlPathEqualTo(RECORDS)).withQueryParam("isolation", equalTo("read_uncommitted")).willReturn(
        aResponse().withBody(batches).withHeader("Next-Offset", Long.toString(next))));
  }

  private Outcome backup(int exitCode) {
    Outcome outcome = SERVER.run(new Cli(home), "backup", home.resolve("b").toString(), "--without-users");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(exitCode);
    return outcome;
  }

  private List<Integer> copied() throws IOException {
    try (InputStream file = new GZIPInputStream(Files.newInputStream(home.resolve("b/topics/t.ndjson.gz")))) {
      return Json.mapper().readerFor(JsonNode.class).<JsonNode>readValues(file).readAll().stream()
          .map(record -> record.path("offset").asInt()).toList();
    }
  }

  @Test
  void theTransactionsThatAreOpenAtThePointAreOmittedAlthoughTheyCommitLater() throws IOException {
    SERVER.throttleOnce("/backup-points", 0,
        point("id", 6, "{\"producer_id\":7,\"first_offset\":1},{\"producer_id\":8,\"first_offset\":4}"));
    ends(9, 9);
    batches(1, 7, 8, -1, 8, 7, -1);
    page(0, 9, 0, 1, 2, 3, 4, 5, 6);
    backup(ExitCode.OK);
    assertThat(copied()).containsExactly(0, 2, 3);
    assertThat(Json.parse(Files.readAllBytes(home.resolve("b/cluster.json"))).path("groups").toString())
        .isEqualTo("[{\"group\":\"g\",\"offsets\":[{\"topic\":\"t\",\"partition\":0,\"offset\":1}]}]");
  }

  @Test
  @Timeout(30)
  void aLogThatIsTruncatedAfterThePointFailsTheBackup() {
    SERVER.stubFor(post("/backup-points").willReturn(okJson(point("id", 6, "{\"producer_id\":7,\"first_offset\":1}"))));
    ends(9, 9);
    batches(1, 7, 8);
    assertThat(backup(ExitCode.FAILED).err()).contains("t:0 ends at offset 3, although it ended at 6");
  }

  private static void compactedTopic(String idAtThePoint) {
    SERVER.answer(C + "/topics/t/configs", "{\"data\":[{\"name\":\"cleanup.policy\",\"value\":\"compact\"}]}");
    SERVER.stubFor(post("/backup-points").willReturn(okJson(point(idAtThePoint, 3, ""))));
    ends(1, 2, 4);
    page(0, 1, 0);
    page(1, 2, 1);
    page(2, 4, 2, 3);
    batches(2, -1, -1);
  }

  @Test
  void aCompactedTopicIsCopiedBeforeThePointAndCompletedAfterIt() throws IOException {
    compactedTopic("id");
    backup(ExitCode.OK);
    assertThat(copied()).containsExactly(0, 1, 2);
    assertThat(SERVER.getAllServeEvents().reversed()).map(event -> event.getRequest().getUrl().replaceAll("[?].*", ""))
        .containsSubsequence(RECORDS, RECORDS, "/backup-points", RECORDS);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      # first offset, offsets, records, base timestamp, end of the log, exit code
      2, 1, 0, -1, 4, 8
      1, 3, 2,  5, 4, 8
      # a transaction marker
      2, 1, 0,  0, 4, 0
      # compaction only after the point
      3, 1, 0, -1, 4, 0
      # no record after the point
      2, 1, 0, -1, 3, 0
      """)
  void compactionBetweenThePreCopyAndThePointMakesTheBackupPartial(long first, int offsets, int records,
      long baseTimestamp, long logEnd, int exitCode) {
    compactedTopic("id");
    ends(1, 2, logEnd);
    page(2, 4, 3);
    byte[] batch = new byte[61];
    ByteBuffer.wrap(batch).putLong(0, first).putInt(8, 49).putInt(23, offsets - 1).putLong(27, baseTimestamp)
        .putLong(43, -1).putInt(57, records);
    batches(batch, 4);
    assertThat(backup(exitCode).err().contains("may lack keys of t:0")).isEqualTo(exitCode != ExitCode.OK);
  }

  @Test
  void aTopicThatIsRecreatedBeforeThePointIsCopiedAgain() throws IOException {
    compactedTopic("successor");
    backup(ExitCode.OK);
    assertThat(copied()).containsExactly(0, 1, 2);
    assertThat(SERVER.getAllServeEvents()).map(event -> event.getRequest().getUrl())
        .anyMatch(url -> url.contains("offset=0&") && url.endsWith("topic_id=successor"));
  }

  @Test
  void withoutAPointOrdinaryWritesAndEarlierTransactionsAreNoOverlap() {
    ends(2, 4);
    page(0, 4, 0, 2, 3);
    backup(ExitCode.OK);
  }

  @Test
  void withoutAPointAMarkerBetweenTheSamplesIsAnOverlap() {
    SERVER
        .stubFor(post("/backup-points").willReturn(jsonResponse("{\"error_code\":40901,\"message\":\"level\"}", 409)));
    ends(2, 4);
    page(0, 4, 0, 2);
    assertThat(backup(ExitCode.PARTLY_DONE).err()).contains("may have only a part of a transaction", "metadata level");
  }

  @Test
  void withoutAPointATransactionThatHasYetToStoreItsOffsetsIsAnOverlap() {
    SERVER.answer("/transactions", "{\"transactions\":[{\"state\":\"PrepareCommit\"}]}");
    ends(0, 0);
    backup(ExitCode.PARTLY_DONE);
  }
}
