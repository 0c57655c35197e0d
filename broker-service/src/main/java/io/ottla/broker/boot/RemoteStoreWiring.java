package io.ottla.broker.boot;

import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.remote.bucket.BoundedUploads;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.FencedBucket;
import io.ottla.broker.remote.bucket.TransferMemory;
import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;
import io.ottla.broker.remote.store.RemoteCommits;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** Spring configuration of the parts that uploads, reads, copies and restores share. */
@Configuration(proxyBeanMethods = false)
@Conditional(RemoteStorageWiring.HasBucket.class)
class RemoteStoreWiring {
  /** All other beans get this bucket, so that no upload or deletion can bypass an adoption. */
  @Bean
  @Primary
  Bucket fencedBucket(S3Bucket bucket, BrokerView view, MonotonicClock clock) {
    return new FencedBucket(bucket, view::clusterId, clock);
  }

  @Bean
  TransferMemory transferMemory(HeapLedger heap) {
    return new TransferMemory(heap.plan().transfers());
  }

  @Bean
  Manifests manifests(Bucket bucket, HeapLedger heap) {
    return new Manifests(bucket, heap.plan().manifestCache());
  }

  @Bean
  ObjectUploader objectUploader(Bucket bucket, RemoteStorageWiring.Limits limits, TransferMemory memory) {
    return new ObjectUploader(new BoundedUploads(bucket, memory), limits.uploads());
  }

  @Bean
  RemoteCommits remoteCommits(BrokerView view, BrokerNode node) {
    return new RemoteCommits(view, node::controllers);
  }
}
