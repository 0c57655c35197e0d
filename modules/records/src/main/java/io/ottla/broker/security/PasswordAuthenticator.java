package io.ottla.broker.security;

import io.ottla.broker.admission.ThrottledException;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.User;
import io.ottla.common.time.MonotonicClock;
import io.ottla.formats.Backoff;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Password authentication with exponential back-off per user and client address. During back-off, a correct and a wrong
 * password get the same response, except on a connection that had already authenticated with the correct password.
 * Thread-safe.
 */
final class PasswordAuthenticator implements AutoCloseable {
  static final String WRONG = "The user name and password, or the API key and secret, are not valid.";
  private static final int MAX_VERIFIED = 10_000;

  private final Passwords passwords;
  private final MonotonicClock clock;
  private final FailedAttempts failures = new FailedAttempts();
  private final Map<Check, CompletableFuture<Boolean>> checks = new ConcurrentHashMap<>();
  /** The users whose passwords were verified and are therefore accepted from the cache. */
  private final Map<String, User> verified = new ConcurrentHashMap<>();
  /** The password that each connection last authenticated with. An entry is garbage-collected with its connection. */
  private final Map<Object, Accepted> connections = Collections.synchronizedMap(new WeakHashMap<>());

  /** The key under which concurrent requests with the same credentials share one hash computation. */
  private record Check(ByteBuffer fingerprint, @Nullable User user) {}

  /** An accepted password's HMAC, with the client address because a proxy uses one connection for many clients. */
  private record Accepted(ByteBuffer fingerprint, String host) {}

  PasswordAuthenticator(Passwords passwords, MonotonicClock clock) {
    this.passwords = passwords;
    this.clock = clock;
  }

  /**
   * Returns whether a cached, correct password may be accepted now. During the back-off after failed attempts, only a
   * connection that has already authenticated with the password may use it.
   */
  boolean admits(String name, ByteBuffer fingerprint, String host, Object connection) {
    Accepted accepted = new Accepted(fingerprint, host);
    if (accepted.equals(connections.get(connection))) {
      return true;
    }
    if (failures.waitMs(name, host, clock.millis()) > 0) {
      return false;
    }
    connections.put(connection, accepted);
    return true;
  }

  /**
   * Verifies a password. Blocks while the hash is computed.
   *
   * @param user null if there is no enabled user of this name
   * @throws OttlaException AUTHENTICATION_FAILED; THROTTLED during back-off; BUSY if too many passwords are waiting to
   *     be verified
   */
  VerifiedIdentity verify(String name, @Nullable User user, String password, ByteBuffer fingerprint, String host,
      Object connection) {
    // Forget the connection's password, or a client could test guesses on a connection that a proxy has authenticated
    // for another client.
    connections.remove(connection);
    requireNoBackOff(name, host);
    Check check = new Check(fingerprint, user);
    CompletableFuture<Boolean> result = checks.computeIfAbsent(check, _ -> start(name, user, password, host));
    try {
      boolean correct = result.join();
      if (user == null || !correct) {
        throw new RejectedCredentials(WRONG, name, user == null
            ? "unknown or disabled user"
            : user.hasPassword() ? "wrong password" : "the user has no password");
      }
    } finally {
      checks.remove(check, result);
    }
    if (verified.size() >= MAX_VERIFIED) {
      verified.clear();
    }
    verified.put(name, user);
    connections.put(connection, new Accepted(fingerprint, host));
    return VerifiedIdentity.of(user);
  }

  /**
   * Runs a fast verification, such as that of a SCRAM proof, under the same back-off as passwords. Like a cached
   * password, a success does not reset the failure count.
   */
  VerifiedIdentity withBackOff(String name, String host, Supplier<VerifiedIdentity> verification) {
    // The lock prevents concurrent guesses from all passing the check before the first failure is counted.
    synchronized (failures) {
      requireNoBackOff(name, host);
      try {
        return verification.get();
      } catch (RejectedCredentials e) {
        failures.failed(name, host, clock.millis());
        throw e;
      }
    }
  }

  private void requireNoBackOff(String name, String host) {
    long waitMs = failures.waitMs(name, host, clock.millis());
    if (waitMs > 0) {
      throw new ThrottledException("Too many authentication attempts for this user have failed from this address.",
          waitMs);
    }
  }

  private CompletableFuture<Boolean> start(String name, @Nullable User user, String password, String host) {
    try {
      return passwords.matches(user, password).thenApply(correct -> {
        if (correct) {
          failures.succeeded(name, host);
        } else {
          failures.failed(name, host, clock.millis());
        }
        return correct;
      });
    } catch (OttlaException busy) {
      // The verification queue is full. A correct password that is cached bypasses the queue, so BUSY reveals that the
      // guess was wrong. Count the attempt as a failure, so that the back-off applies.
      if (user != null && user.equals(verified.get(name))) {
        failures.failed(name, host, clock.millis());
      }
      throw busy;
    }
  }

  @Override
  public void close() {
    passwords.close();
  }

  /**
   * Exponential back-off against password guessing. After a few failures for one user from one address, each further
   * failure doubles the wait before the next attempt from that address. Other addresses can still authenticate as that
   * user. Thread-safe.
   */
  static final class FailedAttempts {
    private static final int FREE = 3;
    private static final Backoff BACKOFF = new Backoff(1_000, 60_000);
    /** Failures expire after this time, because authenticating with a cached password does not reset their count. */
    private static final long FORGET_AFTER_MS = 15 * 60_000;
    private static final int MAX_ENTRIES = 10_000;

    private record Source(String user, String host) {}

    private record Failures(int count, long nextMs) {}

    /** The recent failures. When the map is full, the oldest entry is evicted. */
    private final Map<Source, Failures> failures = new LinkedHashMap<>() {
      private static final long serialVersionUID = 1L;

      @Override
      protected boolean removeEldestEntry(Map.Entry<Source, Failures> eldest) {
        return size() > MAX_ENTRIES;
      }
    };

    /** Returns how long this user must wait before the next attempt from this address. */
    synchronized long waitMs(String user, String host, long nowMs) {
      Failures known = failures.get(new Source(user, host));
      return known == null ? 0 : Math.max(0, known.nextMs - nowMs);
    }

    synchronized void failed(String user, String host, long nowMs) {
      Source source = new Source(user, host);
      Failures before = failures.remove(source);
      int count = before == null || nowMs - before.nextMs > FORGET_AFTER_MS ? 1 : before.count + 1;
      long waitMs = count <= FREE ? 0 : BACKOFF.pauseMs(count - FREE - 1);
      failures.put(source, new Failures(count, nowMs + waitMs));
    }

    synchronized void succeeded(String user, String host) {
      failures.remove(new Source(user, host));
    }
  }
}
