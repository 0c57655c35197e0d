package io.ottla.broker.log;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/**
 * A new file that is made when something is to be in it. For indexes only: those of a small log say nothing, a start
 * makes what is not there, and what a power cut takes is made anew from the batches. Thread rule as for any
 * {@link SegmentFile}.
 */
final class LateFile implements SegmentFile {
  private final PartitionDirectory directory;
  private String name;
  private volatile @Nullable SegmentFile file;
  private volatile boolean closed;

  LateFile(PartitionDirectory directory, String name) {
    this.directory = directory;
    this.name = name;
  }

  private synchronized SegmentFile made() throws IOException {
    SegmentFile made = file;
    if (made == null) {
      if (closed) {
        throw new ClosedChannelException();
      }
      made = directory.open(name);
      file = made;
    }
    return made;
  }

  @Override
  public synchronized String name() {
    SegmentFile made = file;
    return made == null ? name : made.name();
  }

  @Override
  public long size() throws IOException {
    SegmentFile made = file;
    return made == null ? 0 : made.size();
  }

  @Override
  public void append(ByteBuffer source) throws IOException {
    made().append(source);
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    SegmentFile made = file;
    if (made == null && closed) {
      throw new ClosedChannelException();
    }
    return made == null ? 0 : made.read(target, position);
  }

  @Override
  public void truncate(long size) throws IOException {
    if (file != null || size > 0) {
      made().truncate(size);
    }
  }

  @Override
  public void force() throws IOException {
    SegmentFile made = file;
    if (made != null) {
      made.force();
    }
  }

  @Override
  public synchronized void renameTo(String newName) throws IOException {
    SegmentFile made = file;
    if (made != null) {
      made.renameTo(newName);
    }
    name = newName;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    SegmentFile made = file;
    if (made != null) {
      made.close();
    }
  }
}
