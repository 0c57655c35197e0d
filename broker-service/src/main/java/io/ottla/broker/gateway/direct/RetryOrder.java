package io.ottla.broker.gateway.direct;

import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Decides which batch may be appended after a partition has temporarily rejected batches without sequence numbers from
 * one connection. The client will retry these batches, so a later batch that was already in flight must not overtake
 * them. Retries are recognized by their contents, and clients retry in one of two ways:
 *
 * <ul>
 * <li>The Java client sends each batch again unchanged, but in any order. The oldest rejected batch is accepted, then
 * the second oldest, and so on.
 * <li>librdkafka returns the records to a sorted queue, and builds a longer batch that starts with the oldest ones.
 * That batch skips the records whose rejection the client has not received yet. It is therefore accepted only if the
 * previous batch also started with the oldest records: responses arrive in order, so the client has received all
 * rejections.
 * </ul>
 *
 * <p>If neither rule applies for some time, the order is {@linkplain #isStuck stuck}. Not thread-safe.
 */
final class RetryOrder {
  /** The default of the Java client's {@code max.in.flight.requests.per.connection}. */
  static final int MAX_BATCHES = 5;
  /** How long a recognizable retry may take. By default, clients back off for at most a second. */
  static final long MAX_RETRY_WAIT_MS = 3_000;
  /** After this idle time, the client has received the rejections and has nothing in flight. */
  static final long DRAINED_AFTER_IDLE_MS = 2_000;
  private static final long NEVER = Long.MAX_VALUE;

  /** The oldest rejected batches, in the order of their first arrival. */
  private final List<Fingerprint> rejected = new ArrayList<>(1);
  /** Whether the client also has rejected records that are not in the list. */
  private boolean incomplete;
  private boolean previousWasOldest;
  private long oldestSeenMs;
  private long blockedSinceMs = NEVER;
  private int blockedBatches;
  private long idleMsAtRejection;

  /** Identifies the records of a batch, which need not be valid. */
  private record Fingerprint(long baseTimestamp, int bytes, int checksum) {
    static Fingerprint of(ByteBuffer batch, int bytes) {
      if (bytes < BatchFormat.RECORDS) {
        return new Fingerprint(0, bytes, 0);
      }
      CRC32C crc = new CRC32C();
      crc.update(batch.slice(batch.position() + BatchFormat.RECORDS, bytes - BatchFormat.RECORDS));
      return new Fingerprint(batch.getLong(batch.position() + BatchFormat.BASE_TIMESTAMP), bytes, (int) crc.getValue());
    }

    boolean starts(ByteBuffer batch) {
      return batch.remaining() >= bytes && equals(of(batch, bytes));
    }

    boolean isShorterThan(ByteBuffer batch) {
      return bytes < batch.remaining();
    }
  }

  /** Returns an instance that recognizes no retry, and so allows no batch. */
  static RetryOrder unknown() {
    RetryOrder order = new RetryOrder();
    order.incomplete = true;
    return order;
  }

  /** Returns whether the batch starts with the client's oldest unwritten record, and skips none. */
  boolean allows(ByteBuffer batch) {
    return startsWithOldest(batch) && (previousWasOldest || !rejected.getFirst().isShorterThan(batch));
  }

  /** Returns whether the client has had nothing in flight since the last rejection. */
  boolean isDrained(long idleMs) {
    return idleMs - idleMsAtRejection >= DRAINED_AFTER_IDLE_MS;
  }

  /** Returns whether the batch starts with a rejected batch. */
  boolean isRetry(ByteBuffer batch) {
    return indexOf(batch) >= 0;
  }

  /**
   * Records a temporary rejection.
   *
   * @param onlyForOrder whether the batch was rejected only because {@link #allows} returned false
   */
  void onRejected(ByteBuffer batch, boolean onlyForOrder, long nowMs, long idleMs) {
    int index = indexOf(batch);
    if (index >= 0) {
      incomplete |= rejected.get(index).isShorterThan(batch);
    } else if (incomplete || rejected.size() == MAX_BATCHES) {
      incomplete = true;
    } else {
      index = rejected.size();
      rejected.add(Fingerprint.of(batch, batch.remaining()));
    }
    previousWasOldest = index == 0;
    oldestSeenMs = previousWasOldest ? nowMs : oldestSeenMs;
    blockedSinceMs = onlyForOrder ? Math.min(blockedSinceMs, nowMs) : NEVER;
    blockedBatches = onlyForOrder ? blockedBatches + 1 : 0;
    idleMsAtRejection = idleMs;
  }

  /**
   * Records that an {@linkplain #allows allowed} batch was appended or permanently rejected.
   *
   * @return whether the client's later batches arrive in order, so that this instance is no longer needed
   */
  boolean onSettled(ByteBuffer batch, long nowMs) {
    boolean rebuilt = rejected.removeFirst().isShorterThan(batch);
    previousWasOldest = false;
    oldestSeenMs = nowMs;
    blockedSinceMs = NEVER;
    blockedBatches = 0;
    return rebuilt || (rejected.isEmpty() && !incomplete);
  }

  /**
   * Returns whether batches are rejected only for their order, and no batch is likely to be allowed. The client may
   * have given up on the oldest batch, or may compress its records differently in each attempt.
   */
  boolean isStuck(long nowMs) {
    // A slow acknowledgement delays the rejections behind it, so time alone says nothing about the Java client.
    boolean overdue = nowMs - Math.min(blockedSinceMs, oldestSeenMs) >= MAX_RETRY_WAIT_MS
        && (incomplete || blockedBatches > 2 * MAX_BATCHES);
    return blockedBatches > 0 && (rejected.isEmpty() || overdue);
  }

  private boolean startsWithOldest(ByteBuffer batch) {
    return !rejected.isEmpty() && rejected.getFirst().starts(batch);
  }

  private int indexOf(ByteBuffer batch) {
    for (int i = 0; i < rejected.size(); i++) {
      if (rejected.get(i).starts(batch)) {
        return i;
      }
    }
    return -1;
  }
}
