package io.ottla.formats.security;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Hashes passwords with salted PBKDF2 and verifies them against the stored hash (the verifier). By design, each call
 * uses several tenths of a second of CPU time.
 */
public final class PasswordVerifier {
  /** The minimum number of characters in a password. */
  public static final int MIN_LENGTH = 12;
  /** The maximum number of characters in a password. */
  public static final int MAX_LENGTH = 256;

  private static final String SCHEME = "pbkdf2-sha256";
  /** The rounds of a new verifier. The unit tests lower them with the system property. */
  public static final int ROUNDS = Integer.getInteger("ottla.test.password.rounds", 600_000);
  private static final int HASH_BITS = 256;
  private static final int SALT_BYTES = 16;

  private PasswordVerifier() {
  }

  /** Returns the verifier for a new password, using a random salt. */
  public static String of(String password, SecureRandom random) {
    byte[] salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    return of(password, salt, ROUNDS);
  }

  static String of(String password, byte[] salt, int rounds) {
    Base64.Encoder base64 = Base64.getEncoder();
    return SCHEME + "$" + rounds + "$" + base64.encodeToString(salt) + "$"
        + base64.encodeToString(hash(password, salt, rounds));
  }

  /** Returns whether the password matches the verifier. */
  public static boolean matches(String verifier, String password) {
    String[] parts = verifier.split("\\$");
    if (parts.length != 4 || !parts[0].equals(SCHEME)) {
      return false;
    }
    Base64.Decoder base64 = Base64.getDecoder();
    byte[] hash = hash(password, base64.decode(parts[2]), Integer.parseInt(parts[1]));
    return MessageDigest.isEqual(hash, base64.decode(parts[3]));
  }

  private static byte[] hash(String password, byte[] salt, int rounds) {
    PBEKeySpec key = new PBEKeySpec(password.toCharArray(), salt, rounds, HASH_BITS);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(key).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has PBKDF2", e);
    } finally {
      key.clearPassword();
    }
  }
}
