package io.ottla.broker.log;

import io.ottla.broker.log.producer.ProducerBatch;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A partition's log as replication sees it. Called by one thread at a time, under the partition's lock. Storage that
 * fails throws an unchecked exception, after which the replica is unusable.
 */
public interface ReplicaLog {
  /** The random id given when this log was created from nothing. */
  UUID incarnation();

  /** First readable offset. */
  long logStartOffset();

  /** Offset of the next record. */
  long logEndOffset();

  /** Everything below it survives a power cut. Never above the log end offset, and lowered by a truncation. */
  long durableOffset();

  /**
   * Epoch of the last record; of the newest known epoch if there is no record; -1 for a log that never held anything.
   */
  int lastEpoch();

  /** Where the largest epoch not above this one ends here. */
  EpochEnd endOffsetForEpoch(int epoch);

  /**
   * Records that a leader's epoch begins at the log end offset. The epoch is durable on return or, on a full disk,
   * before the next append. Repeating the call changes nothing.
   */
  void startEpoch(int epoch);

  /**
   * Where a batch that an idempotent producer sends is already; null if it is not known to be a repetition. It may not
   * be committed yet.
   *
   * @param batch what a producer sent, not checked yet
   */
  @Nullable
  ProducerBatch duplicateOf(ByteBuffer batch);

  /**
   * Appends what producers sent: checks every batch down to its records, gives offsets, epoch and, if the topic wants
   * it, the time, all stamped into the buffer in place, and writes. All batches or none. A batch of an idempotent
   * producer must come alone and continue what the producer wrote before; whether it repeats something is to be asked
   * before.
   *
   * @param batches whole batches from position to limit; the position stays
   * @param leaderEpoch must have been started with {@link #startEpoch}
   * @param nowMs the time for records, to compare timestamps with, or to replace them
   * @throws io.ottla.common.error.OttlaException when a batch is refused; nothing was appended
   */
  AppendResult appendAsLeader(ByteBuffer batches, int leaderEpoch, long nowMs);

  /**
   * Appends what a leader sent, byte for byte. An empty log takes a first batch that begins before its end and reaches
   * it, since the leader's log starts inside that batch; the log then starts at the batch, until the caller raises it
   * again.
   *
   * @param leaderEpoch epoch of that leader; no batch may have a higher one
   * @throws io.ottla.common.error.OttlaException CORRUPT_BATCH when the bytes are not sound batches that go on exactly
   *     at the log end, with epochs that never fall
   */
  AppendResult appendAsFollower(ByteBuffer batches, int leaderEpoch);

  /**
   * Removes all batches with an offset at or above this one, and all epochs that start there or later; durable on
   * return. A batch that straddles the offset goes as a whole. An offset below the log start resets the log to it.
   *
   * @return the log end offset now
   * @throws io.ottla.common.error.OttlaException STORAGE_FULL if a checkpoint finds no space; the log is unchanged
   */
  long truncateTo(long offset);

  /**
   * Moves the log start forward, durable on return; a lower offset changes nothing. The start may lie inside a batch.
   * Segments wholly below it leave the log.
   *
   * @param highWatermark the start never passes it
   * @return the log start offset now
   */
  long raiseLogStart(long offset, long highWatermark);

  /**
   * Drops everything and starts again, empty, at the offset; durable on return, and finished after a crash in between.
   *
   * @throws io.ottla.common.error.OttlaException STORAGE_FULL if a checkpoint finds no space; the log is unchanged
   */
  void resetTo(long offset);
}
