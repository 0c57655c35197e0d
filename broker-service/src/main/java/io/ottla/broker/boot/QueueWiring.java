package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.HostedStateTopic;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.metrics.HoldMetrics;
import io.ottla.broker.metrics.RefreshLoop;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.queue.Ed25519;
import io.ottla.broker.queue.QueueCallCodec;
import io.ottla.broker.queue.QueueCoordinators;
import io.ottla.broker.queue.QueueFacade;
import io.ottla.broker.queue.QueueHolds;
import io.ottla.broker.queue.QueueMetrics;
import io.ottla.broker.queue.QueueOwners;
import io.ottla.broker.queue.QueueServices;
import io.ottla.broker.queue.core.QueueMemory;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.webhook.Destinations;
import io.ottla.broker.queue.webhook.WebhookClient;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.remote.upload.RemoteUploads;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.random.RandomSource;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the queue coordinators, and of the routing of requests to them. */
@Configuration(proxyBeanMethods = false)
class QueueWiring {
  @Bean
  WebhookClient webhookClient(Destinations destinations, BrokerView view, MeterRegistry meters) {
    return new WebhookClient(destinations, view::scheduleTimeMs, QueueMetrics.attemptCounter(meters));
  }

  @Bean
  QueueCoordinators queueCoordinators(BrokerNode node, BrokerView view, ClusterRecordGateway records,
      AdminGatewayFactory gateways, WebhookClient webhooks, MemoryBudget budget, RandomSource random,
      QueueOwners owners, Decodings decodings) {
    HeapAccount account = node.heap().account(HeapShare.QUEUES);
    QueueMemory memory = owners.areEnforced() ? new QueueMemory(account) : QueueMemory.ignoringOwners(account);
    HostedStateTopic topic = node.stateTopic(InternalTopic.QUEUES);
    QueueCoordinators coordinators = new QueueCoordinators(new QueueServices(view, records, gateways.admin(List.of()),
        webhooks, new QueueRules(), memory, budget, node::now, random,
        Scheduler.THREADS, new LongAdder(), new AtomicInteger(), owners, new Ed25519(), decodings), topic,
        Scheduler.THREADS, () -> node.now().monotonicMs());
    node.addCoordinators(topic, coordinators.runtime(), _ -> {});
    node.addRoutes(QueueCallCodec.routes(coordinators, node.endpointContext()));
    return coordinators;
  }

  @Bean
  QueueFacade queueFacade(BrokerNode node, BrokerView view, QueueCoordinators local, StreamLoop peers,
      ClusterRecordGateway records, MemoryBudget budget, MonotonicClock clock, RandomSource random, AdminFacade admin,
      Access access) {
    return new QueueFacade(
        callers -> new CoordinatorRouter<>(InternalTopic.QUEUES, view, local,
            at -> QueueCallCodec.remote(
                new CoordinatorClient(peers.to(at), view.clusterId(), node.aclEnforcer().toForward(callers), budget)),
            clock),
        view, records::pollsEnded, clock, random, admin, access);
  }

  @Bean
  RetentionHolds queueHolds(BrokerView view, QueueCoordinators local, StreamLoop peers, MemoryBudget budget,
      MonotonicClock clock) {
    return new QueueHolds(view, new CoordinatorRouter<>(InternalTopic.QUEUES, view, local,
        at -> QueueCallCodec.remote(new CoordinatorClient(peers.to(at), view.clusterId(), null, budget)), clock));
  }

  @Bean(initMethod = "start")
  RefreshLoop holdMetrics(MeterRegistry meters, BrokerNode node, ObjectProvider<RemoteUploads> uploads) {
    RemoteUploads tiered = uploads.getIfAvailable();
    return new RefreshLoop("hold", new HoldMetrics(meters, () -> {
      Map<String, Long> held = new HashMap<>(node.heldReplicas());
      held.putAll(tiered == null ? Map.of() : tiered.heldPartitions());
      return held;
    })::refresh);
  }

  @Bean(initMethod = "start")
  RefreshLoop queueMetrics(MeterRegistry meters, QueueCoordinators coordinators) {
    return new RefreshLoop("queue", new QueueMetrics(meters, coordinators)::refresh);
  }
}
