package io.ottla.broker.boot;

import io.ottla.broker.remote.status.RemoteStatus;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of {@code ottla storage}, which also responds on a broker without a bucket. */
@Configuration(proxyBeanMethods = false)
class RemoteStatusWiring {
  @Bean
  RemoteStatus remoteStatus() {
    return new RemoteStatus(System::currentTimeMillis);
  }
}
