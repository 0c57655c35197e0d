package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.coordinator.CoordinatorEndpoint;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.outbound.ControllerResilience;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.metrics.CleanerMetrics;
import io.ottla.broker.metrics.HeapMetrics;
import io.ottla.broker.metrics.MemoryMetrics;
import io.ottla.broker.metrics.PartitionMetrics;
import io.ottla.broker.metrics.ThrottleMetrics;
import io.ottla.broker.metrics.TrafficRecorder;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.BucketCheck;
import io.ottla.common.boot.ClusterSettingsListener;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.FaultEndpoints;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PemBundles;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.random.RandomSource;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import java.util.Objects;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Spring configuration of a broker process: the {@link BrokerNode}, the gateways on top of it, and the client API on
 * top of the gateways. Requires a {@link NodeConfig} bean.
 */
@Configuration(proxyBeanMethods = false)
@Import({RemoteCopyWiring.class, RemoteStatusWiring.class,
    ClientApiWiring.class, MonitorWiring.class, BrokerHealthWiring.class, ResilienceWiring.class,
    KafkaWiring.class, AdminWiring.class, RecordWiring.class, GroupWiring.class, QueueWiring.class,
    TransactionWiring.class, RemoteStorageWiring.class, RemoteStoreWiring.class,
    RemoteUploadWiring.class, RemoteCheckpointWiring.class, RemoteReadWiring.class, MirrorWiring.class})
public class BrokerWiring {
  @Bean
  MonotonicClock monotonicClock() {
    return MonotonicClock.system();
  }

  @Bean
  RandomSource randomSource() {
    return new SecureRandomSource();
  }

  @Bean
  InternalServer internalServer(NodeConfig config, SslBundles bundles, Environment environment,
      MeterRegistry registry) {
    Listener internal = config.listener(Listener.INTERNAL);
    InternalServer server = InternalServer.start(internal.host(), internal.port(),
        NodeCredentials.of(config, new PemBundles(bundles, environment)));
    server.bindTo(registry);
    return server;
  }

  @Bean
  NodeFaults nodeFaults(NodeConfig config, InternalServer server) {
    return FaultEndpoints.install(config.faults(), server);
  }

  @Bean
  HeapLedger heapLedger(NodeConfig config) {
    HeapPlan plan = new HeapPlan(Runtime.getRuntime().maxMemory(), config.remoteStorage().isEnabled());
    LoggerFactory.getLogger(HeapPlan.class).info("event=heap_plan {}", plan.describe());
    return new HeapLedger(plan);
  }

  @Bean
  HeapMetrics heapMetrics(HeapLedger heap) {
    return new HeapMetrics(heap);
  }

  @Bean
  BrokerNode brokerNode(NodeConfig config, InternalServer server, MonotonicClock clock, RandomSource random,
      FatalExit fatalExit, NodeFaults faults, HeapLedger heap, MemoryBudget memory, StreamLoop peers,
      PartitionMetrics metrics, ControllerResilience resilience) {
    return new BrokerNode(
        new NodeResources(config, server, clock, faults::wallMs, random, faults, heap, memory, peers, metrics),
        fatalExit, resilience);
  }

  @Bean
  HealthSource healthSource(BrokerNode node) {
    return node.health();
  }

  @Bean
  PartitionMetrics partitionMetrics(MeterRegistry registry, NodeConfig config, TrafficRecorder traffic) {
    return new PartitionMetrics(registry, config.logDirs(), config.console() ? traffic : PartitionObserver.NONE);
  }

  @Bean
  MemoryMetrics memoryMetrics(MeterRegistry registry, MemoryBudget memory) {
    return new MemoryMetrics(registry, memory);
  }

  @Bean
  FatalExit fatalExit() {
    return new FatalExit();
  }

  @Bean
  BrokerView brokerView(BrokerNode node) {
    return node.view();
  }

  @Bean
  StreamLoop peerStreams(NodeFaults faults, InternalServer server) {
    return new StreamLoop(faults, server.credentials());
  }

  @Bean
  ThrottleMetrics throttleMetrics(MeterRegistry registry, BrokerNode node) {
    return new ThrottleMetrics(registry, node::throttleStats);
  }

  @Bean
  CleanerMetrics cleanerMetrics(MeterRegistry registry, BrokerNode node) {
    return new CleanerMetrics(registry, node::cleanerStats);
  }

  @Bean
  BrokerLifecycle brokerLifecycle(BrokerNode node, FilterRegistrationBean<ApiFilter> clients,
      ClusterRecordGateway records, TransactionVerifier transactions,
      CoordinatorEndpoint<ForwardReadRequest, ?> embedded, RetentionHolds holds,
      ObjectProvider<RemoteRecords> remote, ObjectProvider<BucketCheck> bucket) {
    return new BrokerLifecycle(node,
        new BrokerNode.Ports(transactions, embedded, holds, remote.getIfAvailable(() -> RemoteRecords.NONE),
            bucket.getIfAvailable()),
        Objects.requireNonNull(clients.getFilter()), records);
  }

  /**
   * Starts the broker after the web servers and stops it before them, so that clients still receive responses during
   * the controlled shutdown. The logs are closed when no more work is in progress.
   */
  static final class BrokerLifecycle implements SmartLifecycle {
    private final BrokerNode node;
    private final BrokerNode.Ports ports;
    private final ApiFilter clients;
    private final ClusterRecordGateway records;
    private volatile boolean running;

    BrokerLifecycle(BrokerNode node, BrokerNode.Ports ports, ApiFilter clients, ClusterRecordGateway records) {
      this.records = records;
      this.node = node;
      this.ports = ports;
      this.clients = clients;
    }

    @Override
    public void start() {
      running = true;
      node.start(ports);
    }

    @Override
    public void stop() {
      running = false;
      clients.stopping();
      records.endPolls();
      node.close();
    }

    @Override
    public boolean isRunning() {
      return running;
    }
  }

  @Bean
  InitializingBean clusterSettings(BrokerNode node, ObjectProvider<ClusterSettingsListener> settings) {
    return () -> settings.ifAvailable(listener -> node.addMetadataListener(delta -> listener.accept(delta.image())));
  }
}
