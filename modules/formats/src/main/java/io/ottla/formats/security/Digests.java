package io.ottla.formats.security;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Creates the message digests that every JDK has, without a checked exception. */
public final class Digests {
  private Digests() {
  }

  public static MessageDigest sha256() {
    return of("SHA-256");
  }

  public static MessageDigest of(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(algorithm + " is not available in this JDK", e);
    }
  }
}
