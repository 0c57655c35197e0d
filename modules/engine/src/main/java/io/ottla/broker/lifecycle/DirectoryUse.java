package io.ottla.broker.lifecycle;

/**
 * The disk usage of a log directory and the result of recovering its journal (write-ahead log).
 *
 * @param totalBytes the size of the disk, or 0 before the first measurement
 * @param freeBytes the usable free space on the disk
 * @param dataBytes the total size of the replicas' logs
 * @param journalCorruptions the number of corruptions found in the journal at start-up
 */
public record DirectoryUse(long totalBytes, long freeBytes, long dataBytes, int journalCorruptions) {
  /** The value before the directory has been opened. */
  public static final DirectoryUse UNKNOWN = new DirectoryUse(0, 0, 0, 0);
}
