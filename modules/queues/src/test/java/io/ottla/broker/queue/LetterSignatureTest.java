package io.ottla.broker.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LetterSignatureTest {
  /** The first key pair in the test vectors of RFC 8032. */
  static final DeadLetterSecret KEYS =
      new DeadLetterSecret("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60",
          "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a", false);
  private static final String FIELDS = "v1 00000000-0000-0001-0000-000000000002 33 44 KEY_ADDED ";
  /** Computed with OpenSSL. */
  private static final String SIGNED =
      "Bc9A0iQq7opl2GJu7Jr4T3e1JqGHz4ooS2ZB-ftSL1wFrI2VaIwkCWi_MieY_R6CQ_MeZ_jlYoud7BR2xLWRDQ";

  private final Ed25519 scheme = new Ed25519();
  private final SignatureScheme.Verifier key = scheme.verifier(KEYS.publicKey());
  private final LetterSignature signature =
      new LetterSignature(new UUID(1, 2), 33, 44, LetterSignature.Content.KEY_ADDED);

  private Record sign(LetterSignature fields, String privateKey) {
    ProducerRecord signed = fields.sign(scheme.signer(privateKey), "dead",
        new ProducerRecord(5, 0L, "key".getBytes(UTF_8), null, List.of(new Header("a", new byte[] {1}))));
    return new Record(9, 9, signed.key(), signed.value(), signed.headers());
  }

  /** Dead letters and backups store this form. */
  @Test
  void aSignatureHasItsReleasedFormAndIsBoundToItsTopicAndPartition() {
    Record letter = sign(signature, KEYS.secret());

    assertThat(letter.headers().getLast().value()).asString(UTF_8).isEqualTo(FIELDS + SIGNED);
    assertThat(LetterSignature.of(letter)).isEqualTo(signature);
    assertThat(List.of(signature.isValid(key, "dead", 5, letter), signature.isValid(key, "other", 5, letter),
        signature.isValid(key, "dead", 6, letter))).containsExactly(true, false, false);
  }

  @Test
  void thePublicKeyCannotSign() {
    assertThat(signature.isValid(key, "dead", 5, sign(signature, KEYS.publicKey()))).isFalse();
  }

  @Test
  void theLongestSignatureIsParsed() {
    LetterSignature longest =
        new LetterSignature(new UUID(1, 2), Long.MIN_VALUE, Long.MIN_VALUE, LetterSignature.Content.KEY_ADDED);
    assertThat(LetterSignature.of(sign(longest, KEYS.secret()))).isEqualTo(longest);
  }

  @Test
  void aMalformedSignatureIsInvalidAndDoesNotAffectTheNextLetter() {
    Record letter = sign(signature, KEYS.secret());
    for (String text : List.of(FIELDS, FIELDS + "!", FIELDS + "AAAA", FIELDS + "_".repeat(85) + "w",
        FIELDS + SIGNED + "==", FIELDS.replace(" 33", " +33") + SIGNED)) {
      Record altered = new Record(9, 9, letter.key(), null,
          List.of(letter.headers().getFirst(), new Header(letter.headers().getLast().key(), text.getBytes(UTF_8))));
      assertThat(signature.isValid(key, "dead", 5, altered)).as(text).isFalse();
    }
    assertThat(signature.isValid(key, "dead", 5, letter)).isTrue();
  }

  @Test
  void aPublicKeyMustBeAPointOfTheCurve() {
    assertThat(Ed25519.isPublicKey(KEYS.publicKey())).isTrue();
    assertThat(List.of("", "g".repeat(64), "f".repeat(64), "02" + "0".repeat(62), KEYS.publicKey() + "00"))
        .noneMatch(Ed25519::isPublicKey);
  }
}
