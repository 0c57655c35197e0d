package io.ottla.broker.queue;

import static org.bouncycastle.math.ec.rfc8032.Ed25519.PUBLIC_KEY_SIZE;
import static org.bouncycastle.math.ec.rfc8032.Ed25519.SIGNATURE_SIZE;
import static org.bouncycastle.math.ec.rfc8032.Ed25519.generatePublicKey;
import static org.bouncycastle.math.ec.rfc8032.Ed25519.sign;
import static org.bouncycastle.math.ec.rfc8032.Ed25519.verify;

import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.random.RandomSource;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;

/**
 * Ed25519 (RFC 8032), with keys as 64 hexadecimal digits. Bouncy Castle signs and verifies, because the JDK takes 1 ms
 * for each. The JDK creates and checks keys, so that a queue without dead letters does not load that large library.
 */
public final class Ed25519 implements SignatureScheme {
  private static final String ALGORITHM = "Ed25519";
  private static final HexFormat HEX = HexFormat.of();
  private static final int KEY_DIGITS = 64;
  /** The bytes that precede a public key in its X.509 encoding (RFC 8410). */
  private static final String X509_PREFIX = "302a300506032b6570032100";

  /** Returns whether a text encodes a point of the curve. */
  public static boolean isPublicKey(String text) {
    if (text.length() != KEY_DIGITS || !text.chars().allMatch(HexFormat::isHexDigit)) {
      return false;
    }
    try {
      Signature.getInstance(ALGORITHM).initVerify(publicKey(text));
      return true;
    } catch (InvalidKeyException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw failure(e);
    }
  }

  @Override
  public DeadLetterSecret newKeys(RandomSource random, boolean addedLater) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
      generator.initialize(NamedParameterSpec.ED25519, new SecureRandom() {
        @Override
        public void nextBytes(byte[] bytes) {
          for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) random.nextLong();
          }
        }
      });
      KeyPair pair = generator.generateKeyPair();
      return new DeadLetterSecret(HEX.formatHex(((EdECPrivateKey) pair.getPrivate()).getBytes().orElseThrow()),
          HEX.formatHex(pair.getPublic().getEncoded()).substring(X509_PREFIX.length()), addedLater);
    } catch (GeneralSecurityException e) {
      throw failure(e);
    }
  }

  @Override
  public Signer signer(String privateKey) {
    byte[] key = HEX.parseHex(privateKey);
    byte[] publicKey = new byte[PUBLIC_KEY_SIZE];
    generatePublicKey(key, 0, publicKey, 0);
    return digest -> {
      byte[] signature = new byte[SIGNATURE_SIZE];
      sign(key, 0, publicKey, 0, digest, 0, digest.length, signature, 0);
      return signature;
    };
  }

  @Override
  public Verifier verifier(String publicKey) {
    byte[] key = HEX.parseHex(publicKey);
    return (digest, signature) -> signature.length == SIGNATURE_SIZE
        && verify(signature, 0, key, 0, digest, 0, digest.length);
  }

  private static PublicKey publicKey(String digits) {
    try {
      return KeyFactory.getInstance(ALGORITHM)
          .generatePublic(new X509EncodedKeySpec(HEX.parseHex(X509_PREFIX + digits)));
    } catch (GeneralSecurityException e) {
      throw failure(e);
    }
  }

  private static IllegalStateException failure(GeneralSecurityException cause) {
    return new IllegalStateException(ALGORITHM + " is not available", cause);
  }
}
