package io.ottla.broker.boot;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.admin.AppliedEverywhere;
import io.ottla.broker.admin.ControllerAdminGateway;
import io.ottla.broker.gateway.GatewayFactory;
import io.ottla.broker.group.ClusterGroupGateway;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.http.outbound.PeerGroupCalls;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.transaction.TransactionGateway;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.random.RandomSource;
import io.ottla.common.security.Caller;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Connects the gateways to a running broker, its peers and the controllers. */
public record NodeGateways(BrokerNode node, StreamLoop peers, ClusterRecordGateway records, DirectGateway direct,
    AppliedEverywhere applied,
    MemoryBudget memory, MonotonicClock clock, RandomSource random,
    Supplier<TransactionGateway> transactionGateway) implements GatewayFactory {
  @Override
  public RecordGateway records(List<Caller> callers) {
    return records.forCallers(callers);
  }

  @Override
  public GroupGateway groups(List<Caller> callers, BooleanSupplier connected) {
    return new ClusterGroupGateway(node.view(), node::groups,
        at -> new PeerGroupCalls(peers.to(at), node.view().clusterId(), node.aclEnforcer().toForward(callers), memory),
        admin(callers), clock, connected);
  }

  @Override
  public AdminGateway admin(List<Caller> callers) {
    return new ControllerAdminGateway(node.controllers(), node.view(), applied, random,
        node.aclEnforcer().toForward(callers));
  }

  @Override
  public TransactionGateway transactions() {
    return transactionGateway.get();
  }
}
