package io.ottla.broker.storage;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.fault.NodeFaults;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A fault-injection decorator for a journal file in a {@link FaultyLogDirectory}. While the fault that drops unflushed
 * data is active, writes stay in memory until the file is flushed, read, truncated or closed.
 */
final class FaultyJournalFile implements JournalFile {
  private final JournalFile disk;
  private final NodeFaults faults;
  private final UUID directory;
  private final List<Write> unflushed = new ArrayList<>();

  private record Write(ByteBuffer bytes, long position) {}

  FaultyJournalFile(JournalFile disk, NodeFaults faults, UUID directory) {
    this.disk = disk;
    this.faults = faults;
    this.directory = directory;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    writeBack();
    return disk.read(target, position);
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    faults.beforeWrite(directory);
    writeNow(source, position);
  }

  private synchronized void writeNow(ByteBuffer source, long position) throws IOException {
    if (faults.storage().full()) {
      throw new StorageFullException("no disk space for writing the journal",
          new IOException("No space left on device (fault)"));
    }
    unflushed.add(new Write(ByteBuffer.allocate(source.remaining()).put(source).flip(), position));
    if (!faults.storage().dropUnforced()) {
      writeBack();
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    writeBack();
    disk.truncate(size);
  }

  @Override
  public void flush() throws IOException {
    faults.beforeFlush();
    writeBack();
    disk.flush();
  }

  private synchronized void writeBack() throws IOException {
    while (!unflushed.isEmpty()) {
      Write next = unflushed.removeFirst();
      disk.write(next.bytes(), next.position());
    }
  }

  @Override
  public void close() throws IOException {
    try (disk) {
      writeBack();
    }
  }
}
