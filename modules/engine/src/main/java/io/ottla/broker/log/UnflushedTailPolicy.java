package io.ottla.broker.log;

/** Determines how recovery handles the tail of a log: records that are readable but not known to have been flushed. */
public enum UnflushedTailPolicy {
  /**
   * Copies the records to a new segment, so that they reach the disk even if an earlier fsync failed. The tail is small
   * if the log is flushed frequently. Falls back to {@link #FLUSH} if the disk has no space for the copy.
   */
  COPY,
  /** Like {@link #COPY}, but recovery fails if the disk has no space for the copy. */
  COPY_OR_FAIL,
  /**
   * Flushes the existing file. This does not guarantee durability after a failed fsync, and is intended for logs that
   * rely on the page cache anyway.
   */
  FLUSH
}
