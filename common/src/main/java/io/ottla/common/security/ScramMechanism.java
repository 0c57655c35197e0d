package io.ottla.common.security;

import io.ottla.formats.security.Digests;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The SCRAM mechanisms (RFC 5802 and RFC 7677) and their hash functions. The constants' names are stored. */
public enum ScramMechanism {
  SCRAM_SHA_256(256),
  SCRAM_SHA_512(512);

  private final int bits;

  ScramMechanism(int bits) {
    this.bits = bits;
  }

  public static Optional<ScramMechanism> ofSaslName(String name) {
    return Arrays.stream(values()).filter(mechanism -> mechanism.saslName().equals(name)).findFirst();
  }

  /** Returns the name that clients use, such as {@code SCRAM-SHA-256}. */
  public String saslName() {
    return "SCRAM-SHA-" + bits;
  }

  /** Returns the length of a salted password, a key and a proof. */
  public int keyBytes() {
    return bits / Byte.SIZE;
  }

  /** Hashes the password's UTF-8 bytes. As in Kafka, the password is not normalized with SASLprep. */
  public byte[] saltedPassword(String password, byte[] salt, int iterations) {
    PBEKeySpec key = new PBEKeySpec(password.toCharArray(), salt, iterations, bits);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits).generateSecret(key).getEncoded();
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    } finally {
      key.clearPassword();
    }
  }

  byte[] hmac(byte[] key, byte[] data) {
    try {
      Mac mac = Mac.getInstance("HmacSHA" + bits);
      mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
      return mac.doFinal(data);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  byte[] hash(byte[] data) {
    return Digests.of("SHA-" + bits).digest(data);
  }

  private IllegalStateException unavailable(GeneralSecurityException cause) {
    return new IllegalStateException("this JDK lacks an algorithm for " + saslName(), cause);
  }
}
