package io.ottla.broker.partition;

import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.log.LogStore;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.id.TopicIdPartition;
import java.io.File;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One log directory, open and recovered, with what belongs to it alone: logs, manifest, force loop. Once it has failed
 * it stays offline until the next start: an operation that failed once proves nothing when it is repeated. Safe for
 * concurrent use.
 */
public final class LogDir {
  private final String name;
  private final UUID id;
  private final LogStore store;
  private final DirectoryState manifest;
  private final List<TopicIdPartition> found;
  private final ForceLoop forces;
  private final DirectoryIo io;
  private final AtomicInteger replicas = new AtomicInteger();
  private final AtomicBoolean offsetsMoved = new AtomicBoolean(true);
  private volatile boolean online = true;
  private volatile boolean full;
  private volatile long totalBytes;
  private volatile long freeBytes;

  /**
   * @param name its path, for people
   * @param manifest what it says about its replicas and the broker's registrations
   * @param found replicas that lay in it at start, damaged ones included
   */
  public LogDir(String name, UUID id, LogStore store, DirectoryState manifest, List<TopicIdPartition> found) {
    this(name, id, store, manifest, found, new DirectoryIo(name));
  }

  /** A directory whose store and manifest run their file operations through {@code io}. */
  public LogDir(String name, UUID id, LogStore store, DirectoryState manifest, List<TopicIdPartition> found,
      DirectoryIo io) {
    this.io = io;
    this.name = name;
    this.id = id;
    this.store = store;
    this.manifest = manifest;
    this.found = List.copyOf(found);
    this.forces = new ForceLoop(name);
  }

  public String name() {
    return name;
  }

  public UUID id() {
    return id;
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

  public ForceLoop forces() {
    return forces;
  }

  public DirectoryIo io() {
    return io;
  }

  /** Whether a file operation here has been running for so long that new work should go elsewhere or be deferred. */
  public boolean isHung() {
    return io.isStalled(DirectoryIo.LONG_STALL_MS);
  }

  public boolean isOnline() {
    return online;
  }

  /** Takes it out of service; returns whether it was in service. */
  public synchronized boolean goOffline() {
    boolean before = online;
    online = false;
    return before;
  }

  /** Whether there was no room the last time something was to be written. */
  public boolean isFull() {
    return full;
  }

  public void full(boolean now) {
    full = now;
  }

  /** A high watermark or durable offset here may not be what the checkpoints say. */
  public void offsetsMoved() {
    if (!offsetsMoved.get()) {
      offsetsMoved.set(true);
    }
  }

  /** Whether that was said since the last call. */
  public boolean takeOffsetsMoved() {
    return offsetsMoved.getAndSet(false);
  }

  /** Notes how large the disk is, and how much of it is free. */
  public void noteSpace() {
    File disk = new File(name);
    totalBytes = disk.getTotalSpace();
    freeBytes = disk.getUsableSpace();
  }

  /** How large the disk was at the last look, 0 before. */
  public long totalBytes() {
    return totalBytes;
  }

  /** How much of the disk could be written at the last look. */
  public long freeBytes() {
    return freeBytes;
  }

  /** Number of replicas whose logs are here. */
  public int replicas() {
    return replicas.get();
  }

  /** A replica's log was opened here. */
  public void gained() {
    replicas.incrementAndGet();
  }

  /** A replica's log is here no longer. */
  public void lost() {
    replicas.decrementAndGet();
    offsetsMoved();
  }

  @Override
  public String toString() {
    return name;
  }
}
