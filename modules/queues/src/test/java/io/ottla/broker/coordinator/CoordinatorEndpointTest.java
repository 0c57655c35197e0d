package io.ottla.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.QueueCallCodec;
import io.ottla.broker.queue.QueueCalls;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.security.ForwardedAuthorizer;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.security.Caller;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.stream.StreamServer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends queue requests from a {@link CoordinatorClient} to an endpoint over a loopback connection. */
@Timeout(60)
class CoordinatorEndpointTest {
  private static final long TIMEOUT_MS = 60_000;
  private static final QueueCall.Target QUEUE = new QueueCall.Target("jobs", new UUID(1, 1), 1);
  private static final QueueCall.Receive RECEIVE = new QueueCall.Receive(QUEUE, 1, 1, 1, 0, 1_000, 2, List.of());
  private static final List<Caller> ALICE = List.of(Caller.user("alice", "10.0.0.1"));

  private final InternalServer server = InternalServer.start("127.0.0.1", 0);
  private final StreamLoop streams = new StreamLoop(NodeFaults.OFF, NodeCredentials.NONE);
  private final MemoryBudget budget = MemoryBudget.unlimited();
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();
  private final CompletableFuture<Object> result = new CompletableFuture<>();

  CoordinatorEndpointTest() {
    ScriptedCluster cluster = new ScriptedCluster();
    AclEnforcer acls = new AclEnforcer(NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "listeners",
        "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2", "authentication.mechanisms", "basic", "super.users",
        "User:admin", "authorizer", "acl")).security(), _ -> {});
    StreamServer routes = new StreamServer(budget, streams);
    QueueCallCodec.routes(new QueueCalls() {
      @Override
      @SuppressWarnings("unchecked") // each test supplies the type that its request declares
      public <A> CompletableFuture<A> call(QueueCall<A> call, long timeoutMs, HeldMemory memory) {
        started.complete(true);
        return (CompletableFuture<A>) result.copy();
      }
    }, new CoordinatorEndpoint.Context(cluster.view, new ForwardedAuthorizer(acls, cluster.view), budget))
        .accept(routes);
    routes.addTo(server);
  }

  @AfterEach
  void close() {
    streams.close();
    server.close();
  }

  private <A> CompletableFuture<A> send(String clusterId, @Nullable List<Caller> clients, QueueCall<A> call) {
    return QueueCallCodec.remote(new CoordinatorClient(streams.to(new Endpoint("INTERNAL", "127.0.0.1", server.port())),
        clusterId, clients, MemoryBudget.unlimited())).call(call, TIMEOUT_MS, HeldMemory.unlimited());
  }

  private static String outcome(CompletableFuture<?> response) {
    assertThat(Futures.await(response, TIMEOUT_MS)).isTrue();
    return ScriptedCluster.outcome(() -> Futures.result(response));
  }

  @Test
  void aWaitingRequestHoldsMemoryUntilItsResultIsSent() {
    CompletableFuture<QueueCall.Received> response = send(MetadataLog.CLUSTER, null, RECEIVE);
    started.join();
    assertThat(budget.used(MemoryUse.READ)).isGreaterThan(8 * 1024);
    result.complete(QueueCall.Received.NONE);
    assertThat(response.join()).isEqualTo(QueueCall.Received.NONE);
    assertThat(budget.used(MemoryUse.READ)).isZero();
  }

  @Test
  void aLateRejectionKeepsItsCodeAndReleasesTheMemory() {
    CompletableFuture<QueueCall.Received> response = send(MetadataLog.CLUSTER, null, RECEIVE);
    started.join();
    result.completeExceptionally(ErrorCode.QUEUE_NOT_FOUND.exception("deleted"));
    assertThat(outcome(response)).isEqualTo("QUEUE_NOT_FOUND");
    assertThat(budget.used(MemoryUse.READ)).isZero();
  }

  @Test
  void aRequestFromAnotherClusterOrWithoutPermissionIsNotExecuted() {
    assertThat(outcome(send("other", null, RECEIVE))).isEqualTo("INVALID_CLUSTER_ID");
    assertThat(outcome(send(MetadataLog.CLUSTER, ALICE, RECEIVE))).isEqualTo("NOT_AUTHORIZED");
    assertThat(started).isNotDone();

    result.complete(true);
    assertThat(send(MetadataLog.CLUSTER, ALICE, new QueueCall.Cancel(QUEUE, List.of(1L))).join()).isTrue();
  }
}
