package io.ottla.broker.boot;

import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;
import io.ottla.broker.remote.store.RemoteCommits;
import io.ottla.broker.remote.upload.RemoteUploads;
import io.ottla.broker.remote.upload.UploadContext;
import io.ottla.broker.remote.upload.UploadedTopics;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.random.RandomSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the uploads of tiered partitions. */
@Configuration(proxyBeanMethods = false)
@Conditional(RemoteStorageWiring.HasBucket.class)
class RemoteUploadWiring {
  @Bean
  UploadContext uploadContext(NodeConfig config, Bucket bucket, Manifests manifests, ObjectUploader uploader,
      CheckpointGate checkpoints, RetentionHolds holds, RemoteStatus status) {
    return new UploadContext(bucket, manifests, uploader, checkpoints, holds,
        status, config.remoteStorage().taskIntervalMs());
  }

  @Bean
  UploadedTopics uploadedTopics(Bucket bucket) {
    return new UploadedTopics(bucket);
  }

  @Bean(initMethod = "start")
  RemoteUploads remoteUploads(UploadContext context, BrokerNode node, RandomSource random, RemoteCommits commits) {
    return new RemoteUploads(context, node.view(), node::now, random, node::hostedReplicas, commits,
        node::controllers);
  }
}
