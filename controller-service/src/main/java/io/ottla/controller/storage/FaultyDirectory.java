package io.ottla.controller.storage;

import io.ottla.common.fault.NodeFaults;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A fault-injecting {@link Directory} decorator. It can delay or fail flushes, simulate a full disk, and lose unflushed
 * data when the process exits. Creating, renaming and deleting files takes effect immediately. The threading rules of
 * {@link Directory} and {@link DiskFile} apply.
 */
final class FaultyDirectory implements Directory {
  private final Directory disk;
  private final NodeFaults faults;
  /** The unflushed pages of each file by name, shared by all open handles of the file. */
  private final Map<String, UnflushedPages> unflushed = new ConcurrentHashMap<>();

  private FaultyDirectory(Directory disk, NodeFaults faults) {
    this.disk = disk;
    this.faults = faults;
  }

  /** Wraps the directory if fault injection is enabled, and otherwise returns it unchanged. */
  static Directory over(Directory disk, NodeFaults faults) {
    return faults.isEnabled() ? new FaultyDirectory(disk, faults) : disk;
  }

  @Override
  public String path() {
    return disk.path();
  }

  @Override
  public List<String> names() {
    return disk.names();
  }

  @Override
  public boolean exists(String name) {
    return disk.exists(name);
  }

  @Override
  public DiskFile open(String name) {
    DiskFile file = disk.open(name);
    return new FaultyFile(file, unflushed.computeIfAbsent(name, _ -> new UnflushedPages(file.size())));
  }

  @Override
  public void rename(String from, String to) {
    disk.rename(from, to);
    UnflushedPages moved = unflushed.remove(from);
    if (moved == null) {
      unflushed.remove(to);
    } else {
      unflushed.put(to, moved);
    }
  }

  @Override
  public void delete(String name) {
    disk.delete(name);
    unflushed.remove(name);
  }

  @Override
  public void flush() {
    beforeFlush();
    disk.flush();
  }

  private void beforeFlush() {
    try {
      faults.beforeFlush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class FaultyFile implements DiskFile {
    private final DiskFile file;
    private final UnflushedPages pages;

    FaultyFile(DiskFile file, UnflushedPages pages) {
      this.file = file;
      this.pages = pages;
    }

    @Override
    public long size() {
      return pages.size();
    }

    @Override
    public void write(ByteBuffer bytes, long position) {
      if (faults.storage().full()) {
        throw new UncheckedIOException(new IOException("No space left on device (fault)"));
      }
      pages.write(file, bytes, position);
      if (!faults.storage().dropUnforced()) {
        pages.writeBack(file);
      } else if (ThreadLocalRandom.current().nextInt(100) < faults.storage().writeBackPercent()) {
        pages.writeBackSome(file, ThreadLocalRandom.current());
      }
    }

    @Override
    public int read(ByteBuffer into, long position) {
      return pages.read(file, into, position);
    }

    @Override
    public void truncate(long size) {
      pages.truncate(file, size);
      if (!faults.storage().dropUnforced()) {
        pages.writeBack(file);
      }
    }

    @Override
    public void flush() {
      beforeFlush();
      pages.writeBack(file);
      file.flush();
    }

    @Override
    public void close() {
      file.close();
    }
  }
}
