package io.ottla.broker.boot;

import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.group.ClusterGroupGateway;
import io.ottla.broker.group.GroupCallCodec;
import io.ottla.broker.group.GroupGatewayFactory;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the group coordinators, and of the routing of requests to them. */
@Configuration(proxyBeanMethods = false)
public class GroupWiring {
  @Bean
  public GroupGatewayFactory groupGateways(BrokerNode node, StreamLoop peers, AdminGatewayFactory admin,
      MemoryBudget memory, MonotonicClock clock) {
    BrokerView view = node.view();
    return (callers, connected) -> new ClusterGroupGateway(view, node::groups,
        at -> GroupCallCodec.remote(
            new CoordinatorClient(peers.to(at), view.clusterId(), node.aclEnforcer().toForward(callers), memory)),
        admin.admin(callers), clock, connected);
  }
}
