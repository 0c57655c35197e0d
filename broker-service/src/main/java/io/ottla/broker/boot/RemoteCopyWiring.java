package io.ottla.broker.boot;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.TransferMemory;
import io.ottla.broker.remote.copy.CompactedCopies;
import io.ottla.broker.remote.copy.CopyObjects;
import io.ottla.broker.remote.copy.CopyServices;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.RemoteCommits;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.time.MonotonicClock;
import java.security.SecureRandom;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the copies of compacted topics. */
@Configuration(proxyBeanMethods = false)
@Conditional(RemoteStorageWiring.HasBucket.class)
class RemoteCopyWiring {
  @Bean
  CopyObjects copyObjects(Bucket bucket, Manifests manifests, RemoteStorageWiring.Limits limits, RemoteStatus status,
      TransferMemory memory) {
    return new CopyObjects(bucket, manifests, limits.uploads(), limits.downloads(), memory, status,
        CopyObjects.FULL_BYTES);
  }

  @Bean(initMethod = "start")
  CompactedCopies compactedCopies(BrokerView view, BrokerNode node, CopyObjects objects, RemoteCommits commits,
      ObjectProvider<CheckpointGate> checkpoints, MonotonicClock clock, NodeConfig config) {
    return new CompactedCopies(view, node::hostedReplicas,
        new CopyServices(objects, commits::commit, checkpoints.getIfAvailable(() -> CheckpointGate.OPEN), clock,
            System::currentTimeMillis, new SecureRandom()::nextLong, config.remoteStorage().taskIntervalMs()));
  }
}
