package io.ottla.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.User;
import io.ottla.formats.security.NodeSecret;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * The token of a console session, which is signed JSON that brokers of different releases exchange through a browser.
 * The expected value is that of release 0.4.0.
 */
class SessionsStableTest {
  private static final String USER = "ä/😀";

  @Test
  void tokenHasItsReleasedFormAndIsAccepted() {
    MetadataImage image = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1,
        List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4),
            new MetadataRecord.UserRecord(new User(USER, "pbkdf2-sha256$1$c2FsdA==$aGFzaA==", true)),
            new MetadataRecord.ApiKeyRecord(new ApiKey("k1", USER, ApiKey.hashOf("secret"), "", 0, ApiKey.NEVER))));
    ClientSecurity settings = NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "ssl.bundle.client", "web", "authorizer", "none",
        "authentication.mechanisms", "basic")).security();
    try (Authenticator authenticator =
        new Authenticator(settings, image::security, null, () -> 0, () -> 1_000, new SimpleMeterRegistry())) {
      Sessions sessions =
          new Sessions(authenticator, settings, () -> image, () -> NodeSecret.parse("a".repeat(32)), () -> 1_000);
      String token = sessions.start(new Credentials.Bearer("k1.secret"), "h", this);

      assertThat(sessions.resume(token, "h").authentication().caller().principal()).isEqualTo("User:" + USER);
      assertThat(token).isEqualTo("""
        eyJ1c2VyIjoiw6QvXHVEODNEXHVERTAwIiwiZ3JvdXBzIjpbXSwia2V5SWQiOiJrMSIsImV4dGVybmFsIjpmYWxzZSwiaXNzdWVyIjpud\
        WxsLCJzaWduSW5JbmRleCI6MSwidXNlZE1zIjoxMDAwLCJlbmRNcyI6Mjg4MDEwMDB9.iRaQpO-nf3yTe3wEdhLOUQ15X7z2KXh6JJOFE\
        QP9p-4""");
    }
  }
}
