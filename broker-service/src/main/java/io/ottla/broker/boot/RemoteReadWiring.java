package io.ottla.broker.boot;

import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.read.ReadLimits;
import io.ottla.broker.remote.read.RemoteReader;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.RemoteStorageSettings;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the reads from the bucket. */
@Configuration(proxyBeanMethods = false)
@Conditional(RemoteStorageWiring.HasBucket.class)
class RemoteReadWiring {
  @Bean
  RemoteReader remoteReader(NodeConfig config, Bucket bucket, Manifests manifests, RemoteStorageWiring.Limits rates,
      RemoteStatus status, MonotonicClock clock, HeapLedger heap) {
    RemoteStorageSettings settings = config.remoteStorage();
    return new RemoteReader(bucket, manifests, rates.downloads(), status, config.remoteCacheDir(),
        ReadLimits.of(settings.cacheBytes(), heap.plan().indexCache(), settings.fetchBytesPerSecond()), clock);
  }
}
