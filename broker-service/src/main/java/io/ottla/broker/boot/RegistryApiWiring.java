package io.ottla.broker.boot;

import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.registry.CompatibilityController;
import io.ottla.broker.http.api.registry.RegistryBodies;
import io.ottla.broker.http.api.registry.RegistryCopyController;
import io.ottla.broker.http.api.registry.RegistrySettingsController;
import io.ottla.broker.http.api.registry.SchemasController;
import io.ottla.broker.http.api.registry.SubjectsController;
import io.ottla.broker.registry.RegistrationWarnings;
import io.ottla.common.config.NodeConfig;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of the schema registry's routes. */
@Configuration(proxyBeanMethods = false)
@Import({SubjectsController.class, SchemasController.class, CompatibilityController.class,
    RegistrySettingsController.class, RegistryCopyController.class, RegistrationWarnings.class})
class RegistryApiWiring {
  @Bean
  RegistryBodies registryBodies(NodeConfig config) {
    return new RegistryBodies(new BodyReader(config.http().maxBodyBytes()));
  }
}
