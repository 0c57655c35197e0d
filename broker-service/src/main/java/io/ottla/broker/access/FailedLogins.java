package io.ottla.broker.access;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Slows down who guesses passwords: after some failures for a user from one address, each further one doubles the time
 * until the next try from there. Others log in as that user all the same. Any thread.
 */
final class FailedLogins {
  private static final int FREE = 3;
  private static final long FIRST_MS = 1_000;
  private static final long LONGEST_MS = 60_000;
  /** A cached password does not reset the count, so the count expires instead. */
  private static final long FORGET_AFTER_MS = 15 * 60_000;
  private static final int MAX_ENTRIES = 10_000;

  private record Source(String user, String host) {}

  private record Failures(int count, long nextMs) {}

  /** The oldest go first when there are too many. */
  private final Map<Source, Failures> failures = new LinkedHashMap<>() {
    private static final long serialVersionUID = 1L;

    @Override
    protected boolean removeEldestEntry(Map.Entry<Source, Failures> eldest) {
      return size() > MAX_ENTRIES;
    }
  };

  /** How long until this user may try again from this address. */
  synchronized long waitMs(String user, String host, long nowMs) {
    Failures known = failures.get(new Source(user, host));
    return known == null ? 0 : Math.max(0, known.nextMs - nowMs);
  }

  synchronized void failed(String user, String host, long nowMs) {
    Source source = new Source(user, host);
    Failures before = failures.remove(source);
    int count = before == null || nowMs - before.nextMs > FORGET_AFTER_MS ? 1 : before.count + 1;
    long waitMs = count <= FREE ? 0 : Math.min(LONGEST_MS, FIRST_MS << Math.min(10, count - FREE - 1));
    failures.put(source, new Failures(count, nowMs + waitMs));
  }

  synchronized void succeeded(String user, String host) {
    failures.remove(new Source(user, host));
  }
}
