package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.segment.SegmentNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An append-only arena for the keys of an {@link OffsetMap}. The keys are on the heap until they are {@linkplain #spill
 * spilled} to a temporary file, which recovery deletes after a crash. Not thread-safe.
 */
final class KeyStore implements AutoCloseable {
  static final String FILE = "keys" + SegmentNames.CLEANED_SUFFIX;
  private static final int PAGE_BYTES = 16 * 1024;

  private final PartitionDirectory directory;
  private final List<byte[]> pages = new ArrayList<>();
  private @Nullable SegmentFile file;
  private long spilledBytes;
  private long heapBytes;

  KeyStore(PartitionDirectory directory) {
    this.directory = directory;
  }

  long heapBytes() {
    return heapBytes;
  }

  /** Stores a key and returns its position. */
  long add(byte[] key) {
    long position = spilledBytes + heapBytes;
    byte[] stored = withLength(key);
    for (int done = 0; done < stored.length;) {
      int at = (int) (heapBytes % PAGE_BYTES);
      if (at == 0) {
        pages.add(new byte[PAGE_BYTES]);
      }
      int bytes = Math.min(stored.length - done, PAGE_BYTES - at);
      System.arraycopy(stored, done, pages.getLast(), at, bytes);
      done += bytes;
      heapBytes += bytes;
    }
    return position;
  }

  /** Returns whether the key at a position that {@link #add} has returned equals the given key. */
  boolean matches(long position, byte[] key) throws IOException {
    byte[] expected = withLength(key);
    if (file != null && position < spilledBytes) {
      ByteBuffer found = ByteBuffer.allocate((int) Math.min(expected.length, spilledBytes - position));
      if (file.read(found, position) < found.capacity()) {
        throw new IOException(FILE + " is shorter than the " + spilledBytes + " bytes that were written");
      }
      return Arrays.equals(found.array(), expected);
    }
    // A different length ends the comparison before it can pass the last page.
    for (int done = 0; done < expected.length;) {
      long from = position - spilledBytes + done;
      int at = (int) (from % PAGE_BYTES);
      int bytes = Math.min(expected.length - done, PAGE_BYTES - at);
      if (!Arrays.equals(pages.get((int) (from / PAGE_BYTES)), at, at + bytes, expected, done, done + bytes)) {
        return false;
      }
      done += bytes;
    }
    return true;
  }

  private static byte[] withLength(byte[] key) {
    return ByteBuffer.allocate(Integer.BYTES + key.length).putInt(key.length).put(key).array();
  }

  /** Moves all keys from the heap to the file. After an exception, the store can only be closed. */
  void spill() throws IOException {
    if (file == null) {
      file = directory.open(FILE);
      file.truncate(0);
    }
    for (byte[] page : pages) {
      int bytes = (int) Math.min(PAGE_BYTES, heapBytes);
      file.append(ByteBuffer.wrap(page, 0, bytes));
      heapBytes -= bytes;
      spilledBytes += bytes;
    }
    pages.clear();
  }

  @Override
  public void close() throws IOException {
    pages.clear();
    SegmentFile spilled = file;
    file = null;
    if (spilled != null) {
      spilled.close();
      directory.delete(FILE);
    }
  }
}
