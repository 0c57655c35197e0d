package io.ottla.broker.http.api;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.admin.monitor.FakeNodes;
import io.ottla.broker.admin.monitor.Statuses;
import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.UsageMessages.LeaderUsage;
import io.ottla.common.wire.replica.UsageMessages.ReplicaUsage;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;
import io.ottla.common.wire.replica.UsageMessages.UsageResponse;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The console's views of the cluster and its event stream, with authentication and ACLs. */
@Tag("console")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConsoleMonitorApiTest {
  private static final String EVENTS = "/ottla/v1/events";
  private static final UUID ORDERS = new UUID(7, 7);

  private static ClosedServer server;
  private static HttpClient client;
  private static FakeNodes nodes;

  @BeforeAll
  static void start() throws Exception {
    server = new ClosedServer(Map.of("http.tail.max.connections", "4"));
    client = server.client(InetAddress.getLoopbackAddress());
    nodes = server.cluster.nodes;
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void reset() {
    server.reset();
  }

  private static JsonNode get(String user, String route) throws Exception {
    HttpResponse<String> response = server.get(user, "/ottla/v1/" + route);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return WireJson.mapper().readTree(response.body());
  }

  private static List<String> names(String user, String query) throws Exception {
    return get(user, "topics?" + query).findValuesAsString("name");
  }

  private static JsonNode json(String text) throws Exception {
    return WireJson.mapper().readTree(text.replace('\'', '"'));
  }

  private static UUID id(String topic) {
    return server.cluster.image().topic(topic).orElseThrow().id();
  }

  private static void reports(int broker, List<LeaderUsage> leaders, List<ReplicaUsage> replicas) {
    nodes.usage.put(broker, completedFuture(new UsageResponse(10, broker == 1 ? 100 : 0, 60, 7, 9, leaders, replicas)));
  }

  private static void change(MetadataRecord... records) {
    server.cluster.change(List.of(records));
  }

  private static MetadataRecord retention(String topic, int ms) {
    return new MetadataRecord.ConfigRecord(ConfigResource.topic(topic), "retention.ms", "" + ms);
  }

  @ParameterizedTest
  @CsvSource({"'', overview, 401", "'', events, 401", "alice, brokers, 403", "alice, quorum, 403",
      "alice, metadata, 403",
      "alice, topics/b1/replicas, 403", "alice, topics/absent/replicas, 403", "admin, topics/absent/replicas, 404",
      "admin, topics?sort=size, 400", "admin, topics?sort=-, 400", "admin, topics?page=0, 400",
      "admin, partitions?problem=slow, 400",
      "admin, partitions?broker=x, 400", "admin, metadata?from=0, 400", "admin, events?last_event_id=x, 400",
      "admin, metadata, 503"})
  void aRequestIsRejected(String user, String route, int status) throws Exception {
    assertThat(server.get(user, "/ottla/v1/" + route).statusCode()).isEqualTo(status);
  }

  @Test
  void theOverviewCountsOnlyVisibleTopics() throws Exception {
    String counts = "{'cluster_id':'c1','broker_id':1,'metadata_index':" + server.cluster.image().index()
        + ",'brokers_in_service':3,'brokers_fenced':1,'recovery_in_progress':false,'kafka_listeners':{},"
        + "'version':'" + MetadataLevel.VERSION + "','metadata_level':" + server.cluster.image().level() + ",";
    assertThat(get("admin", "overview"))
        .isEqualTo(json(counts + "'topics':5,'partitions':6,'under_replicated':5,'under_min_isr':1,'offline':1}"));
    assertThat(get("alice", "overview"))
        .isEqualTo(json(counts + "'topics':2,'partitions':2,'under_replicated':2,'under_min_isr':0,'offline':0}"));
  }

  @Test
  void anUnfinishedRecoveryAndKeptLogsAreReported() throws Exception {
    change(QuorumRecovery.recordsOfStart(7).toArray(MetadataRecord[]::new));
    nodes.usage.put(1, completedFuture(new UsageResponse(0, 0, 0, 0, 0, List.of(), List.of(), null, 2, "1.2.3",
        List.of("orders:0"))));
    assertThat(get("alice", "overview").path("recovery_in_progress").asBoolean()).isTrue();
    assertThat(get("admin", "brokers").path("brokers").path(0).path("kept_logs").asInt()).isEqualTo(2);
    assertThat(get("admin", "brokers").at("/brokers/0/diverged_replicas/0").asString()).isEqualTo("orders:0");
    change(QuorumRecovery.recordOfFinish());
    assertThat(get("alice", "overview").path("recovery_in_progress").asBoolean()).isFalse();
  }

  @Test
  void topicsAreFilteredSortedAndPaged() throws Exception {
    assertThat(names("alice", "")).containsExactly("a-1", "a-2");
    assertThat(names("admin", "q=A-&sort=-name")).containsExactly("a-2", "a-1");
    assertThat(names("admin", "problem=offline")).containsExactly("orders");
    assertThat(names("admin", "sort=-partitions&page_size=2")).containsExactly("orders", "__internal");
    assertThat(names("admin", "page=2&page_size=3")).containsExactly("b1", "orders");
    assertThat(get("admin", "topics?page=2147483647")).isEqualTo(json("{'total':5,'topics':[]}"));
  }

  @Test
  void internalTopicsAreListedOnRequest() throws Exception {
    change(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.OFFSETS_TOPIC_ID,
        id("__internal").toString()));
    assertThat(names("admin", "")).doesNotContain("__internal");
    assertThat(get("admin", "topics?internal=true").at("/topics/0/internal").asBoolean()).isTrue();
    assertThat(get("admin", "overview").path("topics").asInt()).isEqualTo(4);
  }

  @Test
  void aTopicHasASizeOnlyIfAllOfItsLeadersHaveReported() throws Exception {
    reports(1, List.of(new LeaderUsage(id("a-1"), 1, 300, 3), new LeaderUsage(id("b1"), 1, 500, 5),
        new LeaderUsage(id("a-2"), 2, 1, 1), new LeaderUsage(ORDERS, 1, 900, 9)), List.of());
    assertThat(get("alice", "topics?page_size=1")).isEqualTo(json("""
        {'total':2,'topics':[{'name':'a-1','internal':false,'partitions':1,'replication_factor':3,'under_replicated':1,
        'offline':0,'bytes':300,'remote_bytes':null,'records':3,'cleanup_policy':null,'retention_ms':null}]}"""));
    assertThat(nodes.usageRequests).extracting(UsageRequest::topicIds).containsExactly(Set.of(id("a-1")));

    nodes.usageRequests.clear();
    JsonNode bySize = get("admin", "topics?sort=-bytes");
    assertThat(bySize.findValuesAsString("name")).containsExactly("b1", "a-1", "__internal", "a-2", "orders");
    assertThat(bySize.findValuesAsString("bytes")).containsExactly("500", "300", "", "", "");
    assertThat(bySize.at("/topics/4/retention_ms").asLong()).isEqualTo(1000);
    assertThat(bySize.at("/topics/4/cleanup_policy").asString()).isEqualTo("delete");
    assertThat(nodes.usageRequests).extracting(UsageRequest::brokerId).containsExactly(1, 3);
  }

  @Test
  void partitionsAreFilteredAndPaged() throws Exception {
    assertThat(get("bob", "partitions").findValuesAsString("topic")).containsExactly("b1");
    assertThat(get("admin", "partitions?problem=offline")).isEqualTo(json("""
        {'total':1,'partitions':[{'topic':'orders','partition':1,'leader':null,'leader_epoch':0,'isr':[2],
        'replicas':[2,3,1]}]}"""));
    JsonNode page = get("admin", "partitions?broker=2&page=2&page_size=2");
    assertThat(page.path("total").asInt()).isEqualTo(5);
    assertThat(page.findValuesAsString("topic")).containsExactly("b1", "orders");
  }

  @Test
  void theLogsOfABrokerThatNeverRespondsAreUnknown() throws Exception {
    reports(1, List.of(), List.of(new ReplicaUsage(id("b1"), 0, true, 2, 8, 9, 400, 5L)));
    reports(2, List.of(), List.of(new ReplicaUsage(id("b1"), 0, false, 0, 7, 8, 300, null)));
    nodes.usage.put(3, new CompletableFuture<>());
    assertThat(get("bob", "topics/b1/replicas")).isEqualTo(json("""
        {'topic_id':'%s',
        'partitions':[{'partition':0,'leader':1,'leader_epoch':0,'isr':[1,2],'elr':[],'adding':[],'removing':[],
        'log_start_offset':2,'high_watermark':8,'last_stable_offset':5,'remote_bytes':null,
        'replicas':[{'broker_id':1,'log_end_offset':9,'bytes':400},
        {'broker_id':2,'log_end_offset':8,'bytes':300},{'broker_id':3,'log_end_offset':null,'bytes':null}]}]}"""
        .formatted(id("b1"))));
  }

  @Test
  void brokersIncludeFencedAndUnreachableOnes() throws Exception {
    reports(1, List.of(), List.of());
    reports(2, List.of(), List.of());
    JsonNode brokers = get("admin", "brokers").path("brokers");
    assertThat(brokers.get(0)).isEqualTo(json("""
        {'broker_id':1,'state':'ACTIVE','host':'broker-1','port':8081,'rack':null,'epoch':1,'leaders':4,'replicas':6,
        'diverged_replicas':[],
        'reachable':true,'log_bytes':10,'disk_total_bytes':100,'disk_usable_bytes':60,'heap_used_bytes':7,
        'heap_max_bytes':9,'kept_logs':0,'version':null,'kafka_listeners':{},'degraded_reason':null,
        'full_log_dirs':[]}"""));
    assertThat(brokers.findValuesAsString("state")).containsExactly("ACTIVE", "ACTIVE", "ACTIVE", "FENCED");
    assertThat(brokers.findValuesAsString("reachable")).containsExactly("true", "true", "false", "false");
    assertThat(brokers.findValuesAsString("disk_usable_bytes")).containsExactly("60", "", "", "");
  }

  @Test
  void theQuorumIsDescribedWithoutALeader() throws Exception {
    nodes.status.put(1, completedFuture(Statuses.of(1, "PRE_CANDIDATE", 3, -1)));
    nodes.status.put(2, completedFuture(Statuses.of(2, "CANDIDATE", 4, -1)));
    JsonNode quorum = get("admin", "quorum");
    assertThat(quorum.path("leader_id").isNull()).isTrue();
    assertThat(quorum.path("term").asLong()).isEqualTo(4);
    assertThat(quorum.findValuesAsString("role")).containsExactly("PRE_CANDIDATE", "CANDIDATE", "");

    nodes.status.put(2, completedFuture(Statuses.of(2, "LEADER", 40, 2)));
    assertThat(get("admin", "quorum").path("history").findValuesAsString("term")).endsWith("40");
  }

  private static MetadataPage.Entry entry(long index, MetadataRecord... records) {
    return new MetadataPage.Entry(index, 2, MetadataJson.encode(List.of(records)));
  }

  @Test
  void theMetadataLogIsPagedAndFiltered() throws Exception {
    change(ClosedServer.allow("alice", AclOperation.DESCRIBE, ResourceType.CLUSTER, Acl.CLUSTER_NAME));
    nodes.logs.put(1, completedFuture(new MetadataPage("c1", 2, 7, 5, false,
        List.of(entry(5, new MetadataRecord.UserRecord(new User("zoe", ClosedServer.VERIFIER, true))),
            entry(6, new MetadataRecord.TopicRecord(id("b1"), "b1")), entry(7)),
        null)));
    assertThat(get("alice", "metadata?max=2")).isEqualTo(json("""
        {'entries':[{'index':5,'term':2,'records':[{'type':'User','name':'zoe','enabled':true}]},
        {'index':6,'term':2,'records':[]}],'next':7,'log_start_index':5,'commit_index':7}"""));
    assertThat(get("admin", "metadata?from=6").findValuesAsString("topic")).containsExactly("b1");
    assertThat(get("admin", "metadata?from=8").path("next").asLong()).isEqualTo(8);
    HttpResponse<String> trimmed = server.get("admin", "/ottla/v1/metadata?from=4");
    assertThat(trimmed.statusCode()).isEqualTo(410);
    assertThat(trimmed.body()).contains("41001", "\"log_start_index\":5");
  }

  private static OpenTail events(String user, String query) throws Exception {
    OpenTail stream = new OpenTail(client, server.as(user, EVENTS + query), TailType.SSE);
    assertThat(stream.header("Content-Type")).startsWith(TailType.SSE);
    assertThat(stream.event()).startsWith("retry: 1000\nid: ");
    return stream;
  }

  /** Ends a stream, so that it no longer counts against the limits when this method returns. */
  private static void end(OpenTail... streams) throws Exception {
    server.cluster.stopping = true;
    for (OpenTail stream : streams) {
      assertThat(stream.rest()).doesNotContain("event: failure");
    }
    server.cluster.stopping = false;
  }

  @Test
  void eventsAreFilteredByTheCurrentAcls() throws Exception {
    OpenTail alice = events("alice", "");
    OpenTail admin = events("admin", "");
    change(MetadataRecord.BrokerChange.shuttingDown(2, 1), retention("a-1", 1), retention("b1", 1));
    long index = server.cluster.image().index();
    assertThat(alice.event()).isEqualTo("event: topic\nid: " + index + "\ndata: {\"name\":\"a-1\",\"deleted\":false}");
    assertThat(admin.until("event: broker"))
        .isEqualTo("event: broker\ndata: {\"broker_id\":2,\"state\":\"SHUTTING_DOWN\"}");
    assertThat(admin.until("id: " + index)).contains("b1");

    change(ClosedServer.deny("alice", AclOperation.DESCRIBE, ResourceType.TOPIC, "a-1"));
    for (String topic : List.of("a-1", "a-2")) {
      change(new MetadataRecord.PartitionChange(id(topic), 0, null, null, null, null, null, null, -1, null, null));
    }
    assertThat(alice.event())
        .isEqualTo("event: partition\nid: " + (index + 3) + "\ndata: {\"topic\":\"a-2\",\"partition\":0,"
            + "\"leader\":null,\"leader_epoch\":1,\"isr\":[1,2],\"replicas\":[1,2,3]}");
    end(alice, admin);
  }

  @Test
  void aStreamResumesAfterItsLastIdOrIsReset() throws Exception {
    long index = server.cluster.image().index();
    change(retention("a-2", 1));
    OpenTail resumed = events("alice", "?last_event_id=" + index);
    assertThat(resumed.event()).contains("a-2");
    OpenTail ahead = events("alice", "?keepalive=1000&last_event_id=" + (index + 2));
    assertThat(ahead.event()).isEqualTo("event: reset\nid: " + (index + 1) + "\ndata: {}");
    assertThat(ahead.event()).isEqualTo(":");
    end(resumed, ahead);
  }

  @Test
  void anElectionIsAnEventForUsersWhoMayDescribeTheCluster() throws Exception {
    OpenTail alice = events("alice", "");
    OpenTail admin = events("admin", "?keepalive=1000");
    // The stream reports differences from the first state that it has seen, so each keep-alive starts an election.
    String event = "";
    for (long term = 1; !event.startsWith("event: quorum"); term++) {
      nodes.status.put(1, completedFuture(Statuses.of(1, "LEADER", term, 1)));
      event = admin.event();
    }
    assertThat(event).matches("event: quorum\ndata: \\{\"term\":\\d+,\"leader_id\":1,\"unreachable\":\\[2,3]}");
    change(retention("a-1", 1));
    assertThat(alice.event()).startsWith("event: topic");
    end(alice, admin);
  }

  @Test
  void revokedCredentialsEndAStream() throws Exception {
    OpenTail stream = events("alice", "");
    change(new MetadataRecord.UserRecord(new User("alice", ClosedServer.VERIFIER, false)));
    assertThat(stream.event()).startsWith("event: failure").contains("40101");
    assertThat(stream.rest()).isEmpty();
  }

  @Test
  void streamsShareTheLimitsOfTailsUntilTheirClientsDisconnect() throws Exception {
    OpenTail first = events("bob", "");
    OpenTail second = events("bob", "");
    assertThat(server.get("bob", EVENTS).statusCode()).isEqualTo(429);
    assertThat(new OpenTail(client, server.as("bob", "/topics/b1/records"), TailType.SSE).rest())
        .anyMatch(line -> line.contains("42901"));
    first.close();
    await().atMost(Duration.ofSeconds(60))
        .until(() -> server.send("bob", "HEAD", EVENTS, "text/plain", "").statusCode() == 200);
    end(second);
    server.cluster.stopping = true;
    assertThat(server.get("bob", EVENTS).statusCode()).isEqualTo(503);
  }

  @Test
  void theHistoryHasOnlyVisibleChangesAndTheNewestFirst() throws Exception {
    change(retention("a-2", 5_000));
    change(retention("b1", 5_000));
    for (String topic : List.of("a-1", "b1")) {
      change(new MetadataRecord.PartitionChange(id(topic), 0, null, null, null, null, null, null, -1, null, null));
    }

    JsonNode all = get("admin", "history").path("changes");
    assertThat(all.at("/0/partitions").asInt()).isEqualTo(2);
    assertThat(all.findValuesAsString("name")).startsWith("b1", "a-2");
    JsonNode own = get("alice", "history").path("changes");
    assertThat(own.at("/0/partitions").asInt()).isEqualTo(1);
    assertThat(own.at("/1/topic/name").asString()).isEqualTo("a-2");
    assertThat(own.toString()).doesNotContain("b1", "broker_id");
  }
}
