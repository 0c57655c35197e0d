package io.ottla.common.metadata.remote;

import org.jspecify.annotations.Nullable;

/**
 * The committed part of a partition in the bucket. The manifest may still list objects below the start offset.
 *
 * @param generation the {@link RemoteTopic#generation} in which the log was last committed
 * @param manifest the manifest's key below the bucket's prefix, or null before the first upload
 * @param startOffset the log start offset that clients see
 * @param endOffset the offset after the last uploaded record, and at least {@code startOffset}
 * @param lastEpoch the leader epoch of the record before {@code endOffset}, or -1 if it is unknown
 * @param bytes the size of the manifest's objects
 */
public record RemoteLog(long generation, @Nullable String manifest, long startOffset, long endOffset, int lastEpoch,
    long bytes) {
  public static final int NO_EPOCH = -1;
  public static final int MAX_KEY_LENGTH = 512;

  public RemoteLog {
    if (generation < 0 || startOffset < 0 || endOffset < startOffset || lastEpoch < NO_EPOCH || bytes < 0
        || (manifest == null ? endOffset > startOffset : manifest.length() > MAX_KEY_LENGTH)) {
      throw new IllegalArgumentException("invalid remote log of generation " + generation + " with offsets "
          + startOffset + " to " + endOffset + ", epoch " + lastEpoch + " and " + bytes + " bytes");
    }
  }

  /** Returns the log of a partition that has committed nothing. */
  public static RemoteLog none(long generation) {
    return new RemoteLog(generation, null, 0, 0, NO_EPOCH, 0);
  }

  public boolean isEmpty() {
    return startOffset == endOffset;
  }

  /** Returns this log with its start raised to at least {@code offset}. A start beyond the end also raises the end. */
  public RemoteLog startingAt(long offset) {
    if (offset <= startOffset) {
      return this;
    }
    return new RemoteLog(generation, manifest, offset, Math.max(offset, endOffset),
        offset > endOffset ? NO_EPOCH : lastEpoch, offset >= endOffset ? 0 : bytes);
  }
}
