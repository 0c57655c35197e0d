package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AdoptClusterRequest;
import io.ottla.common.wire.admin.CompleteRestoreRequest;
import io.ottla.common.wire.replica.StorageMessages.BucketState;
import io.ottla.common.wire.replica.StorageMessages.LeaderStatus;
import io.ottla.common.wire.replica.StorageMessages.PositionsStatus;
import io.ottla.common.wire.replica.StorageMessages.StatusResponse;
import io.ottla.common.wire.replica.StorageMessages.SyncRequest;
import io.ottla.common.wire.replica.StorageMessages.SyncResponse;
import io.ottla.formats.json.JsonDefaults;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** The routes of tiered storage on a broker with ACLs. Brokers 1 and 2 lead the partitions of the topic "cold". */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("always")
class StorageApiTest {
  private static final String STORAGE = "/v3/clusters/c1/storage";
  private static final UUID COLD = new UUID(58, 1);

  private final List<SyncRequest> syncs = new CopyOnWriteArrayList<>();
  private ClosedServer server;

  @BeforeAll
  void start() throws Exception {
    server = new ClosedServer(Map.of());
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @BeforeEach
  void reset() {
    server.reset();
    syncs.clear();
    server.cluster
        .change(List.of(ClosedServer.allow("bob", AclOperation.DESCRIBE, ResourceType.CLUSTER, Acl.CLUSTER_NAME),
            new MetadataRecord.TopicRecord(COLD, "cold"), partition(0, 1), partition(1, 2),
            new RemoteRecord.Topic(COLD, RemoteTopic.Kind.TIERED, 1, 1, List.of(new RemoteOrigin("lost", COLD))),
            new RemoteRecord.Log(COLD, 0, new RemoteLog(1, "m", 3, 40, 0, 7_000)),
            new MetadataRecord.RegisterBroker(9, COLD, List.of(), List.of(), null,
                BucketIdentity.announce(MetadataLevel.FEATURES, "s3://bucket"))));
    server.cluster.nodes.storageStatus = request -> switch (request.brokerId()) {
      case 1 -> new StatusResponse(BucketState.DENIED, List.of("Wrong keys."), 900,
          List.of(new LeaderStatus(COLD, 0, 30, 50, 600, 8_000, "No upload.")));
      case 2 -> new StatusResponse(BucketState.OK, List.of(), 40, List.of(new LeaderStatus(COLD, 1, 0, 5, 60, 10, null),
          new LeaderStatus(COLD, 0, 0, 0, 1, 0, "A former leader.")));
      default -> throw new IllegalStateException("down");
    };
    onSync(_ -> List.of());
  }

  private void onSync(Function<SyncRequest, List<String>> failures) {
    server.cluster.nodes.storageSync = request -> {
      syncs.add(request);
      return new SyncResponse(failures.apply(request));
    };
  }

  private static MetadataRecord partition(int number, int leader) {
    return new MetadataRecord.PartitionRecord(COLD, number, PartitionState.created(List.of(leader, 3),
        List.of(leader, 3), Collections.nCopies(2, PartitionState.UNASSIGNED_DIRECTORY), 0));
  }

  private void elect(int leader) {
    server.cluster.change(
        List.of(new MetadataRecord.PartitionChange(COLD, 0, null, null, null, null, null, null, leader, null, null)));
  }

  private List<String> steps() {
    return syncs.stream().map(one -> one.checkpoint() ? "checkpoint" : "upload " + one.brokerId()).toList();
  }

  private JsonNode post(String user, String path, int status) throws Exception {
    return json(server.send(user, "POST", STORAGE + path, "application/json", ""), status);
  }

  private static JsonNode json(HttpResponse<String> response, int status) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return JsonDefaults.mapper().build().readTree(response.body());
  }

  @Test
  void theStatusJoinsTheMetadataWithTheReportsOfTheCurrentLeaders() throws Exception {
    JsonNode status = json(server.get("admin", STORAGE), 200);
    assertThat(status.findValuesAsString("bucket_state")).startsWith("DENIED", "OK", "UNKNOWN");
    assertThat(status.path("checkpoint_age_ms").asLong()).isEqualTo(40);
    assertThat(status.at("/problems/0").asString()).contains("Brokers [1, 2, 3] have no bucket");
    assertThat(status.at("/sources").toString()).isEqualTo("[{\"cluster_id\":\"lost\",\"is_adopted\":false}]");
    assertThat(status.path("topics").toString()).contains("""
        {"topic_name":"cold","mode":"TIERED","state":"ACTIVE","local_bytes":660,"remote_bytes":7000,\
        "upload_lag_ms":8000,"last_error":"No upload.\"""");
    assertThat(status.path("topics").toString()).contains("\"orders\",\"mode\":\"LOCAL\"");
    assertThat(json(server.get("admin", STORAGE + "?topic=cold"), 200).at("/topics/0/partitions/0").toString())
        .contains("\"remote_start_offset\":3,\"remote_end_offset\":40", "\"local_start_offset\":30");
    json(server.get("admin", STORAGE + "?topic=nope"), 404);
  }

  @Test
  void describeOnTheClusterRevealsNoTopicAndChangesNothing() throws Exception {
    json(server.get("alice", STORAGE), 403);
    assertThat(json(server.get("bob", STORAGE), 200).toString()).doesNotContain("cold", "orders", "No upload.");
    json(server.get("bob", STORAGE + "?topic=cold"), 403);
    post("bob", "/sync", 403);
    post("bob", "/sources/lost/adopt", 403);
    assertThat(syncs).isEmpty();
    assertThat(server.cluster.changes).isEmpty();
  }

  @Test
  void aBrokerThatCannotFenceTheSourceDoesNotAdoptIt() throws Exception {
    assertThat(post("admin", "/sources/lost/adopt?force=true", 400).path("message").asString())
        .contains("has no bucket");
    assertThat(server.cluster.changes).isEmpty();
  }

  @Test
  void onlyTheControllerDecidesOnTheAdoptionOfAClusterThatIsNoSource() throws Exception {
    post("admin", "/sources/other/adopt", 204);
    assertThat(server.cluster.changes).containsExactly(new AdoptClusterRequest("other"));
  }

  @Test
  void onlyAClientWithAlterOnTheClusterRecordsACompletedRestore() throws Exception {
    String path = "/storage/clusters/lost/restored";
    json(server.send("bob", "POST", path, "application/json", ""), 403);
    assertThat(server.cluster.changes).isEmpty();
    json(server.send("admin", "POST", path, "application/json", ""), 204);
    assertThat(server.cluster.changes).containsExactly(new CompleteRestoreRequest("lost"));
  }

  @Test
  void aSyncUploadsOnEveryLeaderBetweenTwoCheckpoints() throws Exception {
    post("admin", "/sync?timeout_ms=0", 400);
    post("admin", "/sync", 204);
    assertThat(steps()).containsExactly("checkpoint", "upload 1", "upload 2", "checkpoint");
  }

  @Test
  void aSyncRepeatsTheUploadsIfALeaderChangesMeanwhile() throws Exception {
    onSync(_ -> {
      if (syncs.size() == 2) {
        elect(3);
      }
      return List.of();
    });
    post("admin", "/sync", 204);
    assertThat(steps()).containsExactly("checkpoint", "upload 1", "upload 2", "upload 2", "upload 3", "checkpoint");
  }

  @Test
  void aSyncFailsWithEveryCause() throws Exception {
    elect(PartitionState.NO_LEADER);
    onSync(request -> {
      if (request.checkpoint()) {
        throw new IllegalStateException("down");
      }
      return List.of("The bucket hangs.");
    });
    assertThat(post("admin", "/sync", 503).path("message").asString()).contains("cold-0 has no leader",
        "Broker 2: The bucket hangs.", "has not confirmed the checkpoint");
  }

  @Test
  void theStatusHasTheLatestReportOfThePositionsAndNamesOnlyAVisiblePartition() throws Exception {
    server.cluster.nodes.storageStatus = request -> new StatusResponse(BucketState.OK, List.of(), 1, List.of(),
        request.brokerId() == 2 ? new PositionsStatus(10, 900, new TopicIdPartition(COLD, 1))
            : new PositionsStatus(500, 500, null));
    JsonNode status = json(server.get("admin", STORAGE), 200);
    assertThat(status.path("positions_age_ms").asLong()).isEqualTo(900);
    assertThat(status.path("positions_held_by").asString()).isEqualTo("cold-1");
    assertThat(json(server.get("bob", STORAGE), 200).path("positions_held_by").isNull()).isTrue();
  }
}
