package io.ottla.cli.client;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * A session with a node that answers only those who know a secret: what nodes say to each other, spoken by a command.
 * Any thread.
 */
final class NodeSession {
  static final String PATH = "/session";
  static final String HEADER = "Ottla-Session";
  private static final String ALGORITHM = "HmacSHA256";
  private static final int KEY_BYTES = 32;
  private static final Base64.Encoder TEXT = Base64.getUrlEncoder().withoutPadding();

  private final String id;
  private final SecretKey key;
  private final AtomicLong counter = new AtomicLong();

  private NodeSession(String id, SecretKey key) {
    this.id = id;
    this.key = key;
  }

  /** How a session begins. */
  record Hello(NodeSecrets secrets, String nonce) {
    static Hello of(NodeSecrets secrets) {
      return new Hello(secrets, UUID.randomUUID().toString());
    }

    String text() {
      String said = nonce + "."; // and the cluster's id, which commands do not know
      StringBuilder text = new StringBuilder(said);
      secrets.secrets().forEach(secret -> text.append('.').append(seal(key(secret), "hello", said)));
      return text.toString();
    }

    /** The session, if the answer comes from a node that knows one of the secrets. */
    @Nullable
    NodeSession answered(String answer) {
      int end = answer.indexOf('.');
      String id = answer.substring(0, Math.max(0, end));
      for (String secret : secrets.secrets()) {
        SecretKey key = sessionKey(secret, nonce + id);
        if (MessageDigest.isEqual(bytes(answer.substring(end + 1)), bytes(seal(key, "welcome")))) {
          return new NodeSession(id, key);
        }
      }
      return null;
    }
  }

  /** What a request carries. */
  String sign(String method, String uri, byte[] body) {
    String number = Long.toString(counter.incrementAndGet());
    String digest = digest(body);
    return String.join(".", id, number, digest, seal(key, "request", method, uri, number, digest));
  }

  private static SecretKey key(String secret) {
    return new SecretKeySpec(bytes(secret), ALGORITHM);
  }

  private static SecretKey sessionKey(String secret, String nonces) {
    try {
      return KDF.getInstance("HKDF-SHA256").deriveKey(ALGORITHM, HKDFParameterSpec.ofExtract().addIKM(key(secret))
          .addSalt(bytes(nonces)).thenExpand(bytes("ottla session"), KEY_BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String digest(byte[] body) {
    try {
      return TEXT.encodeToString(MessageDigest.getInstance("SHA-256").digest(body));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String seal(SecretKey key, String... parts) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return TEXT.encodeToString(mac.doFinal(bytes(String.join("\n", parts))));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
