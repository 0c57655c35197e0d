package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.cluster.kit.Minio;
import io.ottla.common.config.ConfigException;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;

@Tag("recovery")
class MinioBucketIT extends S3ServerContract {
  MinioBucketIT() {
    super(Minio.shared());
  }

  @BeforeAll
  static void requireServer() {
    Minio.shared();
  }

  @Test
  void theServerIsTrustedOnlyWhileTheBundleHasItsCa() {
    DefaultSslBundleRegistry bundles = Minio.shared().bundles();
    try (S3Bucket other = Minio.shared().open("trust", Map.of(), bundles)) {
      assertThat(other.entries("", false)).isEmpty();

      bundles.updateBundle(Minio.BUNDLE, SslBundle.of(SslStoreBundle.NONE));
      assertThat(failure(Reason.UNAVAILABLE, () -> other.list("", false, null))).contains("certification path");
    }
  }

  @Test
  void anUndefinedBundleIsRejectedBeforeAnyRequest() {
    assertThatThrownBy(() -> Minio.shared().open("trust", Map.of("remote.storage.s3.ssl.bundle", "absent")))
        .isInstanceOf(ConfigException.class).hasMessageContaining("spring.ssl.bundle.pem.absent.truststore");
  }
}
