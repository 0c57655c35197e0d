package io.ottla.broker.storage;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.disk.DirectoryIo.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A decorator that routes every file operation of a log directory through its {@link DirectoryIo}. Callers therefore
 * never block the carrier thread of a virtual thread, and a hung operation is detected as a stall of this directory.
 * This class is thread-safe.
 */
public final class IsolatedLogDirectory extends DecoratedLogDirectory {
  private final DirectoryIo io;

  public IsolatedLogDirectory(LogDirectory disk, DirectoryIo io) {
    super(disk);
    this.io = io;
  }

  @Override
  <T extends @Nullable Object> T call(Access access, Operation<T> operation) throws IOException {
    return access == Access.READ ? io.read(operation) : io.call(operation);
  }

  @Override
  SegmentFile decorate(SegmentFile file) {
    return new IsolatedSegmentFile(file, io);
  }

  @Override
  JournalFile decorate(JournalFile file) {
    return new IsolatedJournalFile(file, io);
  }

  /** Runs file operations on the directory's I/O threads, except for the name and size, which are held in memory. */
  private record IsolatedSegmentFile(SegmentFile disk, DirectoryIo io) implements SegmentFile {
    @Override
    public String name() {
      return disk.name();
    }

    @Override
    public long size() throws IOException {
      return disk.size();
    }

    @Override
    public long modifiedMs() throws IOException {
      return io.read(disk::modifiedMs);
    }

    @Override
    public void append(ByteBuffer source) throws IOException {
      io.run(() -> disk.append(source));
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      io.run(() -> disk.write(source, position));
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return io.read(() -> disk.read(target, position));
    }

    @Override
    public void truncate(long size) throws IOException {
      io.run(() -> disk.truncate(size));
    }

    @Override
    public void flush() throws IOException {
      io.run(disk::flush);
    }

    @Override
    public void renameTo(String newName) throws IOException {
      io.run(() -> disk.renameTo(newName));
    }

    @Override
    public void close() throws IOException {
      io.run(disk::close);
    }
  }

  private record IsolatedJournalFile(JournalFile disk, DirectoryIo io) implements JournalFile {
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
    public void flush() throws IOException {
      io.run(disk::flush);
    }

    @Override
    public void close() throws IOException {
      io.run(disk::close);
    }
  }
}
