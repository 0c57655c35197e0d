package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.http.internal.StorageEndpoints;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.read.RemoteReader;
import io.ottla.broker.remote.status.BrokerStorage;
import io.ottla.broker.remote.status.BrokerStorage.LocalLog;
import io.ottla.broker.remote.status.BucketProbe;
import io.ottla.broker.remote.status.RemoteMetrics;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.status.RemoteTask;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.http.InternalServer;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.time.MonotonicClock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of {@code ottla storage}, which also responds on a broker without a bucket. */
@Configuration(proxyBeanMethods = false)
class RemoteStatusWiring {
  private static final Duration PROBE_WAIT = Duration.ofSeconds(5);

  @Bean
  RemoteStatus remoteStatus() {
    return new RemoteStatus(System::currentTimeMillis);
  }

  @Bean
  InitializingBean storageEndpoints(BrokerNode node, InternalServer server, RemoteStatus status, MonotonicClock clock,
      ObjectProvider<Bucket> buckets, ObjectProvider<RemoteTask> tasks) {
    Bucket bucket = buckets.getIfAvailable();
    BucketProbe probe = bucket == null ? null : new BucketProbe(bucket, clock, PROBE_WAIT);
    BrokerStorage storage = new BrokerStorage(node.view(), topics -> leaderLogs(node.hostedReplicas(), topics), status,
        probe, tasks.stream().toList());
    return () -> {
      StorageEndpoints.addTo(server, storage);
      if (probe != null) {
        node.addMetadataListener(_ -> probe.warmUp(node.view().clusterId()));
      }
    };
  }

  @Bean
  @Conditional(RemoteStorageWiring.HasBucket.class)
  RemoteMetrics remoteMetrics(RemoteStatus status, BrokerView view, RemoteReader reader, MeterRegistry registry) {
    return new RemoteMetrics(registry, status, view.brokerId(), view::image, reader::cachedBytes);
  }

  private static Map<TopicIdPartition, LocalLog> leaderLogs(Collection<LocalReplica> replicas, Predicate<UUID> topics) {
    Map<TopicIdPartition, LocalLog> logs = new HashMap<>();
    for (LocalReplica replica : replicas) {
      if (topics.test(replica.id().topicId()) && replica.leads()) {
        replica.lock().<Optional<LocalLog>>unlessStalled(DirectoryIo.SHORT_STALL_MS,
            () -> Optional.ofNullable(replica.leaderOffsets())
                .map(at -> new LocalLog(at.localStart(), at.lastStableOffset(), replica.log().sizeInBytes())),
            Optional::empty).ifPresent(log -> logs.put(replica.id(), log));
      } else if (topics.test(replica.id().topicId()) && replica.awaitingProducers() != null) {
        logs.put(replica.id(), new LocalLog(replica.uploadedEnd(), replica.uploadedEnd(), 0)); // to show its error
      }
    }
    return logs;
  }
}
