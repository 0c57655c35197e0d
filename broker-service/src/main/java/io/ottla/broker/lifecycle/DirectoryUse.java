package io.ottla.broker.lifecycle;

/**
 * How full a log directory is, and what its recovery found.
 *
 * @param totalBytes size of the disk, 0 before it was looked at
 * @param freeBytes what of it can be written
 * @param dataBytes size of the replicas' logs
 * @param journalCorruptions corruptions of the journal found at the start
 */
public record DirectoryUse(long totalBytes, long freeBytes, long dataBytes, int journalCorruptions) {
  /** Not known yet. */
  public static final DirectoryUse UNKNOWN = new DirectoryUse(0, 0, 0, 0);
}
