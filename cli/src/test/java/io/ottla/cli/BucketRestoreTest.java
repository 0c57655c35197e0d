package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.matchingJsonPath;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.putRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.http.RequestMethod;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores a topic of which the bucket has lost the records from offset 10. */
class BucketRestoreTest {
  private static final String C = StubbedServer.CLUSTER;
  private static final String OFFSETS = C + "/consumer-groups/g/offsets";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  @BeforeEach
  void bucketAndBroker() {
    SERVER.answer("/storage/clusters", """
        {"url":"s3://logs","cluster_id":"c1","clusters":[{"cluster_id":"c0"}]}""");
    checkpoint("{}");
    SERVER.stubFor(post("/storage/restored-topics").willReturn(okJson("""
        {"partitions":[{"partition_id":0,"start_offset":0,"end_offset":10,"loss":"objects are missing"}]}""")));
    Stream.of("/topics", "/topics/t/configs", "/consumer-groups")
        .forEach(list -> SERVER.answer(C + list, "{\"data\":[]}"));
    SERVER.stubFor(post(C + "/topics/t/configs:alter").willReturn(okJson("{}")));
    SERVER.stubFor(put(OFFSETS).willReturn(noContent()));
    SERVER.stubFor(post("/storage/clusters/c0/restored").willReturn(noContent()));
  }

  private static void checkpoint(String configs) {
    SERVER.answer("/storage/clusters/c0/checkpoint", """
        {"checkpoint":{"format":2,"cluster_id":"c0","configs":%s,"read_only_configs":{},"next_producer_id":0,
         "groups":[{"group":"g","offsets":[{"topic":"t","partition":0,"offset":15}]}],
         "topics":[{"name":"t","id":"x","partitions":1,"replication_factor":1,"configs":{},
          "remote":{"kind":"TIERED","origins":[],"logs":[{"generation":1,"start_offset":0,"end_offset":20}]}}]}}"""
        .formatted(configs));
  }

  private Outcome restore(String options) {
    return SERVER.run(new Cli(home), ("restore s3://logs " + options).split(" "));
  }

  @Test
  void anOffsetBeyondTheRestoredEndIsLoweredAndTheLossIsReported() {
    Outcome outcome = restore("");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(outcome.err()).contains("lowered from 15").containsOnlyOnce("t-0: objects are missing");
    SERVER.verify(
        putRequestedFor(urlPathEqualTo(OFFSETS)).withRequestBody(matchingJsonPath("$.offsets[?(@.offset == 10)]")));
  }

  /** The checkpoint has the ends 20. Only {@code t} is restored with another end, or with transactions. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"used":true,"incomplete_topics":[]}     | 20 | true  |
      {"used":true,"incomplete_topics":["u"]}  | 20 | true  | were behind: u;
      {"used":true,"incomplete_topics":["v"]}  | 20 | true  |
      {"used":true,"incomplete_topics":[]}     | 21 | false | its last checkpoint: t, u;
      {"used":false,"incomplete_topics":[]}    | 21 | false |
      {"used":false,"incomplete_topics":[]}    | 21 | true  | its last checkpoint: t, u;
                                               | 21 | false |
                                               | 20 | true  | were complete: t, u;
      """)
  void theTopicsThatMayLackAPartOfATransactionAreReported(@Nullable String check, long end, boolean transactional,
      @Nullable String warning) {
    String topic = """
        {"name":"%s","id":"x","partitions":1,"replication_factor":1,"configs":{},
         "remote":{"kind":"TIERED","origins":[],"logs":[{"generation":1,"start_offset":0,"end_offset":20}]}}""";
    SERVER.answer("/storage/clusters/c0/checkpoint", """
        {"checkpoint":{"format":2,"cluster_id":"c0","configs":{},"read_only_configs":{},"next_producer_id":0,
         "groups":[],"topics":[%s,%s]%s}}""".formatted(topic.formatted("t"), topic.formatted("u"),
        check == null ? "" : ",\"transactions\":" + check));
    String log = "{\"partitions\":[{\"partition_id\":0,\"start_offset\":0,\"end_offset\":%d,\"transactional\":%b}]}";
    SERVER.stubFor(post("/storage/restored-topics").willReturn(okJson(log.formatted(20, false))));
    SERVER.stubFor(post("/storage/restored-topics").withRequestBody(matchingJsonPath("$[?(@.topic_name == 't')]"))
        .willReturn(okJson(log.formatted(end, transactional))));
    SERVER.answer(C + "/topics/u/configs", "{\"data\":[]}");
    SERVER.stubFor(post(C + "/topics/u/configs:alter").willReturn(okJson("{}")));

    for (Outcome outcome : List.of(restore("--dry-run"), restore(""))) {
      assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(warning == null ? ExitCode.OK : ExitCode.PARTLY_DONE);
      if (warning != null) {
        assertThat(outcome.err()).contains("may lack a part of a committed transaction", warning);
      }
    }
  }

  @Test
  void theRemovedSettingsOfAnUpgradedClusterAreSkipped() {
    checkpoint("""
        {"share.retention.hold.enable":"true","unnamed.client.retry.order.enable":"true","num.partitions":"4"}""");
    SERVER.stubFor(post(C + "/broker-configs:alter").willReturn(noContent()));
    restore("");
    SERVER.verify(1, postRequestedFor(urlPathEqualTo(C + "/broker-configs:alter")).withRequestBody(
        equalToJson("{\"data\":[{\"name\":\"num.partitions\",\"value\":\"4\"}],\"validate_only\":false}")));
  }

  @Test
  void aClusterIdCanStartLikeAnOption() {
    String id = "-hSX0yzajWwhRWafnrusYA";
    Stream.of(" ", "=").forEach(separator -> assertThat(restore("--cluster-id" + separator + id + " --dry-run").err())
        .contains("of cluster " + id));
  }

  @Test
  void aRunThatFailsLaterHasReportedTheLoss() {
    SERVER.stubFor(put(OFFSETS).willReturn(jsonResponse("{\"error_code\":40301,\"message\":\"denied\"}", 403)));
    assertThat(restore("").err()).contains("t-0: objects are missing", "the restore is incomplete");
  }

  @Test
  void aDryRunReportsTheLossAndOnlyValidates() {
    Outcome outcome = restore("--dry-run");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(outcome.err()).contains("lowered from 15", "t-0: objects are missing");
    assertThat(SERVER.getAllServeEvents())
        .filteredOn(event -> !event.getRequest().getMethod().equals(RequestMethod.GET))
        .singleElement().matches(event -> event.getRequest().getBodyAsString().contains("\"validate_only\":true"));
  }
}
