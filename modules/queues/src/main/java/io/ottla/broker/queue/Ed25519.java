package io.ottla.broker.queue;

import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.random.RandomSource;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;

/** The JDK's Ed25519 (RFC 8032), with keys as 64 hexadecimal digits. A signature or a verification takes about 1 ms. */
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
    PrivateKey key = privateKey(privateKey);
    return digest -> {
      try {
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initSign(key);
        signature.update(digest);
        return signature.sign();
      } catch (GeneralSecurityException e) {
        throw failure(e);
      }
    };
  }

  @Override
  public Verifier verifier(String publicKey) {
    PublicKey key = publicKey(publicKey);
    return (digest, bytes) -> {
      try {
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initVerify(key);
        signature.update(digest);
        return signature.verify(bytes);
      } catch (SignatureException e) {
        return false; // malformed
      } catch (GeneralSecurityException e) {
        throw failure(e);
      }
    };
  }

  private static PrivateKey privateKey(String digits) {
    try {
      return KeyFactory.getInstance(ALGORITHM)
          .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, HEX.parseHex(digits)));
    } catch (GeneralSecurityException e) {
      throw failure(e);
    }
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
    return new IllegalStateException(ALGORITHM + " is not available, or a stored key is invalid", cause);
  }
}
