package io.ottla.cluster;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.admin.AppliedEverywhere;
import io.ottla.broker.boot.AdminWiring;
import io.ottla.broker.boot.BrokerNode;
import io.ottla.broker.boot.GroupWiring;
import io.ottla.broker.coordinator.ProducerIdManager;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.GroupGatewayFactory;
import io.ottla.broker.http.outbound.PeerPartitionService;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.RecordGatewayFactory;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.security.Caller;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The gateways of a broker, without the authorization that the broker performs in front of them. */
record BrokerFront(AdminGatewayFactory adminGateways, RecordGatewayFactory recordGateways,
    GroupGatewayFactory groupGateways, List<Caller> callers) {
  /** Returns gateways whose metadata changes do not wait for the other brokers. */
  static BrokerFront of(InProcessCluster cluster, int broker, StreamLoop peers) {
    return of(cluster, broker, peers, (_, _, _) -> CompletableFuture.completedFuture(true));
  }

  static BrokerFront of(InProcessCluster cluster, int broker, StreamLoop peers, AppliedEverywhere.Peers applied) {
    BrokerNode node = cluster.broker(broker);
    BrokerView view = node.view();
    MonotonicClock clock = MonotonicClock.system();
    ProducerIdManager ids = new ProducerIdManager(node.controllers(), view, clock);
    ClusterRecordGateway records = new ClusterRecordGateway(view, node::partitions,
        (at, callers) -> new PeerPartitionService(peers.to(at), view.brokerId(), view.clusterId(),
            node.aclEnforcer().toForward(callers)),
        clock, GatewayLimits.standard(1 << 20), ids, _ -> {},
        peers.eventLoop());
    AdminGatewayFactory admin = new AdminWiring().adminGateways(node, applied, clock, new SecureRandomSource());
    return new BrokerFront(admin, records::forCallers,
        new GroupWiring().groupGateways(node, cluster.groups(broker), peers, admin, MemoryBudget.unlimited(), clock),
        List.of());
  }

  BrokerFront as(Caller caller) {
    return new BrokerFront(adminGateways, recordGateways, groupGateways, List.of(caller));
  }

  AdminGateway admin() {
    return adminGateways.admin(callers);
  }

  RecordGateway records() {
    return recordGateways.records(callers);
  }

  GroupGateway groups() {
    return groupGateways.groups(callers, () -> true);
  }
}
