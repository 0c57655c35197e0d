package io.ottla.cluster.queues;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Checks the history of a queue with {@code "ordering":"key"} whose records never use up their deliveries.
 *
 * <p>A worker does not see when a lease starts or ends. For each key, the checker therefore computes the earliest times
 * at which a correct queue could have granted and ended each lease, and reports a delivery that arrived before then.
 * All times come from one monotonic clock of the clients. Delays, pauses, lost responses and the brokers' wall clocks
 * can therefore hide a violation, but cannot cause a false report.
 */
final class KeyOrderChecker {
  static final long NEVER = Long.MAX_VALUE;

  /** A record that the topic contains once. The numbers of a key's records increase with their offsets. */
  record Produced(int key, int number, long sentMs) {}

  enum Action {
    ACK,
    REJECT,
    /** A release, or the close of a share consumer. */
    RELEASE,
    /** The worker lets the lease expire. */
    NONE
  }

  /**
   * One delivery, and the worker's response to it.
   *
   * @param holder identifies a share consumer or one HTTP receive request
   * @param requestedMs a time before the lease started
   * @param sentMs a time before the worker sent its action, or {@link #NEVER}
   * @param confirmedMs a time after the broker confirmed the action, or {@link #NEVER} for any other outcome
   */
  record Delivery(int number, int count, String holder, long requestedMs, long receivedMs, Action action, long sentMs,
      long confirmedMs) {
    boolean settles() {
      return action == Action.ACK || action == Action.REJECT;
    }
  }

  private final long leaseMs;
  private final List<String> violations = new ArrayList<>();
  /** For each key, the earliest time at which its latest lease can have ended. */
  private final Map<Integer, Long> freeMs = new HashMap<>();
  /** For each key, the earliest time at which its latest record can have been settled. */
  private final Map<Integer, Long> settledMs = new HashMap<>();

  private KeyOrderChecker(long leaseMs) {
    this.leaseMs = leaseMs;
  }

  /** Returns the violations in the history of a queue that is now empty. */
  static List<String> check(Collection<Produced> records, Collection<Delivery> deliveries, long leaseMs) {
    KeyOrderChecker checker = new KeyOrderChecker(leaseMs);
    Map<Integer, List<Delivery>> byNumber = deliveries.stream().sorted(Comparator.comparingInt(Delivery::count))
        .collect(Collectors.groupingBy(Delivery::number, HashMap::new, Collectors.toList()));
    for (Produced record : records.stream().sorted(Comparator.comparingInt(Produced::number)).toList()) {
      List<Delivery> own = byNumber.getOrDefault(record.number(), List.of());
      byNumber.remove(record.number());
      checker.checkOrder(record, own);
      checker.checkLeases(record, own);
    }
    byNumber.values().forEach(unknown -> checker.violations.add("never produced: " + unknown));
    return checker.violations;
  }

  private void checkOrder(Produced record, List<Delivery> deliveries) {
    long previousSettledMs = settledMs.getOrDefault(record.key(), Long.MIN_VALUE);
    if (deliveries.stream().anyMatch(delivery -> delivery.receivedMs() < previousSettledMs)) {
      report("out of order", record, deliveries);
    }
    deliveries.stream().filter(Delivery::settles).mapToLong(Delivery::sentMs).min()
        .ifPresentOrElse(sentMs -> settledMs.put(record.key(), sentMs), () -> report("lost", record, deliveries));
  }

  private void checkLeases(Produced record, List<Delivery> deliveries) {
    // A share consumer names only the offset, so its late action may end its next lease of the same record.
    Map<String, Long> lateActions = new HashMap<>();
    long lastPossibleStartMs = NEVER;
    int previousCount = 0;
    for (Delivery delivery : deliveries) {
      long earliestMs = Math.max(record.sentMs(), freeMs.getOrDefault(record.key(), Long.MIN_VALUE));
      if (delivery.receivedMs() < earliestMs || delivery.count() == previousCount) {
        report("two leases", record, deliveries);
      }
      long startMs = Math.max(earliestMs, delivery.requestedMs());
      if (startMs > lastPossibleStartMs) {
        report("delivered after it was settled", record, deliveries);
      }
      long expiryMs = startMs + leaseMs;
      long actionMs = Math.min(delivery.sentMs(), lateActions.getOrDefault(delivery.holder(), NEVER));
      freeMs.put(record.key(), Math.clamp(actionMs, startMs, expiryMs));

      boolean late = delivery.confirmedMs() >= expiryMs || lateActions.containsKey(delivery.holder());
      if (late) {
        lateActions.put(delivery.holder(), actionMs);
      }
      if (delivery.settles()) {
        lastPossibleStartMs = Math.min(lastPossibleStartMs, late ? delivery.confirmedMs() : Long.MIN_VALUE);
      }
      previousCount = delivery.count();
    }
  }

  private void report(String violation, Produced record, List<Delivery> deliveries) {
    violations.add("%s: %s, %s; the key's previous lease ended at %s or later".formatted(violation, record, deliveries,
        freeMs.get(record.key())));
  }
}
