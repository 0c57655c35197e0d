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

/** The sessions at the node that is called. They live in its memory only. Any thread. */
public final class ServedSessions {
  private static final long LIFE_MS = 3_600_000;
  private static final int MAX_SESSIONS = 4_096;
  private static final int HELLO_PARTS = 2;
  /** Two secrets of controllers and two of brokers. */
  private static final int MAX_SEALS = 4;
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

  /** @param random cannot be foreseen */
  public ServedSessions(RandomSource random) {
    this.random = random;
  }

  /**
   * Begins a session.
   *
   * @param clusterId empty while it is unknown
   * @return the answer to the caller
   */
  public String begin(NodeSecrets secrets, String clusterId, String hello, long nowMs)
      throws RefusedCallerException {
    List<String> parts = List.of(hello.split("\\.", -1));
    if (parts.size() <= HELLO_PARTS || parts.size() > HELLO_PARTS + MAX_SEALS) {
      throw new RefusedCallerException(Refusal.NO_CREDENTIAL);
    }
    NodeSecret shared = shared(secrets, String.join(".", parts.subList(0, HELLO_PARTS)),
        parts.subList(HELLO_PARTS, parts.size()));
    if (shared == null) {
      throw new RefusedCallerException(Refusal.BAD_MAC);
    }
    String theirs = parts.get(1);
    if (!theirs.isEmpty() && !clusterId.isEmpty() && !theirs.equals(Hmac.text(clusterId))) {
      throw new RefusedCallerException(Refusal.CLUSTER_ID);
    }
    String id = random.nextUuid().toString();
    SecretKey key = Hmac.sessionKey(shared, parts.getFirst(), id);
    Session session = new Session(shared, key, nowMs + LIFE_MS, new ReplayWindow());
    synchronized (this) {
      sessions.put(id, session);
    }
    return id + "." + Hmac.of(key, "welcome");
  }

  private static @Nullable NodeSecret shared(NodeSecrets secrets, String said, List<String> seals) {
    for (NodeSecret secret : secrets.all()) {
      String own = Hmac.of(secret.key(), "hello", said);
      if (seals.stream().anyMatch(seal -> Hmac.equal(seal, own))) {
        return secret;
      }
    }
    return null;
  }

  /** A request of a node of this cluster, whose body is still to be checked. */
  public record Call(Role role, long number, String digest, SecretKey key) {
    /** Refuses a body that is not the one that was sent. */
    public void requireBody(byte[] body) throws RefusedCallerException {
      if (!digest.equals(Hmac.digest(body))) {
        throw new RefusedCallerException(Refusal.BAD_MAC);
      }
    }

    /** What the answer carries. */
    public String answer(int status, byte @Nullable [] body) {
      String of = body == null ? Hmac.UNSIGNED_BODY : Hmac.digest(body);
      return of + "." + Hmac.of(key, "answer", Long.toString(number), Integer.toString(status), of);
    }
  }

  /**
   * Lets a request pass, once.
   *
   * @param signature what it carries
   */
  public Call check(NodeSecrets secrets, String method, String uri, String signature, long nowMs)
      throws RefusedCallerException {
    String[] parts = signature.split("\\.", -1);
    if (parts.length != REQUEST_PARTS) {
      throw new RefusedCallerException(Refusal.NO_CREDENTIAL);
    }
    Session session = session(parts[0]);
    if (session == null || session.endMs() < nowMs || !secrets.all().contains(session.secret())) {
      throw new RefusedCallerException(Refusal.UNKNOWN_SESSION);
    }
    if (!Hmac.matches(parts[3], session.key(), "request", method, uri, parts[1], parts[2])) {
      throw new RefusedCallerException(Refusal.BAD_MAC);
    }
    long number = Long.parseLong(parts[1]); // a holder of the key has written it
    if (!session.window().accept(number)) {
      throw new RefusedCallerException(Refusal.REPLAY);
    }
    return new Call(secrets.controllers().contains(session.secret()) ? Role.CONTROLLER : Role.BROKER, number, parts[2],
        session.key());
  }

  private synchronized @Nullable Session session(String id) {
    return sessions.get(id);
  }
}
