package io.ottla.deploy;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.admission.TailLimits;
import io.ottla.broker.boot.TestCertificate;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.StateTopic;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.GroupCalls;
import io.ottla.broker.group.GroupMemoryMetrics;
import io.ottla.broker.group.GroupMetrics;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.kafka.ClientSoftware;
import io.ottla.broker.kafka.KafkaMetrics;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.maintenance.CleanerStats;
import io.ottla.broker.metrics.BrokerMetrics;
import io.ottla.broker.metrics.CleanerMetrics;
import io.ottla.broker.metrics.ErrorCounters;
import io.ottla.broker.metrics.HeapMetrics;
import io.ottla.broker.metrics.HoldMetrics;
import io.ottla.broker.metrics.MemoryMetrics;
import io.ottla.broker.metrics.PartitionMetrics;
import io.ottla.broker.metrics.RecoveryMetrics;
import io.ottla.broker.metrics.ThrottleMetrics;
import io.ottla.broker.mirror.MirrorMetrics;
import io.ottla.broker.queue.Ed25519;
import io.ottla.broker.queue.QueueCoordinators;
import io.ottla.broker.queue.QueueMetrics;
import io.ottla.broker.queue.QueueOwners;
import io.ottla.broker.queue.QueueServices;
import io.ottla.broker.queue.core.QueueMemory;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.tail.TailMetrics;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.RegistryMetrics;
import io.ottla.broker.remote.status.RemoteMetrics;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.ThrottleStats;
import io.ottla.broker.schema.SchemaMetrics;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.Throttle;
import io.ottla.broker.transaction.HangingTransactionResolver;
import io.ottla.broker.transaction.TransactionCoordinators;
import io.ottla.broker.transaction.TransactionMetrics;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.Tls;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.random.RandomSource;
import io.ottla.common.security.SecurityImage;
import io.ottla.controller.metrics.QuorumMetrics;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterSet;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.web.server.Ssl.ClientAuth;

/** The metrics that nodes register themselves, as Prometheus names them. */
final class OwnMetrics {
  private static final int FEW = 8;

  /** The description of a metric, and the values of its labels that are known before there is any traffic. */
  record Metric(Meter.Type type, String description, SortedMap<String, SortedSet<String>> labels) {
    /** Labels with their values, where these are the same on every node. */
    String by() {
      return String.join("; ", labels.entrySet().stream().map(Metric::label).toList());
    }

    private static String label(Map.Entry<String, SortedSet<String>> label) {
      int values = label.getValue().size();
      return "`" + label.getKey() + "`"
          + (values > 1 && values <= FEW ? " " + String.join(", ", label.getValue()) : "");
    }
  }

  private OwnMetrics() {
  }

  /** By name, without what a histogram adds to it. */
  static SortedMap<String, Metric> all() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    QuorumMetrics quorum = new QuorumMetrics(registry);
    quorum.bind(() -> null);
    try (InternalServer server = InternalServer.start("127.0.0.1", 0)) {
      server.bindTo(registry);
    }
    quorum.peers(new VoterSet(List.of(new Voter(new ReplicaKey(1, new UUID(1, 1)), "one", 1))), List.of());
    List<Path> logDirs = List.of(Path.of("/data"));
    new BrokerMetrics(registry, unasked(HealthSource.class), unasked(BrokerView.class), logDirs);
    new PartitionMetrics(registry, logDirs);
    new MemoryMetrics(registry, MemoryBudget.unlimited());
    new HeapMetrics(new HeapLedger(new HeapPlan(1L << 30))).bindTo(registry);
    new ErrorCounters(registry);
    new SchemaMetrics(registry, _ -> true);
    new RegistryMetrics(registry, unasked(BrokerView.class));
    new TailMetrics(registry, new TailLimits(1));
    new GroupMemoryMetrics(GroupMemory.unlimited(), () -> 0).bindTo(registry);
    new GroupMetrics(registry, unasked(BrokerView.class), unasked(GroupCalls.class), () -> 0,
        unasked(RecordGateway.class));
    bindQueues(registry);
    new RecoveryMetrics(registry, unasked(HealthSource.class), unasked(BrokerView.class));
    new ThrottleMetrics(registry, () -> ThrottleStats.NONE);
    new HoldMetrics(registry, Map::of);
    new CleanerMetrics(registry, () -> CleanerStats.NONE);
    new TransactionMetrics(registry, () -> new TransactionCoordinators.Stats(0, 0, 0, 0, 0, 0, 0, 0, 0),
        () -> new HangingTransactionResolver.Stats(0, 0), 0);
    new RemoteMetrics(registry, new RemoteStatus(() -> 0), 1, () -> MetadataImage.EMPTY, () -> 0);
    new MirrorMetrics(registry, "old").bind(new MirrorMetrics.Gauges(() -> 0, () -> 0, () -> 0, () -> 0, () -> 0));
    new KafkaMetrics(registry, List.of("KAFKA"), 1);
    new ClientSoftware(registry);
    bindSecurity(registry);
    SortedMap<String, Metric> all = new TreeMap<>();
    for (Meter meter : registry.getMeters()) {
      Meter.Id id = meter.getId();
      Metric metric = all.computeIfAbsent(name(id),
          _ -> new Metric(id.getType(), String.valueOf(id.getDescription()), new TreeMap<>()));
      for (Tag tag : id.getTags()) {
        metric.labels.computeIfAbsent(tag.getKey(), _ -> new TreeSet<>()).add(tag.getValue());
      }
    }
    return all;
  }

  private static void bindQueues(MeterRegistry registry) {
    QueueServices services = new QueueServices(unasked(BrokerView.class), unasked(RecordGateway.class),
        unasked(AdminGateway.class), unasked(WebhookSender.class), new QueueRules(), new QueueMemory(1),
        MemoryBudget.unlimited(), () -> new Now(0, 0), unasked(RandomSource.class), Scheduler.THREADS, new LongAdder(),
        new AtomicInteger(), new QueueOwners(NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
            "controller.quorum.bootstrap.servers", "127.0.0.1:1")).security()),
        new Ed25519(),
        new Decodings(unasked(BrokerView.class), RegisteredSchemas.of(unasked(BrokerView.class)), (_, _) -> true));
    new QueueMetrics(registry, new QueueCoordinators(services, unasked(StateTopic.class), Scheduler.THREADS, () -> 0));
    var _ = QueueMetrics.attemptCounter(registry);
  }

  /** Registers the metrics of a broker that has TLS and every authentication mechanism enabled. */
  private static void bindSecurity(MeterRegistry registry) {
    ClientSecurity settings = NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "ssl.bundle.client", "web", "authorizer", "none",
        "authentication.mechanisms",
        "basic,bearer,mtls", "sasl.oauthbearer.expected.issuer", "issuer", "sasl.oauthbearer.expected.audience",
        "ottla", "sasl.oauthbearer.jwks.endpoint.url", "https://127.0.0.1:1/keys")).security();
    new Authenticator(settings, () -> SecurityImage.EMPTY, null, () -> 0, () -> 0, registry);
    new Access(settings, () -> SecurityImage.EMPTY, registry);
    new Throttle(() -> SecurityImage.EMPTY, () -> 0, registry);
    new Tls("ssl.bundle.client", "web", new DefaultSslBundleRegistry("web", bundle()), ClientAuth.NONE)
        .bindTo(registry);
  }

  private static SslBundle bundle() {
    try {
      TestCertificate own = TestCertificate.of("metrics");
      PemSslStore keys = PemSslStore.of(List.of(own.certificate()), (PrivateKey) own.key());
      return SslBundle.of(new PemSslStoreBundle(keys, null));
    } catch (IOException | GeneralSecurityException | InterruptedException e) {
      throw new IllegalStateException("Cannot create a certificate", e);
    }
  }

  /** Returns a stand-in that fails if registering a metric reads a value from it. */
  private static <T> T unasked(Class<T> type) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
      throw new UnsupportedOperationException(method.toString());
    }));
  }

  private static String name(Meter.Id id) {
    String name = new PrometheusNamingConvention().name(id.getName(), id.getType(), id.getBaseUnit());
    if (id.getName().endsWith(".info")) {
      return name + "_info"; // the registry adds it again
    }
    return id.getType() == Meter.Type.COUNTER && !name.endsWith("_total") ? name + "_total" : name;
  }
}
