package io.ottla.common.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class ScramCredentialTest {
  private static final ScramMechanism SHA_256 = ScramMechanism.SCRAM_SHA_256;
  private static final ScramCredential.Id ID = new ScramCredential.Id("user", null, SHA_256);

  private static byte[] decode(String base64) {
    return Base64.getDecoder().decode(base64);
  }

  @Test
  void theExampleOfRfc7677IsVerified() {
    String nonce = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    byte[] authMessage = ("n=user,r=rOprNGfwEbeRWgbNEkqO,r=" + nonce + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,c=biws,r="
        + nonce).getBytes(UTF_8);
    byte[] salt = decode("W22ZaJ0SNY7soEsUEjb6gQ==");
    ScramCredential credential = ScramCredential.of(ID, salt, 4096, SHA_256.saltedPassword("pencil", salt, 4096));
    byte[] proof = decode("dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");

    assertThat(credential.verifies(authMessage, proof)).isTrue();
    assertThat(credential.serverSignature(authMessage))
        .isEqualTo(decode("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
    proof[31] ^= 1;
    assertThat(credential.verifies(authMessage, proof)).isFalse();
    assertThat(credential.verifies(authMessage, new byte[0])).isFalse();
  }

  @Test
  void iterationsSaltAndKeysAreBounded() {
    byte[] salted = new byte[32];
    assertThat(ScramCredential.of(ID, new byte[1], 4_096, salted).problem()).isEmpty();
    assertThat(ScramCredential.of(ID, new byte[128], 16_384, salted).problem()).isEmpty();
    assertThat(ScramCredential.of(ID, new byte[1], 4_095, salted).problem()).isPresent();
    assertThat(ScramCredential.of(ID, new byte[1], 16_385, salted).problem()).isPresent();
    assertThat(ScramCredential.of(ID, new byte[0], 4_096, salted).problem()).isPresent();
    assertThat(ScramCredential.of(ID, new byte[129], 4_096, salted).problem()).isPresent();
    assertThat(new ScramCredential("user", null, SHA_256, "AA==", 4_096, "not Base64", "").problem()).isPresent();
  }

  @Test
  void aDecoysSaltDependsOnlyOnTheSeedTheNameAndTheMechanism() {
    ScramImage image = new ScramImage("one", TreePMap.empty());
    ScramCredential decoy = image.decoy("eve", SHA_256);
    assertThat(new String(decode(decoy.salt()), UTF_8)).matches("[0-9a-z]{22,26}");
    assertThat(image.with(image.decoy("bob", SHA_256)).decoy("eve", SHA_256)).isEqualTo(decoy);
    assertThat(decoy.salt()).isNotIn(image.decoy("bob", SHA_256).salt(),
        image.decoy("eve", ScramMechanism.SCRAM_SHA_512).salt(),
        new ScramImage("two", TreePMap.empty()).decoy("eve", SHA_256).salt());
  }
}
