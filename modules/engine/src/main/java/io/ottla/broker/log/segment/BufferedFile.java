package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * An index file with a write buffer, because writing one entry costs half as much CPU time as writing a small batch.
 * Readers see the buffered entries. A crash or {@link #close} discards them, and recovery rebuilds them from the
 * batches. Any thread may read, but only the appending thread may flush.
 */
final class BufferedFile implements SegmentFile {
  static final int MAX_BYTES = 256;
  private static final byte[] EMPTY = {};

  private final SegmentFile file;
  private volatile Buffer buffer;

  /** The bytes that follow the first {@code start} bytes, which are in the file. */
  @SuppressWarnings("ArrayRecordComponent") // never changed after construction, never compared
  private record Buffer(long start, byte[] bytes) {
    long end() {
      return start + bytes.length;
    }
  }

  BufferedFile(SegmentFile file) throws IOException {
    this.file = file;
    this.buffer = new Buffer(file.size(), EMPTY);
  }

  @Override
  public String name() {
    return file.name();
  }

  @Override
  public long size() {
    return buffer.end();
  }

  @Override
  public void append(ByteBuffer source) throws IOException {
    if (buffer.bytes().length + source.remaining() > MAX_BYTES) {
      writeBuffer();
    }
    Buffer before = buffer;
    byte[] bytes = Arrays.copyOf(before.bytes(), before.bytes().length + source.remaining());
    source.get(bytes, before.bytes().length, source.remaining());
    buffer = new Buffer(before.start(), bytes);
  }

  /**
   * Writes the buffered bytes, without a flush.
   *
   * @throws StorageFullException if the disk is full; the bytes then stay in the buffer
   */
  void writeBuffer() throws IOException {
    Buffer pending = buffer;
    if (pending.bytes().length > 0) {
      try {
        file.append(ByteBuffer.wrap(pending.bytes()));
      } catch (StorageFullException e) {
        file.truncate(pending.start());
        throw e;
      }
      buffer = new Buffer(pending.end(), EMPTY);
    }
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    writeBuffer();
    try {
      file.write(source, position);
    } finally {
      buffer = new Buffer(file.size(), EMPTY);
    }
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    Buffer pending = buffer;
    int inFile = Math.clamp(pending.start() - position, 0, target.remaining());
    int read = inFile == 0 ? 0 : file.read(target.slice(target.position(), inFile), position);
    target.position(target.position() + read);
    int inBuffer = read < inFile ? 0 : Math.clamp(pending.end() - position - read, 0, target.remaining());
    if (inBuffer > 0) {
      target.put(pending.bytes(), (int) (position + read - pending.start()), inBuffer);
    }
    return read + inBuffer;
  }

  @Override
  public void truncate(long size) throws IOException {
    Buffer before = buffer;
    if (size > before.start() && size <= before.end()) {
      buffer = new Buffer(before.start(), Arrays.copyOf(before.bytes(), (int) (size - before.start())));
    } else {
      file.truncate(size);
      buffer = new Buffer(size, EMPTY);
    }
  }

  @Override
  public void flush() throws IOException {
    writeBuffer();
    file.flush();
  }

  /** Like {@link #flush}, but leaves the buffered bytes out if the disk is full. */
  void flushWhatFits() throws IOException {
    writeIfSpace();
    file.flush();
  }

  /** Writes the buffered bytes unless the disk is full. */
  void writeIfSpace() throws IOException {
    try {
      writeBuffer();
    } catch (StorageFullException e) {
      // The file has a valid prefix of the entries, as after a crash.
    }
  }

  @Override
  public void renameTo(String newName) throws IOException {
    file.renameTo(newName);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
