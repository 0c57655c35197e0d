package io.ottla.broker.storage;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.disk.DirectoryIo.Operation;
import io.ottla.common.fault.NodeFaults;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A fault-injection decorator for a log directory: writes hang, flushes are slow or fail, the disk is full, or
 * unflushed data is lost with the process. Checkpoints are flushed when they are written, so they are never lost, and
 * changes of file names take effect immediately. Thread-safe.
 */
public final class FaultyLogDirectory extends DecoratedLogDirectory {
  private final NodeFaults faults;

  private FaultyLogDirectory(LogDirectory disk, NodeFaults faults) {
    super(disk);
    this.faults = faults;
  }

  /** Returns the directory undecorated unless fault injection is enabled. */
  public static LogDirectory over(LogDirectory disk, NodeFaults faults) {
    return faults.isEnabled() ? new FaultyLogDirectory(disk, faults) : disk;
  }

  @Override
  <T extends @Nullable Object> T call(Access access, Operation<T> operation) throws IOException {
    if (access == Access.WRITE || access == Access.WRITE_AND_FLUSH) {
      faults.beforeWrite(directoryId());
    }
    if (access == Access.FLUSH || access == Access.WRITE_AND_FLUSH) {
      faults.beforeFlush();
    }
    return operation.run();
  }

  @Override
  public void writeOptionalCheckpoint(String name, byte[] content) throws IOException {
    if (faults.storage().full()) {
      throw new StorageFullException("no disk space for writing " + name);
    }
    super.writeOptionalCheckpoint(name, content);
  }

  @Override
  SegmentFile decorate(SegmentFile file) throws IOException {
    return new FaultySegmentFile(file, faults, directoryId());
  }

  @Override
  JournalFile decorate(JournalFile file) {
    return new FaultyJournalFile(file, faults, directoryId());
  }
}
