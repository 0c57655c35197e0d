package io.ottla.formats.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;

/** HMAC-SHA256 signatures, SHA-256 digests and HKDF session keys for internal requests, encoded as Base64url. */
public final class Hmac {
  /** The placeholder for the digest of a streamed response body, which is too large to buffer. */
  public static final String UNSIGNED_BODY = "-";
  static final String ALGORITHM = "HmacSHA256";
  private static final int KEY_BYTES = 32;
  private static final Base64.Encoder TEXT = Base64.getUrlEncoder().withoutPadding();

  private Hmac() {
  }

  /** Signs the parts, which must not contain line feeds. */
  public static String of(SecretKey key, String... parts) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return TEXT.encodeToString(mac.doFinal(bytes(String.join("\n", parts))));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public static boolean matches(String given, SecretKey key, String... parts) {
    return equal(given, of(key, parts));
  }

  /** Compares two signatures in constant time. */
  public static boolean equal(String given, String own) {
    return MessageDigest.isEqual(bytes(given), bytes(own));
  }

  public static String digest(byte[] body) {
    return TEXT.encodeToString(Digests.sha256().digest(body));
  }

  /** Derives a session key from the secret and a random value from each side. */
  public static SecretKey sessionKey(NodeSecret secret, String callerNonce, String sessionId) {
    try {
      return KDF.getInstance("HKDF-SHA256").deriveKey(ALGORITHM, HKDFParameterSpec.ofExtract().addIKM(secret.key())
          .addSalt(bytes(callerNonce + sessionId)).thenExpand(bytes("ottla session"), KEY_BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public static String text(String any) {
    return TEXT.encodeToString(bytes(any));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
