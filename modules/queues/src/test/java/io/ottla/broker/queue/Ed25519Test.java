package io.ottla.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.random.SecureRandomSource;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

class Ed25519Test {
  private final Ed25519 scheme = new Ed25519();

  /** Stored dead letters have signatures from the JDK, and older brokers verify with it. */
  @Test
  void signaturesAreThoseOfTheJdk() throws GeneralSecurityException {
    Random random = new Random(1);
    for (int i = 0; i < 20; i++) {
      DeadLetterSecret keys = scheme.newKeys(new SecureRandomSource(), false);
      byte[] digest = new byte[32];
      random.nextBytes(digest);
      Signature jdk = Signature.getInstance("Ed25519");
      jdk.initSign(KeyFactory.getInstance("Ed25519")
          .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, HexFormat.of().parseHex(keys.secret()))));
      jdk.update(digest);
      byte[] signature = jdk.sign();

      assertThat(scheme.signer(keys.secret()).sign(digest)).isEqualTo(signature);
      SignatureScheme.Verifier verifier = scheme.verifier(keys.publicKey());
      assertThat(verifier.verify(digest, signature)).isTrue();
      assertThat(verifier.verify(digest, Arrays.copyOf(signature, 63))).isFalse();
      assertThat(verifier.verify(digest, Arrays.copyOf(signature, 65))).isFalse();
      signature[random.nextInt(signature.length)] ^= 1;
      assertThat(verifier.verify(digest, signature)).isFalse();
    }
  }
}
