package io.ottla.broker.log.guard;

import io.ottla.broker.log.guard.MinimumWindow.Young;
import io.ottla.common.record.WriteGuard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The producer sessions of one log, in least-recently-written order. Each session keeps its last five committed
 * requests and the uncommitted requests after them, so that a truncation restores its earlier state. Not thread-safe.
 */
final class SessionTable {

  static final long IDLE_MS = 86_400_000L;
  /** The number of most recent requests for which a retry gets the original offsets. */
  static final int REPLAYED = 5;
  /** The most requests of one session, even if they are uncommitted. */
  private static final int MAX_HISTORY = 1_024;
  private static final int SESSION_BYTES = 168;
  private static final int REQUEST_BYTES = 112;

  private final LinkedHashMap<UUID, History> sessions = new LinkedHashMap<>();
  private int requests;

  /** The requests of one session, oldest first. */
  private static final class History extends ArrayList<GuardEntry> {
    private static final long serialVersionUID = 1;
    /** The latest time of any request. Each broker stamps its own, so the last request may have an earlier one. */
    private long latestMs;

    History() {
      super(1);
    }
  }

  /** @param latestMs the latest time of any request of the session */
  record Evicted(long lastOffset, long latestMs) {}

  int sessions() {
    return sessions.size();
  }

  int requests() {
    return requests;
  }

  long bytes() {
    return (long) sessions.size() * SESSION_BYTES + (long) requests * REQUEST_BYTES;
  }

  boolean contains(UUID digest) {
    return sessions.containsKey(digest);
  }

  /** Returns whether another request of a known session would remove one that a truncation could need. */
  boolean isFull(UUID digest, long highWatermark) {
    List<GuardEntry> history = sessions.get(digest);
    return history != null && history.size() >= MAX_HISTORY && history.get(REPLAYED).endOffset() > highWatermark;
  }

  GuardMatch match(WriteGuard.Session request) {
    List<GuardEntry> history = sessions.get(request.digest());
    if (history == null || request.timeMs() - history.getLast().guard().timeMs() >= IDLE_MS) {
      return request.sequence() == 0 ? GuardMatch.NEW : new GuardMatch.Gap(0, 0);
    }
    WriteGuard.Session last = session(history.getLast());
    long endOffset = history.getLast().endOffset();
    if (request.epoch() < last.epoch()) {
      return new GuardMatch.Fenced(last.epoch(), endOffset);
    }
    long expected = request.epoch() == last.epoch() ? last.sequence() + 1 : 0;
    if (request.sequence() >= expected) {
      return request.sequence() == expected ? GuardMatch.NEW : new GuardMatch.Gap(expected, endOffset);
    }
    long age = last.sequence() - request.sequence();
    if (age < Math.min(REPLAYED, history.size())) {
      GuardEntry original = history.get(history.size() - 1 - (int) age);
      if (session(original).epoch() == request.epoch() && session(original).sequence() == request.sequence()) {
        return request.hasOtherContentThan(session(original)) ? new GuardMatch.Reused(original.endOffset())
            : new GuardMatch.Duplicate(List.of(original), original.endOffset());
      }
    }
    return new GuardMatch.Superseded(last.sequence(), endOffset);
  }

  /** Returns the base offset of the session's last request, or -1 if the session is unknown. */
  long lastOffset(UUID digest) {
    History history = sessions.get(digest);
    return history == null ? -1 : history.getLast().baseOffset();
  }

  boolean hasRequestFrom(long offset) {
    return sessions.values().stream().anyMatch(history -> history.getLast().baseOffset() >= offset);
  }

  private static WriteGuard.Session session(GuardEntry entry) {
    return (WriteGuard.Session) entry.guard();
  }

  void add(GuardEntry entry, long highWatermark) {
    UUID digest = entry.guard().digest();
    History history = sessions.get(digest);
    if (history == null) {
      history = new History();
    }
    sessions.putLast(digest, history);
    history.add(entry);
    history.latestMs = Math.max(history.latestMs, entry.guard().timeMs());
    requests++;
    prune(history, REPLAYED, highWatermark);
  }

  private void prune(List<GuardEntry> history, int kept, long highWatermark) {
    while (history.size() > MAX_HISTORY || (history.size() > kept && history.get(kept).endOffset() <= highWatermark)) {
      history.removeFirst();
      requests--;
    }
  }

  /**
   * Removes the requests that no truncation can make relevant again.
   *
   * @param active selects the sessions that keep five committed requests. The others keep only the last one, which is
   *     enough to recognize every retry.
   */
  void prune(long highWatermark, Young active) {
    for (History history : sessions.values()) {
      prune(history, isYoung(history, active) ? REPLAYED : 1, highWatermark);
      history.trimToSize();
    }
  }

  private static boolean isYoung(List<GuardEntry> history, Young young) {
    return young.contains(history.getLast().guard().timeMs(), history.getLast().baseOffset());
  }

  boolean holds(UUID digest, long baseOffset) {
    List<GuardEntry> history = sessions.get(digest);
    return history != null && history.stream().anyMatch(entry -> entry.baseOffset() == baseOffset);
  }

  /** Removes the session that has been idle longest, unless it is young. Returns null if it removes none. */
  @Nullable
  Evicted evict(Young young) {
    if (sessions.isEmpty() || isYoung(sessions.firstEntry().getValue(), young)) {
      return null;
    }
    History history = sessions.pollFirstEntry().getValue();
    requests -= history.size();
    return new Evicted(history.getLast().baseOffset(), history.latestMs);
  }

  void expire(long nowMs) {
    while (!sessions.isEmpty() && sessions.firstEntry().getValue().getLast().guard().timeMs() < nowMs - IDLE_MS) {
      evict(Young.NONE);
    }
  }

  /** Removes the sessions whose last request was at or before the time. */
  void removeUpTo(long timeMs) {
    removeByLastRequest(last -> last.guard().timeMs() <= timeMs);
  }

  /** Removes the sessions whose last request is below the offset. */
  void removeBelow(long offset) {
    removeByLastRequest(last -> last.baseOffset() < offset);
  }

  private void removeByLastRequest(Predicate<GuardEntry> filter) {
    sessions.values().removeIf(history -> filter.test(history.getLast()));
    requests = sessions.values().stream().mapToInt(List::size).sum();
  }

  /** Removes the requests at or after the offset. */
  void truncate(long offset) {
    List<History> left = new ArrayList<>(sessions.values());
    left.forEach(history -> history.removeIf(entry -> entry.baseOffset() >= offset));
    left.removeIf(List::isEmpty);
    left.sort(Comparator.comparingLong(history -> history.getLast().baseOffset()));
    sessions.clear();
    left.forEach(history -> sessions.put(history.getLast().guard().digest(), history));
    requests = left.stream().mapToInt(List::size).sum();
  }

  /** Passes the requests at or after the offset to the action, in an order in which {@link #add} restores them. */
  void forEach(long fromOffset, Consumer<GuardEntry> action) {
    for (List<GuardEntry> history : sessions.values()) {
      for (GuardEntry entry : history) {
        if (entry.baseOffset() >= fromOffset) {
          action.accept(entry);
        }
      }
    }
  }
}
