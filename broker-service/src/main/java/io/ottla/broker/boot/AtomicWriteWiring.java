package io.ottla.broker.boot;

import io.ottla.broker.gateway.ClientGateways;
import io.ottla.broker.http.api.transaction.AtomicWriteController;
import io.ottla.broker.security.Access;
import io.ottla.broker.transaction.AtomicWriteGateway;
import io.ottla.broker.transaction.AuthorizedAtomicWrites;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of {@code POST /transactions}. Requires an {@link AtomicWriteGateway} bean. */
@Configuration(proxyBeanMethods = false)
@Import(AtomicWriteController.class)
class AtomicWriteWiring {
  @Bean
  AuthorizedAtomicWrites authorizedAtomicWrites(AtomicWriteGateway writes, ClientGateways gateways, Access access) {
    return new AuthorizedAtomicWrites(writes, gateways, access);
  }
}
