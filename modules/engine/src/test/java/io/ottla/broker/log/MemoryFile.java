package io.ottla.broker.log;

import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;

/** A file of {@link MemoryDisk}: what a running process sees, and what a power cut is sure to leave. */
final class MemoryFile {
  /** Small, so that batches of a few records lie across several. */
  private static final int PAGE = 64;

  private final MemoryDisk disk;
  private final MemoryDisk.Directory directory;
  private volatile String name;
  /** The content, followed by spare capacity, so that an append does not copy the whole file. */
  private byte[] current = {};
  private int size;
  private byte[] forced = {};
  /** The lowest size since the last force: bytes from there on may be old, new or missing after a power cut. */
  private int lowest;
  /**
   * Pages that a force failed to write. They can be read, and count as clean: the next forces leave them out, until
   * they are written again.
   */
  private final BitSet lost = new BitSet();
  /** Pages that were overwritten since the last flush. A power cut leaves each with its old or its new content. */
  private final BitSet overwritten = new BitSet();

  MemoryFile(MemoryDisk disk, MemoryDisk.Directory directory, String name) {
    this.disk = disk;
    this.directory = directory;
    this.name = name;
  }

  MemoryFile copyTo(MemoryDisk otherDisk, MemoryDisk.Directory otherDirectory) {
    MemoryFile copy = new MemoryFile(otherDisk, otherDirectory, name);
    copy.setContent(Arrays.copyOf(current, size));
    copy.forced = forced.clone();
    copy.lowest = lowest;
    copy.lost.or(lost);
    copy.overwritten.or(overwritten);
    return copy;
  }

  /** Returns the bytes that a running process sees. Changing the array changes the file. */
  byte[] content() {
    if (current.length != size) {
      current = Arrays.copyOf(current, size);
    }
    return current;
  }

  void setContent(byte[] content) {
    current = content;
    size = content.length;
  }

  /** Forced bytes stay; of the others any prefix does, ending in zeros or in what was there before. */
  void losePower(Random random) {
    overwritten.stream().filter(_ -> random.nextBoolean()).forEach(lost::set);
    overwritten.clear();
    current = onDisk();
    lost.clear();
    int keep = lowest + random.nextInt(Math.max(size, forced.length) - lowest + 1);
    byte[] left = Arrays.copyOf(Arrays.copyOf(current, Math.min(keep, size)), keep);
    // Writes reach the disk in any order: from some point on it holds what was there before, if anything.
    int written = Math.min(keep, size);
    int from = random.nextInt(3) == 0 ? lowest + random.nextInt(written - lowest + 1) : written;
    for (int i = from; i < keep; i++) {
      left[i] = i < forced.length ? forced[i] : 0;
    }
    if (random.nextInt(3) == 0) {
      losePages(left, random);
    }
    setContent(left);
    forced = left;
    lowest = left.length;
  }

  /** The present content as a force leaves it. */
  private byte[] onDisk() {
    byte[] content = Arrays.copyOf(current, size);
    lost.stream().forEach(page -> {
      for (int i = page * PAGE; i < Math.min((page + 1) * PAGE, content.length); i++) {
        content[i] = i < forced.length ? forced[i] : 0;
      }
    });
    return content;
  }

  private static int pages(int bytes) {
    return (bytes + PAGE - 1) / PAGE;
  }

  /** Pages reach the disk in any order too: of those that are not forced some do, and leave holes before them. */
  private void losePages(byte[] left, Random random) {
    for (int page = lowest / PAGE * PAGE; page < left.length; page += PAGE) {
      if (random.nextInt(4) == 0) {
        for (int i = Math.max(page, lowest); i < Math.min(page + PAGE, left.length); i++) {
          left[i] = i < forced.length ? forced[i] : 0;
        }
      }
    }
  }

  /** A handle of the file under the name it was found by. */
  SegmentFile handle(String foundAs) {
    name = foundAs;
    return new Handle();
  }

  private final class Handle implements SegmentFile {
    private volatile boolean closed;

    private void checkOpen() throws ClosedChannelException {
      if (closed) {
        throw new ClosedChannelException();
      }
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public long size() throws IOException {
      synchronized (disk) {
        checkOpen();
        return size;
      }
    }

    @Override
    public void append(ByteBuffer source) throws IOException {
      synchronized (disk) {
        checkOpen();
        disk.failWriteIfAsked();
        int wanted = source.remaining();
        int room = disk.takeRoom(wanted);
        int at = size;
        size += room;
        if (size > current.length) {
          current = Arrays.copyOf(current, 2 * size);
        }
        source.get(current, at, room);
        lost.clear(at / PAGE, pages(at + room));
        if (room < wanted) {
          throw new StorageFullException("no room for " + wanted + " bytes",
              new IOException("No space left on device"));
        }
        disk.step();
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      synchronized (disk) {
        checkOpen();
        int at = (int) position;
        int count = Math.min(source.remaining(), size - at);
        if (count > 0) {
          disk.failWriteIfAsked();
          current = current.clone(); // after a power cut, the flushed content is the same array
          source.get(current, at, count);
          lost.clear(at / PAGE, pages(at + count));
          overwritten.set(at / PAGE, pages(at + count));
          disk.step();
        }
        if (source.hasRemaining()) {
          append(source);
        }
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      synchronized (disk) {
        checkOpen();
        disk.failReadIfAsked();
        int count = (int) Math.max(0, Math.min(target.remaining(), size - position));
        if (count > 0) {
          target.put(current, (int) position, count);
        }
        return count;
      }
    }

    @Override
    public void truncate(long newSize) throws IOException {
      synchronized (disk) {
        checkOpen();
        if (newSize > size) {
          throw new IllegalArgumentException("cannot cut " + size + " bytes to " + newSize);
        }
        disk.step();
        size = (int) newSize;
        lost.clear(size / PAGE, Math.max(size / PAGE, lost.length()));
        lowest = Math.min(lowest, size);
        disk.step();
      }
    }

    @Override
    public void flush() throws IOException {
      synchronized (disk) {
        checkOpen();
        try {
          disk.failForceIfAsked();
        } catch (IOException e) {
          lost.set(lowest / PAGE, pages(size));
          lost.or(overwritten);
          throw e;
        }
        disk.step();
        forced = onDisk();
        overwritten.clear();
        lowest = forced.length;
        disk.step();
      }
    }

    @Override
    public void renameTo(String newName) throws IOException {
      checkOpen();
      directory.rename(MemoryFile.this, name, newName);
      name = newName;
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
