package io.ottla.broker.partition;

import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.log.LogStore;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.wire.broker.DiskReport;
import java.io.File;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * An open and recovered log directory with its logs, its manifest and its flush loop. A failed directory stays offline
 * until the broker restarts, because a successful retry would not prove that the data is intact. Thread-safe.
 */
public final class LogDir {
  private final String name;
  private final UUID id;
  private final String fileSystem;
  private final LogStore store;
  private final DirectoryState manifest;
  private final List<TopicIdPartition> found;
  private final FlushLoop flushLoop;
  private final DirectoryIo io;
  private final AtomicInteger replicas = new AtomicInteger();
  private final AtomicBoolean offsetsMoved = new AtomicBoolean(true);
  private volatile boolean online = true;
  private volatile boolean full;
  private volatile long totalBytes;
  private volatile long freeBytes;
  private volatile long usedBytes = -1;

  /**
   * @param name the directory's path, for display
   * @param manifest the persisted list of replicas and the broker's last registration
   * @param found the replicas found in the directory at startup, including corrupt ones
   */
  public LogDir(String name, UUID id, LogStore store, DirectoryState manifest, List<TopicIdPartition> found) {
    this(name, id, store, manifest, found, new DirectoryIo(name), name);
  }

  /**
   * @param io runs the file operations of {@code store} and {@code manifest}
   * @param fileSystem an id that is equal for directories that share their disk space
   */
  public LogDir(String name, UUID id, LogStore store, DirectoryState manifest, List<TopicIdPartition> found,
      DirectoryIo io, String fileSystem) {
    this.fileSystem = fileSystem;
    this.io = io;
    this.name = name;
    this.id = id;
    this.store = store;
    this.manifest = manifest;
    this.found = List.copyOf(found);
    this.flushLoop = new FlushLoop(name);
  }

  /** Orders the candidates for a new log: full directories last, after those that have comparatively little space. */
  public static Comparator<LogDir> bySpace(List<LogDir> candidates) {
    Map<LogDir, Long> free = candidates.stream().collect(Collectors.toMap(dir -> dir, LogDir::freeBytes));
    long most = free.values().stream().max(Long::compare).orElse(0L);
    return Comparator.comparing((LogDir dir) -> dir.isFull() || dir.store.isFull())
        .thenComparing(dir -> !DiskReport.takesNewLogs(free.getOrDefault(dir, 0L), most));
  }

  public String name() {
    return name;
  }

  public UUID id() {
    return id;
  }

  public String fileSystem() {
    return fileSystem;
  }

  public LogStore store() {
    return store;
  }

  public DirectoryState manifest() {
    return manifest;
  }

  public List<TopicIdPartition> found() {
    return found;
  }

  public FlushLoop flushLoop() {
    return flushLoop;
  }

  public DirectoryIo io() {
    return io;
  }

  /** Returns whether a file operation has run for so long that new work should wait or use another directory. */
  public boolean isHung() {
    return io.isStalled(DirectoryIo.LONG_STALL_MS);
  }

  public boolean isOnline() {
    return online;
  }

  /** Takes the directory offline and returns whether it was online before. */
  public synchronized boolean goOffline() {
    boolean before = online;
    online = false;
    return before;
  }

  /** Returns whether the last write failed for lack of disk space. {@link LogStore#isFull} lasts longer. */
  public boolean isFull() {
    return full;
  }

  public void full(boolean now) {
    full = now;
  }

  /** Marks the checkpoints as outdated because a high watermark or a durable offset may have changed. */
  public void offsetsMoved() {
    if (!offsetsMoved.get()) {
      offsetsMoved.set(true);
    }
  }

  /** Returns whether {@link #offsetsMoved()} was called since the last call of this method. */
  public boolean takeOffsetsMoved() {
    return offsetsMoved.getAndSet(false);
  }

  public void measureSpace() {
    File disk = new File(name);
    totalBytes = disk.getTotalSpace();
    freeBytes = disk.getUsableSpace();
    usedBytes = Math.max(0, totalBytes - disk.getFreeSpace());
  }

  /** Returns the space that all files occupied at the last measurement, or -1 before the first. */
  public long usedBytes() {
    return usedBytes;
  }

  /** Returns the size of the disk at the last measurement, or 0 before the first. */
  public long totalBytes() {
    return totalBytes;
  }

  /** Returns the usable free space at the last measurement. */
  public long freeBytes() {
    return freeBytes;
  }

  public int replicas() {
    return replicas.get();
  }

  public void replicaAdded() {
    replicas.incrementAndGet();
  }

  public void replicaRemoved() {
    replicas.decrementAndGet();
    offsetsMoved();
  }

  @Override
  public String toString() {
    return name;
  }
}
