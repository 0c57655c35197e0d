package io.ottla.broker.log;

import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/**
 * Whole batches of one segment, as a region of its file. A slice is immutable and holds no resources. Its bytes change
 * only if the log is truncated below {@link #nextOffset}, which never happens below the high watermark. The first batch
 * may begin before the requested offset.
 */
public final class LogSlice {
  private final @Nullable SegmentFile file;
  private final long position;
  private final int size;
  private final long baseOffset;
  private final long nextOffset;
  private final int generation;

  LogSlice(@Nullable SegmentFile file, long position, int size, long baseOffset, long nextOffset, int generation) {
    this.file = file;
    this.position = position;
    this.size = size;
    this.baseOffset = baseOffset;
    this.nextOffset = nextOffset;
    this.generation = generation;
  }

  static LogSlice empty(long offset) {
    return new LogSlice(null, 0, 0, offset, offset, 0);
  }

  /** Returns how often the log had been truncated when this slice was created. */
  int generation() {
    return generation;
  }

  /** Returns the offset of the first record in the slice, or {@link #nextOffset} if the slice is empty. */
  public long baseOffset() {
    return baseOffset;
  }

  /** Returns the offset after the last record in the slice, at which the next read continues. */
  public long nextOffset() {
    return nextOffset;
  }

  public int sizeInBytes() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /** Reads the batches into a new heap buffer. Does not verify checksums; {@link LogReader#verified} does. */
  public ByteBuffer readFully() {
    ByteBuffer target = ByteBuffer.allocate(size);
    readInto(target);
    return target.flip();
  }

  /** Reads the header of the first batch, without verifying its checksum. The slice must not be empty. */
  public ByteBuffer readHeader() {
    ByteBuffer header = ByteBuffer.allocate(BatchFormat.RECORDS);
    read(header, BatchFormat.RECORDS);
    return header.flip();
  }

  /** Appends the batches to {@code target}, which must have enough space remaining. */
  public void readInto(ByteBuffer target) {
    read(target, size);
  }

  private void read(ByteBuffer target, int bytes) {
    if (file == null) {
      return;
    }
    ByteBuffer destination = target.slice(target.position(), bytes);
    try {
      int read = file.read(destination, position);
      if (read < bytes) {
        throw gone(new IOException("read " + read + " of " + bytes + " bytes"));
      }
    } catch (ClosedChannelException e) {
      throw gone(e);
    } catch (IOException e) {
      throw new LogFailedException("cannot read " + this, e);
    }
    target.position(target.position() + bytes);
  }

  private SliceGoneException gone(IOException cause) {
    return new SliceGoneException(this + " was removed while being read", cause);
  }

  @Override
  public String toString() {
    return "LogSlice[" + baseOffset + ".." + nextOffset + ") in " + (file == null ? "no file" : file.name());
  }
}
