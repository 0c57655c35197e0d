package io.ottla.broker.log;

import io.ottla.broker.log.port.CheckpointDirectory;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The cleaner checkpoint of a log: how far the log has been compacted, and its {@linkplain LogDeletion#removalHorizon
 * removal horizon}. The compacted offset may be too low, which is safe because compacting a range twice does no harm.
 * Only the appending thread changes the values; any thread may read them.
 */
public final class CleanerPoint {
  private static final String FILE = "cleaner-checkpoint";
  private static final String KIND = "cleaner";
  /** The lines that every later version writes. Version 0.2 writes and reads only the first line. */
  private static final int LINES = 6;

  private final CheckpointDirectory directory;
  private volatile State state = new State(0, 0, 0, PendingRemovals.NONE);
  private boolean unsaved;
  private long seenAtMs;
  private long seenEndOffset;

  private record State(long offset, long resolvedOffset, long removalHorizon, PendingRemovals pending) {
    State upTo(long end) {
      return new State(Math.min(offset, end), Math.min(resolvedOffset, end), removalHorizon, pending);
    }

    State withHorizon(long horizon) {
      return new State(offset, resolvedOffset, horizon, pending);
    }
  }

  CleanerPoint(CheckpointDirectory directory) {
    this.directory = directory;
  }

  static CleanerPoint load(CheckpointDirectory directory, long logEndOffset) throws IOException {
    CleanerPoint point = new CleanerPoint(directory);
    List<String> lines = ChecksummedText.decode(KIND, directory.readCheckpoint(FILE));
    if (lines != null) {
      long[] values = lines.stream().mapToLong(Long::parseLong).toArray();
      point.state = values.length < LINES ? new State(values[0], 0, 0, new PendingRemovals(-1, -1, -1, null, -1, true))
          : new State(values[0], values[1], values[2],
              new PendingRemovals(values[3], values[4], values[5], null, -1, values.length > LINES && values[6] == 1));
      point.changeLater(point.state.upTo(logEndOffset));
    }
    return point;
  }

  /** Returns the first dirty offset, which is the first offset that has not been compacted. */
  public long offset() {
    return state.offset();
  }

  /**
   * Returns the offset below which no record depends on a later tombstone or marker: deleted and aborted records are
   * gone, and committed batches are no longer transactional. Version 0.2 did not establish this.
   */
  long resolvedOffset() {
    return state.resolvedOffset();
  }

  long removalHorizon() {
    return state.removalHorizon();
  }

  public PendingRemovals pending() {
    return state.pending();
  }

  /**
   * Durably records a complete compaction pass.
   *
   * @param rewrittenOffset the end of the segments that the pass has rewritten
   */
  public void moveTo(long newOffset, long rewrittenOffset, PendingRemovals pending) throws IOException {
    change(new State(newOffset, Math.max(resolvedOffset(), Math.min(newOffset, rewrittenOffset)), removalHorizon(),
        pending));
  }

  /**
   * Returns when the cleaner first saw the uncompacted record at an offset, or a later time. Only the cleaner's thread
   * may call this method.
   */
  public long seenSinceMs(long dirtyOffset, long endOffset, long nowMs) {
    if (dirtyOffset >= seenEndOffset) {
      seenAtMs = nowMs;
      seenEndOffset = endOffset;
    }
    return seenAtMs;
  }

  /**
   * Returns an offset below which the cleaner saw all records before a time, or 0. Only the cleaner's thread may call
   * this method.
   */
  public long seenBefore(long timeMs) {
    return seenAtMs < timeMs ? seenEndOffset : 0;
  }

  void setRemovalHorizon(long horizon) throws IOException {
    change(state.withHorizon(horizon));
  }

  /** Lowers the removal horizon to at most the offset. The change is durable after {@link #save}. */
  void limitRemovalHorizon(long logEndOffset) {
    changeLater(state.withHorizon(Math.min(removalHorizon(), logEndOffset)));
  }

  /** Durably lowers the checkpoint to at most {@code newOffset}, so that later records count as uncompacted. */
  void lower(long newOffset) throws IOException {
    change(state.upTo(newOffset));
  }

  /** Writes the changes that are not durable yet. Must be called before an append. */
  void save() throws IOException {
    if (unsaved) {
      change(state);
    }
  }

  private void changeLater(State next) {
    unsaved |= !next.equals(state);
    state = next;
  }

  private void change(State next) throws IOException {
    if (unsaved || !next.equals(state)) {
      PendingRemovals pending = next.pending();
      directory.writeCheckpoint(FILE,
          ChecksummedText.encode(KIND, LongStream.of(next.offset(), next.resolvedOffset(), next.removalHorizon(),
              pending.expiryMs(), pending.expiryOffset(), pending.producerId(), pending.oldMarkers() ? 1 : 0)
              .mapToObj(Long::toString).toList()));
      state = next;
      unsaved = false;
    }
  }
}
