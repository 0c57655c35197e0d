package io.ottla.broker.storage;

import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.fault.NodeFaults;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A fault-injection decorator for a segment file in a {@link FaultyLogDirectory}. While the fault that drops unflushed
 * data is active, appends and truncations stay in memory until the next flush, so a SIGKILL loses them. Closing the
 * file writes them out, which simulates write-back by the operating system. The fsync itself runs outside the lock, so
 * that appends can continue. The threading rules of {@link SegmentFile} apply.
 */
final class FaultySegmentFile implements SegmentFile {
  private final SegmentFile disk;
  private final NodeFaults faults;
  private final UUID directory;
  /**
   * The length of the underlying file's valid prefix; any bytes after it are logically truncated. This field and the
   * following fields are guarded by {@code this}.
   */
  private long kept;
  private byte[] tail = new byte[0];
  private int tailLength;
  private boolean closed;

  FaultySegmentFile(SegmentFile disk, NodeFaults faults, UUID directory) throws IOException {
    this.disk = disk;
    this.faults = faults;
    this.directory = directory;
    this.kept = disk.size();
  }

  @Override
  public String name() {
    return disk.name();
  }

  @Override
  public synchronized long size() {
    return kept + tailLength;
  }

  @Override
  public synchronized long modifiedMs() throws IOException {
    return tailLength > 0 ? Long.MAX_VALUE : disk.modifiedMs();
  }

  @Override
  public void append(ByteBuffer source) throws IOException {
    faults.beforeWrite(directory);
    extend(source);
  }

  /** Overwritten bytes reach the underlying file immediately. Bytes beyond the end are treated as an append. */
  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    faults.beforeWrite(directory);
    synchronized (this) {
      requireOpen();
      int overwritten = (int) Math.min(source.remaining(), size() - position);
      if (overwritten > 0) {
        writeBack();
        disk.write(source.slice(source.position(), overwritten), position);
        source.position(source.position() + overwritten);
      }
      extend(source);
    }
  }

  private synchronized void extend(ByteBuffer source) throws IOException {
    requireOpen();
    if (faults.storage().full()) {
      throw new StorageFullException("no disk space for writing " + name(), new IOException("No space left on device "
          + "(fault)"));
    }
    if (!faults.storage().dropUnforced()) {
      writeBack();
      disk.append(source);
      kept = disk.size();
      return;
    }
    int count = source.remaining();
    if (tail.length < tailLength + count) {
      tail = Arrays.copyOf(tail, Math.max(tailLength + count, tail.length * 2));
    }
    source.get(tail, tailLength, count);
    tailLength += count;
    if (ThreadLocalRandom.current().nextInt(100) < faults.storage().writeBackPercent() && disk.size() == kept) {
      writeBackFirst(ThreadLocalRandom.current().nextInt(tailLength + 1));
    }
  }

  /**
   * Simulates partial write-back: writes the first {@code count} buffered bytes to the file without a flush. They may
   * end at any byte.
   */
  private void writeBackFirst(int count) throws IOException {
    disk.append(ByteBuffer.wrap(tail, 0, count));
    System.arraycopy(tail, count, tail, 0, tailLength - count);
    tailLength -= count;
    kept = disk.size();
  }

  @Override
  public synchronized int read(ByteBuffer target, long position) throws IOException {
    int read = 0;
    if (position < kept) {
      int limit = target.limit();
      target.limit((int) Math.min(limit, target.position() + kept - position));
      read = disk.read(target, position);
      target.limit(limit);
    }
    long inTail = position + read - kept;
    if (inTail >= 0 && inTail < tailLength) {
      int count = (int) Math.min(target.remaining(), tailLength - inTail);
      target.put(tail, (int) inTail, count);
      read += count;
    }
    return read;
  }

  @Override
  public synchronized void truncate(long size) throws IOException {
    if (size > kept + tailLength) {
      throw new IllegalArgumentException("cannot truncate " + name() + " of " + size() + " bytes to " + size);
    }
    tailLength = (int) Math.max(0, size - kept);
    kept = Math.min(kept, size);
    if (!faults.storage().dropUnforced()) {
      writeBack();
    }
  }

  @Override
  public void flush() throws IOException {
    faults.beforeFlush();
    synchronized (this) {
      requireOpen();
      writeBack();
    }
    disk.flush();
  }

  private void requireOpen() throws ClosedChannelException {
    if (closed) {
      throw new ClosedChannelException();
    }
  }

  private void writeBack() throws IOException {
    if (disk.size() > kept) {
      disk.truncate(kept);
    }
    if (tailLength > 0) {
      disk.append(ByteBuffer.wrap(tail, 0, tailLength));
      kept = disk.size();
      tailLength = 0;
    }
  }

  @Override
  public void renameTo(String newName) throws IOException {
    disk.renameTo(newName);
  }

  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      writeBack();
      closed = true;
    }
    disk.close();
  }
}
