package io.ottla.formats.security;

import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/** The client side of an HMAC-authenticated session with a node, used by other nodes and by the CLI. Thread-safe. */
public final class CallerSession {
  private final String id;
  private final SecretKey key;
  private final AtomicLong counter = new AtomicLong();

  private CallerSession(String id, SecretKey key) {
    this.id = id;
    this.key = key;
  }

  /**
   * The handshake request that starts a session.
   *
   * @param nonce a value that has never been used
   * @param text the header value to send
   */
  public record Hello(NodeSecrets secrets, String nonce, String text) {
    /** @param clusterId empty while it is unknown */
    public static Hello of(NodeSecrets secrets, String nonce, String clusterId) {
      String message = nonce + "." + Hmac.text(clusterId);
      StringBuilder text = new StringBuilder(message);
      secrets.all().forEach(secret -> text.append('.').append(Hmac.of(secret.key(), "hello", message)));
      return new Hello(secrets, nonce, text.toString());
    }

    /** Returns the session if the response proves that the peer knows one of the secrets, otherwise null. */
    public @Nullable CallerSession complete(String response) {
      int end = response.indexOf('.');
      String id = response.substring(0, Math.max(0, end));
      for (NodeSecret secret : secrets.all()) {
        SecretKey key = Hmac.sessionKey(secret, nonce, id);
        if (Hmac.matches(response.substring(end + 1), key, "welcome")) {
          return new CallerSession(id, key);
        }
      }
      return null;
    }
  }

  /** The signature of one request. {@code number} prevents replays, and {@code text} is the header value to send. */
  public record Signature(CallerSession session, long number, String text) {
    /**
     * Verifies that the peer signed this response to this request.
     *
     * @param response the response's signature
     * @param body null if the body has not been received yet
     */
    public boolean verifyResponse(String response, int status, byte @Nullable [] body) {
      int end = response.indexOf('.');
      String digest = response.substring(0, Math.max(0, end));
      return Hmac.matches(response.substring(end + 1), session.key, "answer", Long.toString(number),
          Integer.toString(status), digest)
          && (body == null || digest.equals(Hmac.UNSIGNED_BODY) || digest.equals(Hmac.digest(body)));
    }
  }

  /** @param uri path and query as they are sent */
  public Signature sign(String method, String uri, byte[] body) {
    long number = counter.incrementAndGet();
    String digest = Hmac.digest(body);
    return new Signature(this, number, String.join(".", id, Long.toString(number), digest,
        Hmac.of(key, "request", method, uri, Long.toString(number), digest)));
  }
}
