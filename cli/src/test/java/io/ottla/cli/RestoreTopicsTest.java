package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.containing;
import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.matchingJsonPath;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.notContaining;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.putRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.http.Fault;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores a backup of format 1 into a broker that accepts one record per request. */
class RestoreTopicsTest {
  private static final String C = StubbedServer.CLUSTER;
  private static final List<String> REMOVED_SETTINGS =
      List.of("share.retention.hold.enable", "unnamed.client.retry.order.enable");

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path backup;

  @BeforeEach
  void backupAndBroker() throws IOException {
    Files.writeString(backup.resolve("cluster.json"), """
        {"format":1,"cluster_id":"c0","begun_at":"2026-01-01T00:00:00Z",
         "configs":{"log.retention.ms":"1000","num.partitions":"4"},
         "groups":[{"group":"g","offsets":[{"topic":"t","partition":0,"offset":8}]}],
         "topics":[{"name":"t","partitions":1,"replication_factor":1,"configs":{"retention.ms":"5"}}]}""");
    Files.createDirectory(backup.resolve("topics"));
    try (OutputStream records = new GZIPOutputStream(Files.newOutputStream(backup.resolve("topics/t.ndjson.gz")))) {
      records.write("""
          {"topic":"t","partition":0,"offset":7,"timestamp":1,"key":null,"value":1}
          {"topic":"t","partition":0,"offset":8,"timestamp":2,"key":null,"value":2}
          """.getBytes(StandardCharsets.UTF_8));
    }
    SERVER.answer(C + "/topics", "{\"data\":[]}");
    SERVER.answer("/topics/t", "{\"partitions\":[{\"partition\":0}]}");
    SERVER.answer(C + "/topics/t/configs", "{\"data\":[]}");
    SERVER.answer("/topics/t/partitions/0/offsets", "{\"beginning_offset\":0,\"end_offset\":2}");
    for (String change : new String[] {"/topics", "/topics/t/configs:alter", "/broker-configs:alter"}) {
      SERVER.stubFor(post(C + change).willReturn(okJson("{}")));
    }
    SERVER.stubFor(
        post(urlPathEqualTo("/topics/t")).willReturn(okJson("{\"offsets\":[{\"partition\":0,\"offset\":0}]}")));
    SERVER.stubFor(post(urlPathEqualTo("/topics/t")).withRequestBody(matchingJsonPath("$.records[1]"))
        .willReturn(jsonResponse("{\"error_code\":413,\"message\":\"A request may contain at most 1 "
            + "records.\"}", 413)));
    SERVER.stubFor(put(C + "/consumer-groups/g/offsets").willReturn(noContent()));
  }

  private Outcome restore() {
    return SERVER.run(new Cli(backup), "restore", backup.toString());
  }

  @Test
  void recordsAndGroupsAreRestoredAndExpiredRecordsAreKept() {
    Outcome outcome = restore();
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.err()).contains("2 records acknowledged", "retention.ms is raised from 5");
    SERVER.verify(putRequestedFor(urlPathEqualTo(C + "/consumer-groups/g/offsets")).withRequestBody(equalToJson("""
        {"offsets":[{"topic_name":"t","partition_id":0,"offset":1,"commit_metadata":"","is_start":false}]}""")));
  }

  @Test
  void aTopicWithoutAKeyFormatKeepsItsJsonKeys() {
    for (int level : new int[] {5, 6}) {
      SERVER.resetRequests();
      SERVER.answer(C + "/features", "{\"data\":[{\"level\":" + level + "}]}");
      assertThat(restore().exitCode()).isEqualTo(ExitCode.OK);
      assertThat(SERVER.findAll(postRequestedFor(urlPathEqualTo(C + "/topics"))).getLast().getBodyAsString()
          .contains("{\"name\":\"key.format\",\"value\":\"json\"}")).as("level %d", level).isEqualTo(level == 6);
    }
  }

  @Test
  void aRecordWithMoreHeadersThanAClientMaySendIsRestored() throws IOException {
    String headers = String.join(",", Collections.nCopies(10_001, "{\"key\":\"h\",\"value\":\"/w==\"}"));
    try (OutputStream records = new GZIPOutputStream(Files.newOutputStream(backup.resolve("topics/t.ndjson.gz")))) {
      records.write("""
          {"topic":"t","partition":0,"offset":8,"timestamp":1,"key":null,"value":1,"headers":[%s]}
          """.formatted(headers).getBytes(StandardCharsets.UTF_8));
    }
    SERVER.answer("/topics/t/partitions/0/offsets", "{\"beginning_offset\":0,\"end_offset\":1}");
    Outcome outcome = restore();
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(SERVER.findAll(postRequestedFor(urlPathEqualTo("/topics/t")))).singleElement().satisfies(request -> {
      assertThat(request.getHeader("Prefer")).isEqualTo("handling=lenient");
      assertThat(request.getBodyAsString().split("/w==", -1).length - 1).isEqualTo(10_001);
    });
  }

  @Test
  void aLostResponseIsRetriedWithTheSameKey() {
    SERVER.stubFor(post(urlPathEqualTo("/topics/t")).withRequestBody(containing("Mg=="))
        .withRequestBody(notContaining("MQ==")).inScenario("lost").whenScenarioStateIs(Scenario.STARTED)
        .willReturn(aResponse().withFault(Fault.EMPTY_RESPONSE)).willSetStateTo("well"));

    Outcome outcome = restore();

    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    List<String> keys = SERVER
        .findAll(postRequestedFor(urlPathEqualTo("/topics/t")).withRequestBody(notContaining("MQ=="))).stream()
        .map(request -> request.getHeader("Idempotency-Key")).toList();
    assertThat(keys).hasSize(2).doesNotContainNull().containsOnly(keys.getFirst());
  }

  @Test
  void aMissingFieldFailsTheRestoreBeforeAnyChange() throws IOException {
    Path file = backup.resolve("cluster.json");
    Files.writeString(file, Files.readString(file).replace("\"offset\"", "\"position\""));
    Outcome outcome = restore();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(outcome.err()).contains("nothing was restored", ".groups[0].offsets[0].offset is missing");
    assertThat(SERVER.getAllServeEvents()).allMatch(event -> event.getRequest().getMethod().getName().equals("GET"));
  }

  @Test
  void aSchemaIsRestoredAfterTheRecords() throws IOException {
    Path file = backup.resolve("cluster.json");
    Files.writeString(file, Files.readString(file).replace("\"name\":\"t\",", "\"name\":\"t\",\"schema\":\"false\","));
    SERVER.stubFor(put("/topics/t/schema").willReturn(jsonResponse("{\"error_code\":42213}", 422)));
    SERVER.stubFor(put("/topics/t/schema?force=true").withRequestBody(containing("false")).willReturn(okJson("{}")));
    assertThat(restore().exitCode()).isZero();
    List<String> requests = SERVER.getAllServeEvents().reversed().stream()
        .map(event -> event.getRequest().getMethod() + " " + event.getRequest().getUrl().replaceAll("[?].*", ""))
        .toList();
    assertThat(requests.indexOf("PUT /topics/t/schema")).isGreaterThan(requests.lastIndexOf("POST /topics/t"));
  }

  @Test
  void aTopicBecomesReadOnlyAfterItsRecordsAreWritten() throws IOException {
    Path file = backup.resolve("cluster.json");
    Files.writeString(file, Files.readString(file).replace("\"retention.ms\":\"5\"", "\"read.only\":\"true\""));
    assertThat(restore().exitCode()).isZero();
    List<String> requests = SERVER.getAllServeEvents().reversed().stream().map(event -> event.getRequest()
        .getBodyAsString()).filter(body -> body.contains("read.only") || body.contains("\"records\"")).toList();
    assertThat(requests).hasSizeGreaterThan(2).filteredOn(body -> body.contains("read.only")).hasSize(2);
    assertThat(requests.getFirst()).contains("{\"name\":\"read.only\",\"value\":\"false\"}");
    assertThat(requests.getLast()).contains("{\"name\":\"read.only\",\"value\":\"true\"}");
  }

  @Test
  void applyRetentionRestoresTheOriginalLimit() {
    assertThat(SERVER.run(new Cli(backup), "restore", backup.toString(), "--apply-retention").exitCode()).isZero();
    SERVER.verify(postRequestedFor(urlPathEqualTo(C + "/topics/t/configs:alter"))
        .withRequestBody(containing("{\"name\":\"retention.ms\",\"value\":\"5\"}")));
  }

  @Test
  void aPartitionThatLacksRecordsFailsTheRestore() {
    SERVER.answer("/topics/t/partitions/0/offsets", "{\"beginning_offset\":1,\"end_offset\":2}");
    Outcome outcome = restore();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(outcome.err()).contains("starts at offset 1");
  }

  @Test
  void aTruncatedFileIsFoundBeforeAnythingIsChanged() throws IOException {
    Path file = backup.resolve("topics/t.ndjson.gz");
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, whole.length - 4));
    Outcome outcome = restore();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(outcome.err()).contains("nothing was restored");
    assertThat(SERVER.getAllServeEvents()).allMatch(event -> event.getRequest().getMethod().getName().equals("GET"));
  }

  @Test
  void theBackupsRetentionDefaultIsNotAppliedToOtherTopics() {
    SERVER.answer(C + "/topics", "{\"data\":[{\"topic_name\":\"other\"}]}");
    SERVER.answer(C + "/broker-configs", "{\"data\":[{\"name\":\"log.retention.ms\",\"value\":\"-1\"}]}");
    assertThat(restore().err()).contains("the cluster keeps log.retention.ms=-1");
    SERVER.verify(postRequestedFor(urlPathEqualTo(C + "/broker-configs:alter")).withRequestBody(
        equalToJson("{\"data\":[{\"name\":\"num.partitions\",\"value\":\"4\"}],\"validate_only\":false}")));
  }

  @ParameterizedTest
  @CsvSource({"log.remote.backup.enable,true,false,false", "log.remote.backup.enable,false,true,true",
      "unclean.leader.election.enable,false,true,false", "unclean.recovery,none,last-known-leader,false",
      "min.insync.replicas,2,1,false"})
  void aDefaultThatEndangersOtherTopicsIsNotApplied(String name, String current, String stored, boolean applied)
      throws IOException {
    Path file = backup.resolve("cluster.json");
    Files.writeString(file, Files.readString(file).replace("log.retention.ms", name).replace("1000", stored));
    SERVER.answer(C + "/storage", "{\"is_enabled\":true}");
    SERVER.answer(C + "/topics", "{\"data\":[{\"topic_name\":\"other\"}]}");
    SERVER.answer(C + "/broker-configs", "{\"data\":[{\"name\":\"" + name + "\",\"value\":\"" + current + "\"}]}");
    assertThat(restore().exitCode()).isZero();
    SERVER.verify(applied ? 1 : 0,
        postRequestedFor(urlPathEqualTo(C + "/broker-configs:alter")).withRequestBody(containing(name)));
  }

  /** Release 0.4.0 wrote this backup of a cluster whose metadata level it had raised. */
  @Test
  void theRemovedSettingsOfAnUpgradedClusterAreSkipped() throws IOException {
    Path upgraded = Path.of("src/test/resources/upgraded-backup");
    assertThat(Files.readString(upgraded.resolve("cluster.json"))).contains(REMOVED_SETTINGS);

    Outcome outcome = SERVER.run(new Cli(backup), "restore", upgraded.toString());

    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    assertThat(SERVER.findAll(postRequestedFor(urlPathEqualTo(C + "/broker-configs:alter")))).singleElement()
        .satisfies(request -> assertThat(request.getBodyAsString()).contains("broker.degraded.enable")
            .doesNotContain(REMOVED_SETTINGS));
  }

  @Test
  void aClusterThatHasTheTopicIsNotChanged() {
    SERVER.answer(C + "/topics", "{\"data\":[{\"topic_name\":\"t\"}]}");
    assertThat(restore().exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(SERVER.getAllServeEvents()).allMatch(event -> event.getRequest().getMethod().getName().equals("GET"));
  }

  @Test
  void aTopicThatAConcurrentRestoreHasCreatedIsNotChanged() {
    SERVER.stubFor(post(C + "/topics").willReturn(jsonResponse("{\"error_code\":40002,\"message\":\"exists\"}", 400)));
    SERVER.answer(C + "/topics/t", "{}");
    assertThat(restore().exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(SERVER.getAllServeEvents()).filteredOn(event -> !event.getRequest().getMethod().getName().equals("GET"))
        .extracting(event -> event.getRequest().getUrl()).containsOnly(C + "/broker-configs:alter", C + "/topics");
  }
}
