package io.ottla.broker.boot;

import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.http.PemBundles;
import io.ottla.common.time.MonotonicClock;
import java.util.Objects;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Spring configuration of the bucket. A broker without {@code remote.storage.url} loads no class of the AWS SDK. */
@Configuration(proxyBeanMethods = false)
@Conditional(RemoteStorageWiring.HasBucket.class)
class RemoteStorageWiring {
  /** The rate limits that all transfers of this broker share. */
  record Limits(RateLimit uploads, RateLimit downloads) {}

  static final class HasBucket implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return Objects.requireNonNull(context.getBeanFactory()).getSingleton("nodeConfig") instanceof NodeConfig config
          && config.remoteStorage().isEnabled();
    }
  }

  @Bean
  S3Bucket bucket(NodeConfig config, SslBundles bundles, Environment environment) {
    return new S3Bucket(config.remoteStorage(), new PemBundles(bundles, environment));
  }

  @Bean
  Limits remoteRateLimits(NodeConfig config, MonotonicClock clock) {
    return new Limits(RateLimit.of(config.remoteStorage().copyBytesPerSecond(), clock),
        RateLimit.of(config.remoteStorage().fetchBytesPerSecond(), clock));
  }
}
