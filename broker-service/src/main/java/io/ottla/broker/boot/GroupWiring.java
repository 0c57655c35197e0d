package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorEndpoint;
import io.ottla.broker.coordinator.HostedStateTopic;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.group.ClusterGroupGateway;
import io.ottla.broker.group.GroupCallCodec;
import io.ottla.broker.group.GroupCoordinators;
import io.ottla.broker.group.GroupGatewayFactory;
import io.ottla.broker.group.GroupMemoryMetrics;
import io.ottla.broker.group.GroupMetrics;
import io.ottla.broker.group.MemberOwner;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.metrics.RefreshLoop;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.function.SingletonSupplier;

/** Spring configuration of the group coordinators, and of the routing of requests to them. */
@Configuration(proxyBeanMethods = false)
public class GroupWiring {
  @Bean
  GroupMemory groupMemory(HeapLedger heap) {
    return new GroupMemory(heap.account(HeapShare.GROUP_OFFSETS), heap.account(HeapShare.GROUP_CONSUMERS));
  }

  /** @param verifier is resolved lazily, because the transaction coordinators send their markers to the groups */
  @Bean
  GroupCoordinators groupCoordinators(BrokerNode node, GroupMemory memory,
      ObjectProvider<TransactionVerifier> verifier) {
    SingletonSupplier<TransactionVerifier> transactions = SingletonSupplier.of(verifier::getObject);
    return addCoordinators(node, memory, request -> transactions.obtain().join(request));
  }

  /** Creates the group coordinators and adds them to the node. */
  public static GroupCoordinators addCoordinators(BrokerNode node, GroupMemory memory, TransactionVerifier verifier) {
    HostedStateTopic topic = node.stateTopic(InternalTopic.OFFSETS);
    GroupCoordinators coordinators = new GroupCoordinators(topic, Scheduler.THREADS, node::now,
        MemberOwner.readAuthorizer(node.aclEnforcer()), memory, verifier);
    node.addCoordinators(topic, coordinators.runtime(), coordinators);
    return coordinators;
  }

  /** Group requests have no route of their own, so the endpoint is one of the {@link BrokerNode.Ports}. */
  @Bean
  CoordinatorEndpoint<ForwardReadRequest, ?> groupEndpoint(BrokerNode node, GroupCoordinators coordinators) {
    return GroupCallCodec.endpoint(coordinators, node.endpointContext());
  }

  @Bean
  public GroupGatewayFactory groupGateways(BrokerNode node, GroupCoordinators local, StreamLoop peers,
      AdminGatewayFactory admin,
      MemoryBudget memory, MonotonicClock clock) {
    BrokerView view = node.view();
    return (callers, connected) -> new ClusterGroupGateway(view, local,
        at -> GroupCallCodec.remote(
            new CoordinatorClient(peers.to(at), view.clusterId(), node.aclEnforcer().toForward(callers), memory)),
        admin.admin(callers), clock, connected);
  }

  @Bean(initMethod = "start")
  RefreshLoop groupMetrics(MeterRegistry registry, BrokerView view, GroupCoordinators coordinators,
      ClusterRecordGateway records) {
    return new RefreshLoop("group",
        new GroupMetrics(registry, view, coordinators.forMonitoring(), coordinators::rebalances, records)::refresh);
  }

  @Bean
  GroupMemoryMetrics groupMemoryMetrics(MeterRegistry registry, GroupMemory memory, GroupCoordinators coordinators) {
    GroupMemoryMetrics metrics = new GroupMemoryMetrics(memory, coordinators::unloadedPartitions);
    metrics.bindTo(registry);
    return metrics;
  }
}
