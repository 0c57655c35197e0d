package io.ottla.common.security;

import io.ottla.formats.security.Digests;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;

/**
 * An API key, with which an application authenticates as a user without the user's password.
 *
 * @param id the unique id of the key, which is not secret
 * @param user the user that the key authenticates; the key is deleted with the user
 * @param hash the {@link #hashOf} value of the secret, which has 256 random bits
 * @param description the purpose of the key, or an empty string
 * @param createdMs the creation time
 * @param expiresMs the expiry time, or {@link #NEVER}
 */
public record ApiKey(String id, String user, String hash, String description, long createdMs, long expiresMs) {
  public static final long NEVER = -1;

  /** Returns the Base64 SHA-256 hash of a key's secret, which is given exactly as clients send it. */
  public static String hashOf(String secret) {
    byte[] hash = Digests.sha256().digest(secret.getBytes(StandardCharsets.UTF_8));
    return Base64.getEncoder().encodeToString(hash);
  }

  /** Returns whether the secret belongs to this key. */
  public boolean matches(String secret) {
    return MessageDigest.isEqual(hash.getBytes(StandardCharsets.US_ASCII),
        hashOf(secret).getBytes(StandardCharsets.US_ASCII));
  }

  /** Omits the hash, because this text is written to logs. */
  @Override
  public String toString() {
    return "ApiKey[id=" + id + ", user=" + user + ", expiresMs=" + expiresMs + "]";
  }
}
