package io.ottla.broker.boot;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;
import io.ottla.broker.remote.store.RemoteCommits;
import io.ottla.broker.runtime.BrokerView;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the parts that uploads, reads, copies and restores share. */
@Configuration(proxyBeanMethods = false)
@Conditional(RemoteStorageWiring.HasBucket.class)
class RemoteStoreWiring {
  private static final int HEAP_PER_CACHE_BYTE = 64;

  @Bean
  Manifests manifests(Bucket bucket) {
    return new Manifests(bucket, Runtime.getRuntime().maxMemory() / HEAP_PER_CACHE_BYTE);
  }

  @Bean
  ObjectUploader objectUploader(Bucket bucket, RemoteStorageWiring.Limits limits) {
    return new ObjectUploader(bucket, limits.uploads());
  }

  @Bean
  RemoteCommits remoteCommits(BrokerView view, BrokerNode node) {
    return new RemoteCommits(view, node::controllers);
  }
}
