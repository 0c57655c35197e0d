package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/**
 * A lazily created index file, which makes new partitions cheaper. Recovery rebuilds a missing index from the batches.
 * The threading rules of {@link SegmentFile} apply.
 */
final class LazyFile implements SegmentFile {
  private final PartitionDirectory directory;
  private String name;
  private volatile @Nullable SegmentFile file;
  private volatile boolean closed;

  LazyFile(PartitionDirectory directory, String name) {
    this.directory = directory;
    this.name = name;
  }

  private synchronized SegmentFile opened() throws IOException {
    SegmentFile opened = file;
    if (opened == null) {
      if (closed) {
        throw new ClosedChannelException();
      }
      opened = directory.open(name);
      file = opened;
    }
    return opened;
  }

  @Override
  public synchronized String name() {
    SegmentFile opened = file;
    return opened == null ? name : opened.name();
  }

  @Override
  public long size() throws IOException {
    SegmentFile opened = file;
    return opened == null ? 0 : opened.size();
  }

  @Override
  public void append(ByteBuffer source) throws IOException {
    opened().append(source);
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    opened().write(source, position);
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    SegmentFile opened = file;
    if (opened == null && closed) {
      throw new ClosedChannelException();
    }
    return opened == null ? 0 : opened.read(target, position);
  }

  @Override
  public void truncate(long size) throws IOException {
    if (file != null || size > 0) {
      opened().truncate(size);
    }
  }

  @Override
  public void flush() throws IOException {
    SegmentFile opened = file;
    if (opened != null) {
      opened.flush();
    }
  }

  @Override
  public synchronized void renameTo(String newName) throws IOException {
    SegmentFile opened = file;
    if (opened != null) {
      opened.renameTo(newName);
    }
    name = newName;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    SegmentFile opened = file;
    if (opened != null) {
      opened.close();
    }
  }
}
