package io.ottla.common.security.node;

import io.ottla.common.config.Role;
import io.ottla.common.random.RandomSource;
import io.ottla.formats.security.Hmac;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.NodeSecrets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/** The server side of authenticated sessions between nodes. Sessions are kept only in memory. Thread-safe. */
public final class ServedSessions {
  private static final long LIFE_MS = 3_600_000;
  private static final int MAX_SESSIONS = 4_096;
  private static final int HELLO_PARTS = 2;
  /** A handshake has one HMAC per secret: at most two controller secrets and two broker secrets. */
  private static final int MAX_MACS = 4;
  private static final int REQUEST_PARTS = 4;

  private final RandomSource random;
  private final Map<String, Session> sessions = new LinkedHashMap<>(16, 0.75f, true) {
    private static final long serialVersionUID = 1L;

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Session> eldest) {
      return size() > MAX_SESSIONS;
    }
  };

  private record Session(NodeSecret secret, SecretKey key, long endMs, ReplayWindow window) {}

  /** The random source must be cryptographically secure, because session ids must be unpredictable. */
  public ServedSessions(RandomSource random) {
    this.random = random;
  }

  /**
   * Verifies a caller's handshake message and starts a session.
   *
   * @param clusterId this node's cluster id, or an empty string while it is unknown
   * @return the value of the session header for the response
   */
  public String begin(NodeSecrets secrets, String clusterId, String hello, long nowMs)
      throws NodeAuthException {
    List<String> parts = List.of(hello.split("\\.", -1));
    if (parts.size() <= HELLO_PARTS || parts.size() > HELLO_PARTS + MAX_MACS) {
      throw new NodeAuthException(NodeAuthFailure.NO_CREDENTIAL);
    }
    NodeSecret shared = shared(secrets, String.join(".", parts.subList(0, HELLO_PARTS)),
        parts.subList(HELLO_PARTS, parts.size()));
    if (shared == null) {
      throw new NodeAuthException(NodeAuthFailure.BAD_MAC);
    }
    String theirs = parts.get(1);
    if (!theirs.isEmpty() && !clusterId.isEmpty() && !theirs.equals(Hmac.text(clusterId))) {
      throw new NodeAuthException(NodeAuthFailure.CLUSTER_ID);
    }
    String id = random.nextUuid().toString();
    SecretKey key = Hmac.sessionKey(shared, parts.getFirst(), id);
    Session session = new Session(shared, key, nowMs + LIFE_MS, new ReplayWindow());
    synchronized (this) {
      sessions.put(id, session);
    }
    return id + "." + Hmac.of(key, "welcome");
  }

  private static @Nullable NodeSecret shared(NodeSecrets secrets, String message, List<String> macs) {
    for (NodeSecret secret : secrets.all()) {
      String own = Hmac.of(secret.key(), "hello", message);
      if (macs.stream().anyMatch(mac -> Hmac.equal(mac, own))) {
        return secret;
      }
    }
    return null;
  }

  /** An authenticated request from a node of this cluster, whose body has not been verified yet. */
  public record Call(Role role, long number, String digest, SecretKey key) {
    /** Rejects a body that does not match the signed digest. */
    public void requireBody(byte[] body) throws NodeAuthException {
      if (!digest.equals(Hmac.digest(body))) {
        throw new NodeAuthException(NodeAuthFailure.BAD_MAC);
      }
    }

    /** Returns the value of the session header that signs the response. A null body is not covered by the signature. */
    public String signResponse(int status, byte @Nullable [] body) {
      String of = body == null ? Hmac.UNSIGNED_BODY : Hmac.digest(body);
      return of + "." + Hmac.of(key, "answer", Long.toString(number), Integer.toString(status), of);
    }
  }

  /** Verifies the signature from a request's session header. Each signature is accepted only once. */
  public Call check(NodeSecrets secrets, String method, String uri, String signature, long nowMs)
      throws NodeAuthException {
    String[] parts = signature.split("\\.", -1);
    if (parts.length != REQUEST_PARTS) {
      throw new NodeAuthException(NodeAuthFailure.NO_CREDENTIAL);
    }
    Session session = session(parts[0]);
    if (session == null || session.endMs() < nowMs || !secrets.all().contains(session.secret())) {
      throw new NodeAuthException(NodeAuthFailure.UNKNOWN_SESSION);
    }
    if (!Hmac.matches(parts[3], session.key(), "request", method, uri, parts[1], parts[2])) {
      throw new NodeAuthException(NodeAuthFailure.BAD_MAC);
    }
    long number = Long.parseLong(parts[1]); // The HMAC is valid, so a holder of the key wrote this number.
    if (!session.window().accept(number)) {
      throw new NodeAuthException(NodeAuthFailure.REPLAY);
    }
    return new Call(secrets.controllers().contains(session.secret()) ? Role.CONTROLLER : Role.BROKER, number, parts[2],
        session.key());
  }

  private synchronized @Nullable Session session(String id) {
    return sessions.get(id);
  }
}
