package io.ottla.broker.boot;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.checkpoint.CheckpointAdmin;
import io.ottla.broker.http.api.checkpoint.StoredClustersController;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of the routes that read checkpoints. They also exist without a bucket. */
@Configuration(proxyBeanMethods = false)
@Import(StoredClustersController.class)
class CheckpointApiWiring {
  @Bean
  CheckpointAdmin checkpointAdmin(AdminFacade admin, ObjectProvider<CheckpointAdmin.Storage> storage) {
    return new CheckpointAdmin(admin, storage.getIfAvailable());
  }
}
