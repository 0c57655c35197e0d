package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.coordinator.ProducerIdManager;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.http.outbound.PeerPartitionService;
import io.ottla.broker.metrics.PartitionMetrics;
import io.ottla.broker.partition.LargeBatchMemory;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.RecordGatewayFactory;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.schema.SchemaMetrics;
import io.ottla.broker.schema.SchemaValidator;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of producing and fetching. */
@Configuration(proxyBeanMethods = false)
class RecordWiring {
  @Bean
  ProducerIdManager producerIds(BrokerNode node, BrokerView view, MonotonicClock clock) {
    return new ProducerIdManager(node.controllers(), view, clock);
  }

  @Bean
  SchemaValidator schemaValidator(MeterRegistry registry, BrokerView view, HeapLedger heap) {
    return new SchemaValidator(new SchemaMetrics(registry, topic -> view.image().topic(topic).isPresent()),
        heap.account(HeapShare.SCHEMAS));
  }

  @Bean
  RecordValidator recordValidator(SchemaValidator topicSchemas, RegisteredSchemas registry) {
    return new RecordValidator(topicSchemas, registry);
  }

  @Bean
  ClusterRecordGateway recordGateway(BrokerNode node, BrokerView view, StreamLoop peers,
      MonotonicClock clock,
      NodeConfig config, PartitionMetrics metrics, RecordValidator schemas, ProducerIdManager producerIds,
      MemoryBudget memory) {
    return new ClusterRecordGateway(view, node::partitions,
        (at, callers) -> new PeerPartitionService(peers.to(at), config.nodeId(), view.clusterId(),
            node.aclEnforcer().toForward(callers)),
        clock,
        GatewayLimits.standard(config.broker().messageMaxBytes())
            .withProducerExpiry(config.broker().producerExpirationMs()),
        producerIds, metrics::queued, peers.eventLoop(), schemas,
        LargeBatchMemory.of(memory, MemoryUse.READ));
  }

  @Bean
  RecordGatewayFactory recordGateways(ClusterRecordGateway records) {
    return records::forCallers;
  }

  @Bean
  DirectGateway directGateway(BrokerNode node, BrokerView view, ProducerIdManager producerIds, MonotonicClock clock,
      StreamLoop peers, RecordValidator schemas) {
    return new DirectGateway(view, node::partition, producerIds, clock, peers.eventLoop(), schemas);
  }
}
