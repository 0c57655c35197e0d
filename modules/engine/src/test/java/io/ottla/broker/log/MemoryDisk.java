package io.ottla.broker.log;

import io.ottla.broker.log.port.DiskSpace;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory that tells forced from unforced. {@link #losePower} leaves what was forced and an arbitrary part of
 * the rest: a prefix of each file's unforced bytes, possibly followed by zeros or stale bytes, and any subset of
 * unforced creations and removals of files. A power cut can be planned at any step of any operation; it then comes out
 * of that operation as {@link PowerCut}.
 */
public final class MemoryDisk implements LogDirectory {
  /** Thrown where the planned power cut happens. Not an I/O error: nobody may handle it. */
  public static final class PowerCut extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final Map<TopicIdPartition, Directory> partitions = new TreeMap<>();
  private final Map<String, byte[]> checkpoints = new TreeMap<>();
  private final Map<String, MemoryJournalFile> journals = new TreeMap<>();
  private final List<PartitionMetadata> kept = new ArrayList<>();
  private boolean journalRequired;
  private boolean forcesJournal = true;
  private int stepsToPowerCut = -1;
  private int stepsDone;
  private long room = Long.MAX_VALUE;
  private long totalBytes;
  private long reserve;
  private final Set<String> unforced = new TreeSet<>();
  private int forcesToFailure = Integer.MAX_VALUE;
  private String refusedFile = "";
  private boolean readsFail;
  private boolean forgetsNewFiles;
  private boolean writesFail;
  private int flushes;
  private int failingFlush = -1;
  private volatile ObjIntConsumer<List<Runnable>> scheduler = (tasks, _) -> tasks.forEach(Runnable::run);
  /** Whether the disk has kept its power since the last completed {@link #start}. */
  private volatile boolean cacheIntact = true;
  private final UUID id;

  /** The disk of tests that need only one. */
  public MemoryDisk() {
    this(new UUID(0, 1));
  }

  /** A disk with a directory id. */
  public MemoryDisk(UUID id) {
    this.id = id;
  }

  private @Nullable Runnable duringForce;

  /** Plans a power cut after so many more steps; -1 for none. */
  public synchronized void planPowerCut(int steps) {
    stepsToPowerCut = steps;
  }

  /** Steps that could have failed so far. */
  public synchronized int stepsDone() {
    return stepsDone;
  }

  /** Leaves room for so many more bytes. */
  public synchronized void setRoom(long bytes) {
    room = bytes;
  }

  /** Reports this size, which enables the free-space margin. By default the disk reports no size. */
  public synchronized void setTotalBytes(long bytes) {
    totalBytes = bytes;
  }

  /** Adds space that becomes available when a required checkpoint finds none. */
  public synchronized void setReserve(long bytes) {
    reserve = bytes;
  }

  @Override
  public synchronized DiskSpace space() {
    return new DiskSpace(totalBytes, room);
  }

  /** Makes every force fail from now on. */
  public synchronized void failForces() {
    failForcesAfter(0);
  }

  /** Makes every force fail after so many that work. */
  public synchronized void failForcesAfter(int forces) {
    forcesToFailure = forces;
  }

  /**
   * Reads and forces work again. What a force has failed to write to a file can still be read, and no later force of
   * that file writes it.
   */
  public synchronized void repair() {
    readsFail = false;
    failingFlush = -1;
    forcesToFailure = Integer.MAX_VALUE;
  }

  /** There is no file descriptor for a replica's file of this name. */
  public synchronized void refuseToOpen(String name) {
    refusedFile = name;
  }

  /** Makes every read fail from now on: a bad sector. */
  public synchronized void failReads() {
    readsFail = true;
  }

  /** Makes every write fail from now on, for other reasons than want of room. */
  public synchronized void failWrites() {
    writesFail = true;
  }

  void failReadIfAsked() throws IOException {
    if (readsFail) {
      throw new IOException("Input/output error");
    }
  }

  void failWriteIfAsked() throws IOException {
    if (writesFail) {
      throw new IOException("Input/output error");
    }
  }

  /** Turns one bit of a stored file. */
  public synchronized void rot(TopicIdPartition partition, String file, int position) {
    MemoryFile rotten = Objects.requireNonNull(partitions.get(partition), partition.toString()).file(file);
    rotten.content()[position] ^= 4;
  }

  /** Deletes a stored file durably, as an operator might. */
  public synchronized void remove(TopicIdPartition partition, String file) {
    Directory directory = Objects.requireNonNull(partitions.get(partition), partition.toString());
    Objects.requireNonNull(directory.files.remove(file), file);
    directory.forcedFiles.remove(file);
  }

  /** Size of a stored file. */
  public synchronized int size(TopicIdPartition partition, String file) {
    return Objects.requireNonNull(partitions.get(partition), partition.toString()).file(file).content().length;
  }

  /** Whether the replica has a directory. */
  public synchronized boolean holds(TopicIdPartition partition) {
    return partitions.containsKey(partition);
  }

  /** Takes a replica's directory away, as somebody who should not have. */
  public synchronized void wipe(TopicIdPartition partition) {
    partitions.remove(partition);
  }

  /** Does something in the middle of the next force, as another thread would. */
  public synchronized void duringNextForce(Runnable action) {
    duringForce = action;
  }

  /**
   * Small files of this name in the replicas' directories are replaced without a force: a power cut may bring back what
   * was there before.
   */
  public synchronized void doesNotForce(String checkpoint) {
    unforced.add(checkpoint);
  }

  /** New directories come without a force of the files that they begin with. */
  public synchronized void forgetsNewFiles() {
    forgetsNewFiles = true;
  }

  /** Forces of the journal return without having written anything. */
  public synchronized void doesNotForceJournal() {
    forcesJournal = false;
  }

  synchronized void setForcesJournal(boolean forces) {
    forcesJournal = forces;
  }

  boolean forcesJournal() {
    return forcesJournal;
  }

  /** Starts a store of this disk as a broker does, which knows whether its machine has restarted. */
  public LogStore.StartReport start(LogStore store) {
    LogStore.StartReport report = store.start(null, CONCURRENCY, cacheIntact);
    cacheIntact = true;
    return report;
  }

  /** What a restart finds after a power cut. Handles opened before must not be used any more. */
  public synchronized void losePower(Random random) {
    cacheIntact = false;
    stepsToPowerCut = -1;
    partitions.values().forEach(directory -> directory.losePower(random));
    journals.values().forEach(journal -> journal.losePower(random));
  }

  /** Returns a snapshot of the volume: a healthy disk with the content that a power cut would leave on this one. */
  public synchronized MemoryDisk snapshot(Random random) {
    MemoryDisk copy = new MemoryDisk(id);
    partitions.forEach((partition, directory) -> copy.partitions.put(partition, copy.new Directory(directory)));
    journals.forEach((name, journal) -> copy.journals.put(name, journal.copyTo(copy)));
    copy.checkpoints.putAll(checkpoints);
    copy.kept.addAll(kept);
    copy.journalRequired = journalRequired;
    copy.losePower(random);
    return copy;
  }

  synchronized void step() {
    stepsDone++;
    if (stepsToPowerCut == 0) {
      throw new PowerCut();
    }
    if (stepsToPowerCut > 0) {
      stepsToPowerCut--;
    }
  }

  int takeRoom(int bytes) {
    int taken = (int) Math.min(bytes, room);
    room -= taken;
    return taken;
  }

  void failForceIfAsked() throws IOException {
    Runnable action = duringForce;
    if (action != null) {
      duringForce = null;
      action.run();
    }
    flushes++;
    if (forcesToFailure <= 0 || flushes == failingFlush) {
      throw new IOException("force failed");
    }
    forcesToFailure--;
  }

  @Override
  public <T> void concurrently(Collection<T> items, int limit, Consumer<T> task) {
    scheduler.accept(items.stream().<Runnable>map(item -> () -> task.accept(item)).toList(), limit);
  }

  /** Replaces the scheduler, which gets the tasks and the limit of {@link #concurrently} and runs them in order. */
  public void scheduleWith(ObjIntConsumer<List<Runnable>> newScheduler) {
    scheduler = newScheduler;
  }

  /** Returns the number of flushes so far. Replacing a small file counts as one. */
  public synchronized int flushes() {
    return flushes;
  }

  /** Makes a single flush fail, after this many that succeed. */
  synchronized void failOneFlushAfter(int successes) {
    failingFlush = flushes + successes + 1;
  }

  @Override
  public UUID directoryId() {
    return id;
  }

  @Override
  public synchronized Scan scan() {
    return new Scan(List.copyOf(partitions.values()), List.of());
  }

  @Override
  public synchronized List<PartitionDirectory> create(List<NewPartition> wanted) throws IOException {
    for (NewPartition one : wanted) {
      if (partitions.containsKey(one.metadata().id())) {
        throw new IOException(one.metadata().id() + " exists already");
      }
    }
    failWriteIfAsked();
    step();
    List<PartitionDirectory> created = new ArrayList<>();
    for (NewPartition one : wanted) {
      Directory directory = new Directory(one);
      partitions.put(one.metadata().id(), directory);
      created.add(directory);
      step();
    }
    return created;
  }

  @Override
  public synchronized void delete(Collection<TopicIdPartition> ids) throws IOException {
    for (TopicIdPartition id : ids) {
      step();
      if (partitions.remove(id) == null) {
        throw new IOException(id + " does not exist");
      }
      step();
    }
  }

  @Override
  public void setAside(TopicIdPartition id) throws IOException {
    delete(List.of(id));
  }

  @Override
  public synchronized void keep(Collection<TopicIdPartition> ids) throws IOException {
    ids.forEach(one -> kept.add(Objects.requireNonNull(partitions.get(one)).metadata()));
    delete(ids);
  }

  @Override
  public synchronized List<PartitionMetadata> kept() {
    return List.copyOf(kept);
  }

  @Override
  public synchronized byte @Nullable [] readCheckpoint(String name) {
    return checkpoints.get(name);
  }

  @Override
  public void writeCheckpoint(String name, byte[] content) throws IOException {
    releaseReserveFor(content);
    replace(checkpoints, name, content);
  }

  @Override
  public void writeOptionalCheckpoint(String name, byte[] content) throws IOException {
    replace(checkpoints, name, content);
  }

  private synchronized void releaseReserveFor(byte[] content) {
    if (room < content.length) {
      room += reserve;
      reserve = 0;
    }
  }

  @Override
  public synchronized void deleteCheckpoint(String name) {
    step();
    checkpoints.remove(name);
    journals.remove(name);
    step();
  }

  @Override
  public synchronized boolean isJournalRequired() {
    return journalRequired;
  }

  @Override
  public synchronized void setJournalRequired(boolean required) throws IOException {
    failForceIfAsked();
    failWriteIfAsked();
    if (takeRoom(1) < 1) {
      throw new StorageFullException("no room for the journal's mark");
    }
    step();
    journalRequired = required;
    step();
  }

  @Override
  public synchronized boolean hasJournal(String name) {
    return journals.containsKey(name);
  }

  @Override
  public synchronized JournalFile openJournal(String name) {
    step();
    return journals.computeIfAbsent(name, _ -> new MemoryJournalFile(this)).handle();
  }

  private synchronized void replace(Map<String, byte[]> target, String name, byte[] content) throws IOException {
    failForceIfAsked();
    failWriteIfAsked();
    if (takeRoom(content.length) < content.length) {
      throw new StorageFullException("no room for " + name, new IOException("No space left on device"));
    }
    step();
    target.put(name, content.clone());
    step();
  }

  @Override
  public void close() {
  }

  /** One replica's directory. */
  final class Directory implements PartitionDirectory {
    private final PartitionMetadata metadata;
    private final Map<String, byte[]> small = new TreeMap<>();
    private final Map<String, byte[]> smallBefore = new TreeMap<>();
    final Map<String, MemoryFile> files = new TreeMap<>();
    private Map<String, MemoryFile> forcedFiles = new TreeMap<>();
    /** Since the last force, oldest first. */
    private final List<Rename> renames = new ArrayList<>();

    /** Happens as a whole or not at all. */
    private record Rename(String from, String to, MemoryFile file) {}

    private Directory(NewPartition begun) {
      metadata = begun.metadata();
      small.putAll(begun.checkpoints());
      begun.files().forEach(name -> files.put(name, new MemoryFile(MemoryDisk.this, this, name)));
      if (!forgetsNewFiles) {
        forcedFiles.putAll(files);
      }
    }

    /** Copies a directory of another disk. */
    private Directory(Directory original) {
      metadata = original.metadata;
      small.putAll(original.small);
      IdentityHashMap<MemoryFile, MemoryFile> copies = new IdentityHashMap<>();
      UnaryOperator<MemoryFile> copy = file -> copies.computeIfAbsent(file, _ -> file.copyTo(MemoryDisk.this, this));
      original.files.forEach((name, file) -> files.put(name, copy.apply(file)));
      original.forcedFiles.forEach((name, file) -> forcedFiles.put(name, copy.apply(file)));
      original.renames.forEach(one -> renames.add(new Rename(one.from(), one.to(), copy.apply(one.file()))));
    }

    @Override
    public String salvage(List<SegmentPart> parts) throws IOException {
      throw new StorageFullException("this disk has no space for stray directories");
    }

    /** A name leads to the file or to what it led to before; a renamed file is never lost under both names. */
    private void settleRenames(Random random) {
      for (Rename rename : renames) {
        if (random.nextBoolean()) {
          forcedFiles.remove(rename.from());
          forcedFiles.put(rename.to(), rename.file());
        } else if (files.get(rename.to()) == rename.file()) {
          files.remove(rename.to());
          files.putIfAbsent(rename.from(), rename.file());
          MemoryFile replaced = forcedFiles.get(rename.to());
          if (replaced != null) {
            files.put(rename.to(), replaced);
          }
        }
      }
      renames.clear();
    }

    private void losePower(Random random) {
      settleRenames(random);
      for (String name : unforced) {
        byte[] before = smallBefore.remove(name);
        if (before != null && random.nextBoolean()) {
          small.put(name, before);
        }
      }
      TreeSet<String> names = new TreeSet<>(files.keySet());
      names.addAll(forcedFiles.keySet());
      for (String name : names) {
        MemoryFile now = files.get(name);
        MemoryFile before = forcedFiles.get(name);
        MemoryFile left = random.nextBoolean() ? now : before;
        files.remove(name);
        if (left != null) {
          left.losePower(random);
          files.put(name, left);
        }
      }
      forcedFiles = new TreeMap<>(files);
    }

    /** A file that exists. */
    MemoryFile file(String name) {
      return Objects.requireNonNull(files.get(name), name);
    }

    @Override
    public PartitionMetadata metadata() {
      return metadata;
    }

    @Override
    public List<String> list() {
      synchronized (MemoryDisk.this) {
        return new ArrayList<>(files.keySet());
      }
    }

    @Override
    public SegmentFile open(String name) throws IOException {
      synchronized (MemoryDisk.this) {
        if (name.equals(refusedFile)) {
          throw new StorageFullException("opening " + name, new IOException("Too many open files"));
        }
        step();
        return files.computeIfAbsent(name, n -> new MemoryFile(MemoryDisk.this, this, n)).handle(name);
      }
    }

    void rename(MemoryFile file, String from, String to) throws IOException {
      synchronized (MemoryDisk.this) {
        if (files.get(from) != file) {
          throw new IOException(from + " is not there any more");
        }
        step();
        files.remove(from);
        files.put(to, file);
        renames.add(new Rename(from, to, file));
        step();
      }
    }

    @Override
    public void delete(String name) {
      synchronized (MemoryDisk.this) {
        step();
        files.remove(name);
        step();
      }
    }

    @Override
    public void flush() throws IOException {
      synchronized (MemoryDisk.this) {
        failForceIfAsked();
        step();
        forcedFiles = new TreeMap<>(files);
        renames.clear();
        step();
      }
    }

    @Override
    public byte @Nullable [] readCheckpoint(String name) {
      synchronized (MemoryDisk.this) {
        return small.get(name);
      }
    }

    @Override
    public void writeCheckpoint(String name, byte[] content) throws IOException {
      byte[] before = small.get(name);
      releaseReserveFor(content);
      replace(small, name, content);
      if (before != null) {
        smallBefore.put(name, before);
      }
    }

    @Override
    public void deleteCheckpoint(String name) {
      synchronized (MemoryDisk.this) {
        step();
        small.remove(name);
        step();
      }
    }
  }
}
