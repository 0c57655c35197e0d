package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.stubbing.ServeEvent;
import com.github.tomakehurst.wiremock.verification.LoggedRequest;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Restores a group and a queue at offset 15, whose output the bucket has only up to offset 5. */
class BucketRestorePositionsTest {
  private static final String C = StubbedServer.CLUSTER;
  private static final String OFFSETS = C + "/consumer-groups/g/offsets";
  private static final String PROGRESS = "/queues/q/checkpoint";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  @BeforeEach
  void bucketAndBroker() {
    SERVER.answer("/storage/clusters", """
        {"url":"s3://logs","cluster_id":"c1","clusters":[{"cluster_id":"c0"}]}""");
    SERVER.answer("/storage/clusters/c0/checkpoint", """
        {"checkpoint":{"format":2,"cluster_id":"c0","configs":{},"read_only_configs":{},"next_producer_id":0,
         "begun_at":"1970-01-01T00:04:00Z","coverage":{"covered_ms":60000,"held_by":"fees-0"},
         "groups":[{"group":"g","offsets":[{"topic":"t","partition":0,"offset":15}]}],
         "covered_groups":[{"group":"g","offsets":[{"topic":"t","partition":0,"offset":5,"newest_offset":15}]}],
         "queues":[{"name":"q","queue_id":"y","topic":"t","dead_letter_topic":null,"lease_ms":9000,"max_deliveries":2,
          "retry_delay_ms":0,"max_in_flight":3,"positions":[15],
          "checkpoint":{"next_offsets":[15],"unsettled":[],"copies":[]}}],
         "covered_queues":[{"queue_id":"y","positions":[5],
          "checkpoint":{"next_offsets":[5],"unsettled":[],"copies":[]}}],
         "topics":[{"name":"t","id":"x","partitions":1,"replication_factor":1,"configs":{},
          "remote":{"kind":"TIERED","origins":[],"logs":[{"generation":1,"start_offset":0,"end_offset":20}]}}]}}""");
    logStartsAt(0);
    Stream.of("/topics", "/topics/t/configs", "/consumer-groups")
        .forEach(list -> SERVER.answer(C + list, "{\"data\":[]}"));
    Stream.of(C + "/topics/t/configs:alter", PROGRESS)
        .forEach(url -> SERVER.stubFor(post(url).willReturn(okJson("{}"))));
    SERVER.stubFor(put(OFFSETS).willReturn(noContent()));
    SERVER.stubFor(get("/queues/q").willReturn(jsonResponse("{\"error_code\":40410}", 404)));
    SERVER.stubFor(put("/queues/q").willReturn(jsonResponse("{}", 201)));
    SERVER.stubFor(post(urlPathEqualTo("/storage/clusters/c0/restored")).willReturn(noContent()));
  }

  private static void logStartsAt(long offset) {
    SERVER.stubFor(post("/storage/restored-topics").willReturn(okJson("""
        {"partitions":[{"partition_id":0,"start_offset":%d,"end_offset":20}]}""".formatted(offset))));
  }

  private String restore(String arguments, int exitCode) {
    Outcome outcome = SERVER.run(new Cli(home), ("restore " + arguments).split(" ", -1));
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(exitCode);
    return outcome.err();
  }

  private static String sentTo(String url) {
    return SERVER.getAllServeEvents().stream().map(ServeEvent::getRequest).filter(one -> one.getUrl().equals(url))
        .map(LoggedRequest::getBodyAsString).collect(Collectors.joining());
  }

  @Test
  void aRestoreUsesTheCoveredPositionsAndReportsTheirAge() {
    assertThat(restore("s3://logs", ExitCode.OK)).contains("180s before the checkpoint", "partition fees-0");
    assertThat(sentTo(OFFSETS)).contains("\"offset\":5,");
    assertThat(sentTo(PROGRESS)).contains("\"next_offsets\":[5]");
  }

  @Test
  void anOptionSelectsTheNewestPositions() {
    assertThat(restore("s3://logs --newest-positions", ExitCode.OK)).contains("can skip input", "partition fees-0");
    assertThat(sentTo(OFFSETS)).contains("\"offset\":15,");
    assertThat(sentTo(PROGRESS)).contains("\"next_offsets\":[15]");
  }

  @Test
  void theOptionIsRejectedWhereItHasNoEffect() {
    Stream.of("directory", "s3://logs --only-users").forEach(
        source -> assertThat(restore(source + " --newest-positions", ExitCode.USAGE)).contains("requires a bucket"));
  }

  @Test
  void inputThatCannotBeRepeatedMakesTheRestoreIncomplete() {
    logStartsAt(18);
    Stream.of("s3://logs --dry-run", "s3://logs").forEach(
        arguments -> assertThat(restore(arguments, ExitCode.PARTLY_DONE)).contains(
            "warning: group g in t-0 cannot repeat the offsets 5 to 14",
            "warning: queue q in t-0 cannot repeat the offsets 5 to 14"));
    assertThat(restore("s3://logs --newest-positions", ExitCode.OK)).doesNotContain("cannot repeat");
    logStartsAt(5);
    assertThat(restore("s3://logs", ExitCode.OK)).doesNotContain("cannot repeat");
  }

  @Test
  void aGroupIsNotRewoundBelowTheLogStart() {
    logStartsAt(8);
    assertThat(restore("s3://logs", ExitCode.PARTLY_DONE)).contains("group g in t-0 cannot repeat the offsets 5 to 7");
    assertThat(sentTo(OFFSETS)).contains("\"offset\":8,");
  }
}
