package io.ottla.broker.records.direct;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RetryOrder} of a client that {@linkplain ProducerConnection#retriesUnchanged retries its batches
 * unchanged}. The batches are accepted in the order of their first arrival.
 *
 * <p>Such a client puts each rejected batch at the head of its queue, which reverses the batches that were in flight. A
 * new connection would accept them in that order, so the client must not be disconnected. Instead, this class
 * <em>skips</em> the batches that the client seems to have abandoned, for example after {@code delivery.timeout.ms}.
 * Later batches may overtake a skipped batch, so a retry of it must fail permanently.
 */
final class ExactRetryOrder implements RetryOrder {
  /** The most batches whose retry is awaited. */
  static final int MAX_BATCHES = ProducerConnection.MAX_REQUESTS;
  /** While the client retries one batch this often, it also retries all others that it has not abandoned. */
  static final int ABANDONED_AFTER_ROUNDS = 8;

  /** In the order of their first arrival. */
  private final List<Rejected> rejected = new ArrayList<>(1);
  /** The skipped batches, oldest first, with the connection's idle time when they were skipped. */
  private final SequencedMap<BatchFingerprint, Long> skipped = new LinkedHashMap<>();
  private long arrivals;
  private boolean anySettled;
  /** Since when all batches have been rejected only for their order. */
  private long blockedSinceMs = NEVER;
  /** The batches since then that were not retries. */
  private int blockedNewBatches;
  private long idleMsAtRejection;

  private static final class Rejected {
    final BatchFingerprint fingerprint;
    long lastArrival;
    /** The arrivals since {@link ExactRetryOrder#blockedSinceMs}. */
    int rounds;

    Rejected(BatchFingerprint fingerprint) {
      this.fingerprint = fingerprint;
    }
  }

  @Override
  public boolean allows(ByteBuffer batch) {
    return isOldest(BatchFingerprint.of(batch)) && !skipsRound();
  }

  boolean isOldest(BatchFingerprint fingerprint) {
    return !rejected.isEmpty() && rejected.getFirst().fingerprint.equals(fingerprint);
  }

  /**
   * Each round of rejections reverses the client's queue, and each accepted batch lets the client add a new batch at
   * the end. A busy client would add them at alternating ends, and never return to the right order. If batches are
   * still out of order after a round that accepted some, the next round is therefore rejected as a whole.
   */
  private boolean skipsRound() {
    return anySettled && rejected.getFirst().rounds == 0 && blockedSinceMs != NEVER;
  }

  @Override
  public boolean awaitsRetry() {
    return !rejected.isEmpty();
  }

  @Override
  public boolean removeSkipped(ByteBuffer batch) {
    return !skipped.isEmpty() && skipped.remove(BatchFingerprint.of(batch)) != null;
  }

  @Override
  public boolean reversesBatches() {
    return true;
  }

  @Override
  public int size() {
    return rejected.size() + skipped.size();
  }

  @Override
  public boolean isDrained(long idleMs) {
    return idleMs - idleMsAtRejection >= DRAINED_AFTER_IDLE_MS;
  }

  @Override
  public boolean isRetry(ByteBuffer batch) {
    BatchFingerprint fingerprint = BatchFingerprint.of(batch);
    return find(fingerprint) != null || skipped.containsKey(fingerprint);
  }

  @Override
  public void onRejected(ByteBuffer batch, boolean onlyForOrder, long nowMs, long idleMs) {
    BatchFingerprint fingerprint = BatchFingerprint.of(batch);
    Rejected entry = find(fingerprint);
    if (entry == null) {
      entry = add(fingerprint, idleMs);
      blockedNewBatches++;
    }
    entry.lastArrival = ++arrivals;
    entry.rounds++;
    idleMsAtRejection = idleMs;
    blockedSinceMs = Math.min(blockedSinceMs, nowMs);
    if (!onlyForOrder) {
      endBlockedPeriod();
    } else if (entry.rounds >= ABANDONED_AFTER_ROUNDS && isOverdue(nowMs)) {
      skip(one -> one.rounds == 0, idleMs);
      endBlockedPeriod();
    } else if (abandonsAllBatches(nowMs)) {
      skip(_ -> true, idleMs);
      endBlockedPeriod();
    }
  }

  @Override
  public boolean onSettled(ByteBuffer batch, long nowMs) {
    rejected.removeFirst();
    anySettled = true;
    endBlockedPeriod();
    return size() == 0;
  }

  @Override
  public boolean isStuck(long nowMs) {
    return false;
  }

  /**
   * Only a client that abandons its rejected batches can send more new batches than it has requests in flight. A client
   * that still retries its oldest batch may have more than the usual number in flight.
   */
  private boolean abandonsAllBatches(long nowMs) {
    boolean retriesOldest = !rejected.isEmpty() && rejected.getFirst().rounds > 0;
    return blockedNewBatches > (retriesOldest ? MAX_BATCHES : USUAL_IN_FLIGHT) && isOverdue(nowMs);
  }

  /**
   * The client sends a new batch only while all its retries are in flight. It has therefore abandoned the batches whose
   * rejection it has received, and probably the batch that arrived least recently.
   */
  private Rejected add(BatchFingerprint fingerprint, long idleMs) {
    while (!skipped.isEmpty() && idleMs - skipped.firstEntry().getValue() >= DRAINED_AFTER_IDLE_MS) {
      skipped.pollFirstEntry();
    }
    if (rejected.size() == MAX_BATCHES) {
      skip(Collections.min(rejected, Comparator.comparingLong(one -> one.lastArrival))::equals, idleMs);
    }
    rejected.add(new Rejected(fingerprint));
    return rejected.getLast();
  }

  private void skip(Predicate<Rejected> selected, long idleMs) {
    rejected.stream().filter(selected).forEach(one -> skipped.putLast(one.fingerprint, idleMs));
    rejected.removeIf(selected);
  }

  private @Nullable Rejected find(BatchFingerprint fingerprint) {
    return rejected.stream().filter(one -> one.fingerprint.equals(fingerprint)).findFirst().orElse(null);
  }

  private boolean isOverdue(long nowMs) {
    return blockedSinceMs != NEVER && nowMs - blockedSinceMs >= MAX_RETRY_WAIT_MS;
  }

  private void endBlockedPeriod() {
    blockedSinceMs = NEVER;
    blockedNewBatches = 0;
    rejected.forEach(one -> one.rounds = 0);
  }
}
