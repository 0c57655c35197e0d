package io.ottla.broker.boot;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.checkpoint.AdoptionAdmin;
import io.ottla.broker.checkpoint.SourceFence;
import io.ottla.broker.http.api.restore.RestoredTopicsController;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.restore.RestoreFacade;
import io.ottla.broker.restore.TopicRestorer;
import io.ottla.common.random.RandomSource;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of restores from the bucket, whose routes also respond on a broker without a bucket. */
@Configuration(proxyBeanMethods = false)
@Import(RestoredTopicsController.class)
class RemoteRestoreWiring {
  @Bean
  RestoreFacade restoreFacade(AdminFacade admins, AdminGatewayFactory gateways, ObjectProvider<Manifests> bucket,
      ObjectProvider<RandomSource> random) {
    Manifests manifests = bucket.getIfAvailable();
    return new RestoreFacade(admins,
        manifests == null ? null : new TopicRestorer(manifests, gateways.admin(List.of()), random.getObject(),
            new SourceFence(manifests.bucket())::recordRestore));
  }

  @Bean
  AdoptionAdmin adoptionAdmin(AdminFacade admins, ObjectProvider<Bucket> buckets) {
    Bucket bucket = buckets.getIfAvailable();
    return new AdoptionAdmin(admins, bucket == null ? null : new SourceFence(bucket));
  }
}
