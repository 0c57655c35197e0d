package io.ottla.broker.storage;

import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.disk.DirectoryIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** A segment file in an {@link IsolatedLogDirectory}. The name and the size are held in memory and need no hand-off. */
final class IsolatedSegmentFile implements SegmentFile {
  private final SegmentFile disk;
  private final DirectoryIo io;

  IsolatedSegmentFile(SegmentFile disk, DirectoryIo io) {
    this.disk = disk;
    this.io = io;
  }

  @Override
  public String name() {
    return disk.name();
  }

  @Override
  public long size() throws IOException {
    return disk.size();
  }

  @Override
  public void append(ByteBuffer source) throws IOException {
    io.run(() -> disk.append(source));
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    return io.read(() -> disk.read(target, position));
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
    return io.read(() -> disk.transferTo(position, count, target));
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
  public void renameTo(String newName) throws IOException {
    io.run(() -> disk.renameTo(newName));
  }

  @Override
  public void close() throws IOException {
    io.run(disk::close);
  }
}
