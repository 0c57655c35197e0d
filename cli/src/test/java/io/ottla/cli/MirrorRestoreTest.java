package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathMatching;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A backup without records, and its restore after a switch. The JSON texts of this class have single quotes. */
class MirrorRestoreTest {
  private static final String C = StubbedServer.CLUSTER;
  private static final String CREDENTIALS = "/cluster/v1/credentials";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static void answer(String path, String text) {
    SERVER.answer(path, json(text));
  }

  private static void mirror(String sourceId, String stateOfT, String stateOfDead) {
    answer("/mirrors/m", "{'source_cluster_id':'" + sourceId + "','mirror_topics':[{'topic':'t','state':'" + stateOfT
        + "'},{'topic':'dead','state':'" + stateOfDead + "'}]}");
  }

  /** The failover has lost the offsets of t from 20 on, and producers have reused them. */
  @BeforeEach
  void backupAndCluster() throws IOException {
    Files.writeString(home.resolve("cluster.json"), json("""
        {'format':2,'cluster_id':'c0','without_records':true,'configs':{'num.partitions':'4'},
         'groups':[{'group':'g','offsets':[{'topic':'t','partition':0,'offset':8}]}],
         'group_configs':[{'group_id':'g','configs':{'share.auto.offset.reset':'earliest'}}],
         'registry':{'nextId':9,'schemas':[],'subjects':[]},
         'security':{'users':[{'name':'amy','action':'CREATE','verifier':'v','enabled':true}],'newKeys':[],'quotas':[],
          'newAcls':[{'type':'TOPIC','name':'t','pattern':'LITERAL','principal':'User:amy','host':'*',
           'operation':'READ','permission':'ALLOW'}]},
         'topics':[{'name':'t','partitions':1,'replication_factor':3,'configs':{'read.only':'true'},'schema':'true'},
          {'name':'dead','partitions':1,'replication_factor':3,'configs':{}},
          {'name':'local','partitions':1,'replication_factor':3,'configs':{}}],
         'queues':[{'name':'q','topic':'t','lease_ms':9000,'max_deliveries':2,'retry_delay_ms':0,'max_in_flight':3,
          'dead_letter_topic':'dead','positions':[8],'checkpoint':{'next_offsets':[30],'copies':[],
          'unsettled':[{'partition':0,'offset':8},{'partition':0,'offset':25}]}}]}"""));
    mirror("c0", "promoted", "promoted");
    answer("/mirrors/m/topics/t", "{'partitions':[{'partition':0,'end_offset':40,'promoted_offset':20},"
        + "{'partition':1,'end_offset':6,'promoted_offset':null}]}");
    answer("/mirrors/m/topics/dead", "{'partitions':[{'partition':0,'end_offset':5,'promoted_offset':3}]}");
    answer(C + "/topics", "{'data':[{'topic_name':'t','partitions_count':1},{'topic_name':'dead'}]}");
    answer(C + "/group-configs", "{'data':[]}");
    answer("/queues", "{'queues':[]}");
    answer("/topics/dead", "{}");
    answer(CREDENTIALS, "{'clusterId':'c1','security':{'users':[],'newKeys':[],'newAcls':[],'quotas':[]}}");
    SERVER.stubFor(get("/queues/q").willReturn(jsonResponse(json("{'error_code':40410}"), 404)));
    SERVER.stubFor(put("/queues/q").willReturn(jsonResponse("{}", 201)));
    SERVER.stubFor(put("/topics/t/schema").willReturn(okJson("{}")));
    SERVER.stubFor(post(urlPathMatching(".*")).willReturn(okJson(json("{'accepted':1}"))));
  }

  private Outcome run(int exitCode, String... arguments) {
    Outcome outcome = SERVER.run(new Cli(home).environment(Map.of("OTTLA_CONTROLLERS", SERVER.baseUrl())), arguments);
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(exitCode);
    return outcome;
  }

  private Outcome restore(int exitCode, String... options) {
    return run(exitCode, Stream.concat(Stream.of("restore", home.toString(), "--mirror", "m"), Stream.of(options))
        .toArray(String[]::new));
  }

  private static List<String> requests() {
    return SERVER.getAllServeEvents().reversed().stream()
        .map(event -> event.getRequest().getMethod() + " " + event.getRequest().getUrl()).toList();
  }

  private static List<String> changes() {
    return requests().stream().filter(request -> !request.startsWith("GET")).toList();
  }

  @Test
  void aBackupWithoutRecordsReadsNoPartitionAndNeedsAMirror() {
    SERVER.answerEmptyLists();
    for (String nothing : List.of("/broker-configs", "/consumer-groups", "/topics/t/configs", "/topics/dead/configs",
        "/users", "/acls", "/quotas")) {
      answer(C + nothing, "{'data':[]}");
    }
    Path backup = home.resolve("b");
    run(ExitCode.USAGE, "backup", backup.toString(), "--without-records", "--transaction-wait", "10m");
    assertThat(run(ExitCode.OK, "backup", backup.toString(), "--without-records").lines())
        .containsExactly("backed up 2 topics and 0 groups, without records");
    assertThat(requests()).noneMatch(request -> request.contains("/partitions/") || request.contains("/records"));
    assertThat(backup.resolve("topics")).isEmptyDirectory();

    assertThat(run(ExitCode.FAILED, "restore", backup.toString()).err()).contains("without records", "--mirror NAME");
    run(ExitCode.FAILED, "restore", backup.toString(), "--only-queues");
    assertThat(changes()).isEmpty();
    mirror("c1", "promoted", "promoted");
    run(ExitCode.OK, "restore", backup.toString(), "--mirror", "m");
  }

  @Test
  void usersCanBeRestoredWithoutAMirror() {
    assertThat(run(ExitCode.OK, "restore", home.toString(), "--only-users").out()).contains("restored 1 users");
  }

  @Test
  void onlyWhatTheMirrorDoesNotCopyIsRestored() {
    assertThat(restore(ExitCode.OK).err()).contains("not promoted topics of mirror m: local");
    assertThat(changes()).containsExactly("POST " + CREDENTIALS, "PUT /topics/t/schema",
        "POST " + C + "/consumer-groups/g/configs:alter", "PUT /queues/q", "POST /queues/q/checkpoint",
        "POST /queues/q/checkpoint", "POST " + CREDENTIALS);
  }

  @Test
  void aQueueSkipsNoRecordThatReusesAnOffsetOfTheSource() {
    assertThat(restore(ExitCode.OK, "--only-queues").err()).contains("is lowered from 30 to the restored end, 20",
        "has lost 1 unsettled records");
    SERVER.verify(postRequestedFor(urlPathEqualTo("/queues/q/checkpoint"))
        .withRequestBody(equalToJson(json("{'unsettled':[{'partition':0,'offset':8}]}"))));
    SERVER.verify(postRequestedFor(urlPathEqualTo("/queues/q/checkpoint")).withRequestBody(equalToJson(
        json("{'next_offsets':[20,0],'dead_letters':{'end_offsets':[3],'redrive_offsets':[0]}}"), false, true)));
    assertThat(changes()).doesNotContain("POST " + CREDENTIALS, "PUT /topics/t/schema");
  }

  @Test
  void anExistingSchemaAndQueueAreLeftUnchanged() {
    answer("/topics/t/schema", "false");
    answer("/queues/q", "{'topic':'t'}");
    answer(C + "/group-configs", "{'data':[{'group_id':'g'}]}");
    assertThat(restore(ExitCode.OK, "--without-users").err()).contains("has another schema", "queue q already exists");
    assertThat(changes()).isEmpty();
  }

  @Test
  void aRejectedSchemaDoesNotPreventTheRest() {
    SERVER.stubFor(put("/topics/t/schema").willReturn(jsonResponse(json("{'error_code':40301}"), 403)));
    assertThat(restore(ExitCode.PARTLY_DONE).err()).contains("the schema of topic t was not restored");
    assertThat(changes()).contains("PUT /queues/q").endsWith("POST " + CREDENTIALS);
  }

  @Test
  void aLocalTopicOfTheSameNameGetsNoQueueOrSchema() {
    mirror("c0", "conflict", "promoted");
    assertThat(restore(ExitCode.PARTLY_DONE).err()).contains("queue q was not restored");
    assertThat(changes()).doesNotContain("PUT /queues/q", "PUT /topics/t/schema");
  }

  @Test
  void topicsCanBeRestoredWhileOthersAreStillMirrored() {
    mirror("c0", "promoted", "mirroring");
    assertThat(restore(ExitCode.OK, "--topic", "t").err()).contains("cannot redrive its dead letters", "--only-users");
    assertThat(changes()).contains("PUT /queues/q").doesNotContain("POST " + CREDENTIALS);
  }

  @Test
  void nothingIsRestoredUnlessTheOffsetsAreKnownToMatch() {
    restore(ExitCode.NOT_FOUND, "--topic", "local");
    restore(ExitCode.USAGE, "--apply-retention");
    answer("/mirrors/m/topics/dead", "{'partitions':[{'partition':0,'end_offset':5,'promoted_offset':null}]}");
    assertThat(restore(ExitCode.CONFLICT).err()).contains("promoted offset of dead-0");
    mirror("c0", "mirroring", "failed");
    assertThat(restore(ExitCode.CONFLICT).err()).contains("still mirror topics: t, dead");
    mirror("c9", "promoted", "promoted");
    assertThat(restore(ExitCode.CONFLICT).err()).contains("backup is of cluster c0", "copies cluster c9");
    assertThat(changes()).isEmpty();
  }
}
