package io.ottla.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks order by key from the workers' view alone: a key has one unexpired lease, and no record is delivered after a
 * later one of its key and partition, unless a redrive has reopened it. All times are true times.
 */
final class OrderChecker {
  private static final int UNORDERED = -1;

  private final Consumer<String> violations;
  private final Map<String, List<Held>> leases = new HashMap<>();
  /** By key and partition, the highest offset that the queue has delivered while it was ordered. */
  private final Map<Line, Long> highest = new HashMap<>();
  private final Map<Position, Line> reopened = new HashMap<>();
  /** For each record that a redrive may have reopened, the same since the record's first delivery after that. */
  private final Map<Position, Long> highestSinceReopened = new HashMap<>();
  private final Set<Position> dead = new HashSet<>();
  private final Set<Position> redriven = new HashSet<>();
  private final Set<Position> removed = new HashSet<>();
  private int changes;
  private boolean ordered;
  private boolean redriving;
  private int checked;

  private record Position(int partition, long offset) {}

  private record Line(String key, int partition) {}

  private static final class Held {
    final Message message;
    final int period;
    long fromMs;
    long untilMs;

    Held(Message message, int period) {
      this.message = message;
      this.period = period;
    }
  }

  OrderChecker(Consumer<String> violations) {
    this.violations = violations;
  }

  void setOrdered(boolean byKey) {
    changes++;
    ordered = byKey;
  }

  /** Identifies the current setting. The rules apply to a request if it starts and ends in one ordered period. */
  int period() {
    return ordered ? changes : UNORDERED;
  }

  /** Returns the number of deliveries to which the rules have applied. */
  int checked() {
    return checked;
  }

  private boolean isCurrent(int period) {
    return ordered && period == changes;
  }

  /** @param period the {@link #period} in which the request was sent */
  void delivered(Message message, int period, long fromMs, long untilMs) {
    if (message.record().key() == null) {
      return;
    }
    Held lease = new Held(message, isCurrent(period) ? period : UNORDERED);
    checked += isCurrent(period) ? 1 : 0;
    leasesOf(message).removeIf(other -> position(other.message).equals(position(message)));
    leasesOf(message).add(lease);
    hold(lease, fromMs, untilMs, false);
    if (!Copies.areIn(message.lease().partition())) {
      checkOrder(message, isCurrent(period));
    }
  }

  private void checkOrder(Message message, boolean counts) {
    Position position = position(message);
    Line line = new Line(key(message), position.partition());
    if (redriven.remove(position)) {
      reopened.put(position, line);
      highestSinceReopened.put(position, position.offset());
    }
    long later = highestSinceReopened.getOrDefault(position, highest.getOrDefault(line, 0L));
    if (later > position.offset()) {
      violations.accept(position + " is delivered after offset " + later + " of " + line);
    }
    if (counts) {
      highest.merge(line, position.offset(), Math::max);
      highestSinceReopened
          .replaceAll((one, offset) -> line.equals(reopened.get(one)) ? Math.max(offset, position.offset()) : offset);
    }
  }

  /** The queue has accepted the extension of a lease. */
  void extended(Message message, long fromMs, long untilMs) {
    leasesOf(message).stream().filter(one -> one.message.lease().equals(message.lease()))
        .forEach(lease -> hold(lease, fromMs, untilMs, true));
  }

  private void hold(Held lease, long fromMs, long untilMs, boolean extension) {
    lease.fromMs = fromMs;
    lease.untilMs = untilMs;
    for (Held other : leasesOf(lease.message)) {
      boolean applies = isCurrent(lease.period) || (extension && isCurrent(other.period));
      if (other != lease && applies && other.fromMs < untilMs && fromMs < other.untilMs && isKnown(other)
          && isKnown(lease)) {
        violations.accept("The key " + key(lease.message) + " has leases on " + position(other.message) + " and "
            + position(lease.message));
      }
    }
  }

  /** The queue cannot learn the key of a removed record that it has leased before it became ordered. */
  private boolean isKnown(Held lease) {
    return isCurrent(lease.period) || !removed.contains(position(lease.message));
  }

  /** A request that may end a record's lease was sent. */
  void givenUp(Message message) {
    leasesOf(message).removeIf(one -> one.message.lease().equals(message.lease()));
  }

  void removed(int partition, long offset) {
    removed.add(new Position(partition, offset));
  }

  void deadLettered(int partition, long offset) {
    dead.add(new Position(partition, offset));
    if (redriving) {
      redriven.add(new Position(partition, offset));
    }
  }

  /** A redrive starts or has ended. */
  void setRedriving(boolean running) {
    redriving = running;
    redriven.addAll(dead);
  }

  /** A seek has ended all leases, and replays the topic. */
  void sought() {
    leases.clear();
    highest.clear();
    highestSinceReopened.clear();
  }

  private List<Held> leasesOf(Message message) {
    return leases.computeIfAbsent(key(message), _ -> new ArrayList<>());
  }

  private static String key(Message message) {
    byte[] key = message.record().key();
    return key == null ? "" : new String(key, UTF_8);
  }

  private static Position position(Message message) {
    return new Position(message.lease().partition(), message.lease().offset());
  }
}
