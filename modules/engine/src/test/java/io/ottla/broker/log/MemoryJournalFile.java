package io.ottla.broker.log;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;

/**
 * A file of the journal on a {@link MemoryDisk}. Every write needs room, as where a file system never writes in place.
 */
final class MemoryJournalFile {
  private static final int PAGE = 64;

  private final MemoryDisk disk;
  private byte[] current = {};
  private byte[] forced = {};
  /** Pages that the next force writes. One that fails leaves them as they are on the disk, and takes them for clean. */
  private final BitSet dirty = new BitSet();

  MemoryJournalFile(MemoryDisk disk) {
    this.disk = disk;
  }

  MemoryJournalFile copyTo(MemoryDisk otherDisk) {
    MemoryJournalFile copy = new MemoryJournalFile(otherDisk);
    copy.current = current.clone();
    copy.forced = forced.clone();
    copy.dirty.or(dirty);
    return copy;
  }

  /** Forced pages stay; of the others any do. */
  void losePower(Random random) {
    BitSet written = new BitSet();
    dirty.stream().filter(_ -> random.nextInt(3) > 0).forEach(written::set);
    writeBack(written, random.nextBoolean() ? current.length : forced.length);
    current = forced.clone();
  }

  private void writeBack(BitSet pages, int size) {
    if (forced.length != size) {
      forced = Arrays.copyOf(forced, size);
    }
    int end = Math.min(size, current.length);
    pages.stream().map(page -> page * PAGE).filter(from -> from < end)
        .forEach(from -> System.arraycopy(current, from, forced, from, Math.min(PAGE, end - from)));
    dirty.clear();
  }

  JournalFile handle() {
    return new Handle();
  }

  private final class Handle implements JournalFile {
    private volatile boolean closed;

    private void checkOpen() throws ClosedChannelException {
      if (closed) {
        throw new ClosedChannelException();
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      synchronized (disk) {
        checkOpen();
        disk.failReadIfAsked();
        int count = Math.clamp(current.length - position, 0, target.remaining());
        target.put(current, (int) Math.min(position, current.length), count);
        return count;
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      synchronized (disk) {
        checkOpen();
        disk.failWriteIfAsked();
        int room = disk.takeRoom(source.remaining());
        if (room < source.remaining()) { // a disk allocates whole pages
          room = (int) Math.max(0, (position + room) / PAGE * PAGE - position);
        }
        int end = (int) position + room;
        if (end > current.length) {
          current = Arrays.copyOf(current, end);
        }
        source.get(current, (int) position, room);
        dirty.set((int) position / PAGE, Math.ceilDiv(end, PAGE));
        if (source.hasRemaining()) {
          throw new StorageFullException("no room for the journal", new IOException("No space left on device"));
        }
        disk.step();
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      synchronized (disk) {
        checkOpen();
        current = Arrays.copyOf(current, (int) size);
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
          dirty.clear();
          throw e;
        }
        disk.step();
        if (disk.forcesJournal()) {
          writeBack(dirty, current.length);
        }
        disk.step();
      }
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
