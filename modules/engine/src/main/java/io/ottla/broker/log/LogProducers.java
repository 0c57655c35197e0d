package io.ottla.broker.log;

import io.ottla.broker.log.guard.GuardTracker;
import io.ottla.broker.log.guard.SessionPage;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.broker.log.producer.ProducerStates;
import io.ottla.broker.log.producer.ProducerTracker;
import io.ottla.broker.log.producer.ProducerTracker.OnReset;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.ProducerHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The producer state of a {@link PartitionLog}: lookups, eviction, expiry, and the transfer to a follower whose log is
 * reset. The threading and failure rules of the log apply.
 */
public final class LogProducers implements ReplicaLog.Producers {
  private final LogSegments segments;
  private final ProducerTracker producers;
  private final GuardTracker guards;
  private final LogTruncation truncation;

  LogProducers(LogSegments segments, ProducerTracker producers, GuardTracker guards, LogTruncation truncation) {
    this.segments = segments;
    this.producers = producers;
    this.guards = guards;
    this.truncation = truncation;
  }

  /** Returns the state of the producers in memory, which include all that have an open transaction. */
  public ProducerStates states() {
    return producers.states();
  }

  /** Returns the state of a producer, even if it was evicted, or null if it is unknown or has expired. */
  public @Nullable ProducerEntry find(long producerId) {
    return statesWith(producerId).entry(producerId);
  }

  ProducerStates statesWith(long producerId) {
    try {
      return producers.statesWith(producerId);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot read the state of evicted producer " + producerId, e);
    }
  }

  /**
   * Returns when the earliest open transaction wrote its first batch, or empty if none is open. This is the broker's
   * time if this replica appended the batch as the leader, and otherwise the time of the replication.
   */
  public OptionalLong oldestOpenTransactionMs() {
    return producers.states().transactions().oldestStartMs();
  }

  /** See {@link ProducerTracker#forgottenAfterMs}. */
  public OptionalLong forgottenAfterMs(ProducerHeader header) {
    return producers.forgottenAfterMs(header);
  }

  /** See {@link ProducerTracker#needsCleanup}. */
  public boolean needsCleanup(long evictionCutoffMs, long expiryCutoffMs) {
    return producers.needsCleanup(evictionCutoffMs, expiryCutoffMs);
  }

  /** See {@link ProducerTracker#evict}. The caller must serialize this call with the other changes to the log. */
  public void evict(long cutoffMs) {
    segments.checkUsable();
    try {
      producers.evict(cutoffMs);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot evict producers", e);
    }
  }

  /** See {@link ProducerTracker#expire}. The caller must serialize this call with the other changes to the log. */
  public void expire(long cutoffMs) {
    segments.checkUsable();
    try {
      producers.expire(cutoffMs, segments.logEndOffset());
    } catch (IOException e) {
      throw segments.failed("cannot expire producers", e);
    }
  }

  /** See {@link ProducerTracker#entries}. */
  public long entries() {
    return producers.entries();
  }

  /** See {@link ProducerTracker#isSnapshotOld}. */
  public boolean isSnapshotOld() {
    return producers.isSnapshotOld();
  }

  /**
   * Stores the producers and the request markers if their snapshot is old. The caller must serialize this call with the
   * other changes to the log.
   */
  public void snapshotIfOld() {
    segments.checkUsable();
    try {
      if (producers.isSnapshotOld()) {
        producers.checkpoint(segments.logEndOffset());
        guards.checkpoint(segments.logEndOffset());
      }
    } catch (IOException e) {
      throw segments.failed("cannot write the producer snapshot", e);
    }
  }

  // ---- transfer to a follower

  /** See {@link ProducerTracker#page} and {@link SessionPage#of}. */
  public ByteBuffer page(ProducerCursor cursor, long highWatermark, int maxBytes) {
    segments.checkUsable();
    if (cursor.isAtSessions()) {
      return guards.page(cursor.sinceOffset(), cursor.startOffset(), maxBytes).encode();
    }
    try {
      return producers.page(cursor, highWatermark, maxBytes);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot read the state of evicted producers", e);
    }
  }

  /** See {@link ProducerTracker#export}. The caller must serialize this call with the changes to the log. */
  public ProducerCursor export(ProducerCursor cursor, int maxBytes, Consumer<ByteBuffer> pages) {
    segments.checkUsable();
    try {
      return producers.export(cursor, maxBytes, pages);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot read the state of evicted producers", e);
    }
  }

  @Override
  public ProducerCursor stageProducers(ProducerCursor cursor, ByteBuffer page) {
    segments.checkUsable();
    try {
      truncation.finishReset(); // otherwise, recovery would install an incomplete transfer
      if (cursor.isAtSessions()) {
        SessionPage sessions = SessionPage.decode(page);
        guards.stage(sessions);
        return cursor.afterSessions(sessions.endOffset());
      }
      if (cursor.startsTransfer()) {
        guards.startTransfer(); // the next step deletes all staged files
      }
      return producers.stage(cursor, page);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException e) {
      throw segments.failed("cannot store the leader's producer state", e);
    }
  }

  @Override
  public boolean hasLostKeys() {
    return guards.state().hasLostKeys();
  }

  @Override
  public void resetWithStagedProducers(long offset) {
    truncation.resetTo(offset, producers.hasStaged() || guards.hasStaged() ? OnReset.INSTALL : OnReset.DROP);
  }

  @Override
  public void resetWithoutProducers(long offset, boolean keysLost) {
    segments.checkUsable();
    try {
      truncation.finishReset(); // its recovery needs the files that the next step deletes
      producers.startTransfer();
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException e) {
      throw segments.failed("cannot prepare the reset to offset " + offset, e);
    }
    guards.stageGap(keysLost);
    truncation.resetTo(offset, OnReset.INSTALL);
  }
}
