package io.ottla.broker.http.outbound;

import static io.ottla.broker.golden.SampleValues.CLUSTER;
import static io.ottla.broker.golden.SampleValues.TIME_MS;
import static io.ottla.broker.golden.SampleValues.TOPIC_ID;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.golden.GoldenFile;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.HttpAppliedCalls;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.wire.replica.AppliedResponse;
import io.ottla.common.wire.replica.ReplicaStatusResponse;
import io.ottla.common.wire.replica.StorageMessages;
import io.ottla.common.wire.replica.TrafficReport;
import io.ottla.common.wire.replica.UsageMessages;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;
import io.ottla.common.wire.replica.UsageMessages.UsageResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The golden samples of the queries that brokers serve over plain HTTP, such as those of the console. */
final class QuerySamples {
  private QuerySamples() {
  }

  static void check(GoldenFile golden) {
    UsageRequest usage = new UsageRequest(CLUSTER, 101, UsageMessages.Detail.REPLICAS, Set.of(TOPIC_ID));
    golden.checkJson("usage request", usage);
    golden.checkJson("usage response", new UsageResponse(1, 2, 3, 4, 5,
        List.of(new UsageMessages.LeaderUsage(TOPIC_ID, 6, 7, 8)),
        List.of(new UsageMessages.ReplicaUsage(TOPIC_ID, 3, true, 10, 42, 44, 4_096, null))));
    golden.checkJson("usage request with moves",
        new UsageRequest(CLUSTER, 101, UsageMessages.Detail.NONE, null, new UsageMessages.Moves(103)));
    golden.checkJson("usage response with moves", new UsageResponse(1, 2, 3, 4, 5, List.of(), List.of(), List.of(
        new UsageMessages.MoveUsage(TOPIC_ID, 3, 4_096, List.of(new UsageMessages.CopyUsage(104, 6, 7, true, 8))))));
    golden.checkJson("usage response with kept logs",
        new UsageResponse(1, 2, 3, 4, 5, List.of(), List.of(), null, 6, null, null));
    golden.checkJson("usage response with diverged replicas",
        new UsageResponse(1, 2, 3, 4, 5, List.of(), List.of(), null, 0, null, List.of("orders:3")));
    golden.checkJson("usage response with a version", new UsageResponse(1, 2, 3, 4, 5, List.of(),
        List.of(new UsageMessages.ReplicaUsage(TOPIC_ID, 3, true, 10, 42, 44, 4_096, 40L)), null, 0, "1.2.3", null));
    List<TrafficReport.@Nullable Step> steps = new ArrayList<>();
    steps.add(null);
    steps.add(new TrafficReport.Step(1, 2, 3, Map.of(4, 5L)));
    golden.checkJson("traffic response", new TrafficReport(steps, new TrafficReport.Step(6, 7, 8, Map.of(9, 10L))));
    golden.checkJson("storage status request", new StorageMessages.StatusRequest("c", 101, TOPIC_ID));
    for (StorageMessages.BucketState state : StorageMessages.BucketState.values()) {
      golden.checkJson("storage status response " + state, new StorageMessages.StatusResponse(state, List.of("e"), 1,
          List.of(new StorageMessages.LeaderStatus(TOPIC_ID, 2, 3, 4, 5, 6, "f"))));
    }
    golden.checkJson("storage status response with positions",
        new StorageMessages.StatusResponse(StorageMessages.BucketState.OK, List.of(), 1, List.of(),
            new StorageMessages.PositionsStatus(2, 3, new TopicIdPartition(TOPIC_ID, 4))));
    golden.checkJson("storage sync request", new StorageMessages.SyncRequest("c", 101, 17, true, 9));
    golden.checkJson("storage sync response", new StorageMessages.SyncResponse(List.of("e")));
    golden.checkJson("applied response", new AppliedResponse(17));
    golden.checkJson("status response", new ReplicaStatusResponse(101, 11, 17, true,
        List.of(
            new ReplicaStatusResponse.Replica(TOPIC_ID, "orders", 3, "leader", 8, 10, 42, 43, 44, "digest", null))));
    golden.checkJson("status of a tiered replica",
        new ReplicaStatusResponse.Replica(TOPIC_ID, "orders", 3, "leader", 8, 10, 42, 43, 44, "digest", 40L));

    try (InternalServer server = InternalServer.start("127.0.0.1", 0);
        HttpNodeQueries nodes = new HttpNodeQueries(NodeFaults.OFF, NodeCredentials.NONE);
        HttpAppliedCalls applied = new HttpAppliedCalls(NodeFaults.OFF, NodeCredentials.NONE)) {
      Endpoint at = new Endpoint(Endpoint.INTERNAL, "127.0.0.1", server.port());
      BrokerRegistration broker =
          new BrokerRegistration(101, 1, TOPIC_ID, List.of(), List.of(at), null, new TreeMap<>(), false, false, 1);
      golden.encoded("applied url",
          url(server, "GET", AppliedResponse.PATH, () -> applied.haveApplied(at, 17, 30_000)));
      golden.encoded("usage url", url(server, "POST", UsageMessages.PATH, () -> nodes.usage(broker, usage)));
      golden.encoded("storage status url", url(server, "POST", StorageMessages.STATUS_PATH,
          () -> nodes.storageStatus(broker, new StorageMessages.StatusRequest("c", 101, null))));
      golden.encoded("storage sync url", url(server, "POST", StorageMessages.SYNC_PATH,
          () -> nodes.storageSync(broker, new StorageMessages.SyncRequest("c", 101, 17, true, 9))));
      golden.encoded("traffic url",
          url(server, "GET", TrafficReport.PATH, () -> nodes.traffic(broker, TIME_MS, TOPIC_ID)));
    }
  }

  /** Returns the path and query that a client requests. It retries, because the clients have short timeouts. */
  private static byte[] url(InternalServer server, String method, String path, Supplier<CompletableFuture<?>> send) {
    CompletableFuture<String> url = new CompletableFuture<>();
    server.route(method, path,
        (in, _) -> url.complete(in.getQueryString() == null ? path : path + "?" + in.getQueryString()));
    await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(60))
        .until(() -> send.get().handle((_, _) -> url.isDone()).join());
    return url.join().getBytes(UTF_8);
  }
}
