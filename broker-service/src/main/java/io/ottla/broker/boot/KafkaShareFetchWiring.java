package io.ottla.broker.boot;

import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.kafka.api.queue.ShareFetchApis;
import io.ottla.broker.queue.QueueCallCodec;
import io.ottla.broker.queue.QueueCoordinators;
import io.ottla.broker.queue.ShareFacade;
import io.ottla.broker.queue.ShareServices;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.random.RandomSource;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka APIs with which share consumers fetch and acknowledge records. */
@Configuration(proxyBeanMethods = false)
class KafkaShareFetchWiring {
  @Bean
  ShareFetchApis kafkaShareFetchApis(BrokerNode node, BrokerView view, QueueCoordinators local, StreamLoop peers,
      DirectGateway direct, ClusterRecordGateway records, MemoryBudget budget, MonotonicClock clock,
      RandomSource random, Access access) {
    ShareServices services = new ShareServices(view,
        callers -> new CoordinatorRouter<>(InternalTopic.QUEUES, view, local,
            at -> QueueCallCodec.remote(
                new CoordinatorClient(peers.to(at), view.clusterId(), node.aclEnforcer().toForward(callers), budget)),
            clock),
        direct::readCovering, records::pollsEnded, clock, random, Scheduler.THREADS);
    return new ShareFetchApis(new ShareFacade(services, node.heap().account(HeapShare.GROUP_CONSUMERS), access));
  }
}
