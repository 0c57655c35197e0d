package io.ottla.broker.storage;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.common.disk.DirectoryIo;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A journal file in an {@link IsolatedLogDirectory}. */
final class IsolatedJournalFile implements JournalFile {
  private final JournalFile disk;
  private final DirectoryIo io;

  IsolatedJournalFile(JournalFile disk, DirectoryIo io) {
    this.disk = disk;
    this.io = io;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    return io.read(() -> disk.read(target, position));
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    io.run(() -> disk.write(source, position));
  }

  @Override
  public void truncate(long size) throws IOException {
    io.run(() -> disk.truncate(size));
  }

  @Override
  public void force() throws IOException {
    io.run(disk::force);
  }

  @Override
  public void close() throws IOException {
    io.run(disk::close);
  }
}
