package io.ottla.cluster;

import io.ottla.broker.boot.BrokerNode;
import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.gateway.AppliedEverywhere;
import io.ottla.broker.gateway.ClusterGroupGateway;
import io.ottla.broker.gateway.ClusterRecordGateway;
import io.ottla.broker.gateway.ControllerAdminGateway;
import io.ottla.broker.gateway.GatewayLimits;
import io.ottla.broker.gateway.GroupGateway;
import io.ottla.broker.gateway.ProducerIdManager;
import io.ottla.broker.http.outbound.PeerGroupCalls;
import io.ottla.broker.http.outbound.PeerPartitionService;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import java.util.concurrent.CompletableFuture;

/** What a broker puts in front of clients, but for the rights that it asks them for itself. */
record BrokerFront(AdminGateway admin, ClusterRecordGateway records, GroupGateway groups) {
  static BrokerFront of(BrokerNode node, StreamLoop peers) {
    BrokerView view = node.view();
    MonotonicClock clock = MonotonicClock.system();
    AdminGateway admin = new ControllerAdminGateway(node.controllers(), view,
        new AppliedEverywhere(view, (at, index, maxWaitMs) -> CompletableFuture.completedFuture(true), clock),
        new SecureRandomSource());
    return new BrokerFront(admin,
        new ClusterRecordGateway(view, node::partitions,
            at -> new PeerPartitionService(peers.to(at), view.brokerId(), view::clusterId, node.rights()::clients),
            clock, GatewayLimits.standard(1 << 20), new ProducerIdManager(node.controllers(), view, clock), _ -> {},
            peers.turns()),
        new ClusterGroupGateway(view, node::groups,
            at -> new PeerGroupCalls(peers.to(at), view::clusterId, node.rights()::clients, MemoryBudget.unlimited()),
            admin, clock,
            () -> true));
  }
}
