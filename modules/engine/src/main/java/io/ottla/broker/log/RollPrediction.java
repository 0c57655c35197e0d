package io.ottla.broker.log;

import io.ottla.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Predicts the segment rolls of a follower, which flush several files. */
public final class RollPrediction {
  private RollPrediction() {
  }

  /**
   * Returns whether appending the batches, which need not be valid, would roll a segment. The threading and failure
   * rules of an append apply.
   */
  public static boolean rolls(PartitionLog log, ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit();) {
      int left = batches.limit() - at;
      int size = left < BatchFormat.RECORDS ? 0 : BatchFormat.sizeInBytes(batches, at);
      if (size < BatchFormat.RECORDS || size > left) {
        return false; // the append rejects the batches
      }
      at += size;
    }
    LogSegments segments = log.segments();
    segments.checkUsable();
    try {
      return batches.hasRemaining() && segments.write().rolls(batches);
    } catch (IOException e) {
      throw segments.failed("cannot read the active segment", e);
    }
  }
}
