package io.ottla.controller.storage;

import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.raft.SnapshotId;
import io.ottla.controller.raft.VoterSet;
import io.ottla.controller.raft.port.SnapshotStore;
import io.ottla.controller.storage.SnapshotFile.CorruptSnapshotException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores snapshots as files in the log's directory. A file is renamed to its final name only after it is complete and
 * flushed, so a file with that name is either valid or corrupt, but never partially written. Files are never loaded
 * into memory as a whole, and files in use are kept open.
 */
public final class FileSnapshotStore implements SnapshotStore, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FileSnapshotStore.class);
  /**
   * The number of snapshots to keep. The previous snapshot is a fallback if the newest becomes corrupt while the log
   * still reaches back to the previous one.
   */
  private static final int KEPT = 2;

  private final Directory directory;
  private final String clusterId;
  private final NavigableMap<SnapshotId, Stored> stored = new TreeMap<>(); // guarded by this
  private @Nullable IncomingSnapshot incoming; // accessed only by the storage thread
  private volatile boolean failed;

  /** A valid snapshot whose file is open. */
  private record Stored(SnapshotFile content, SharedFile file) {}

  /** Creates a store that serves the newest valid snapshot. Older snapshot files in the directory are only pruned. */
  FileSnapshotStore(Directory directory, String clusterId, Optional<SnapshotScan.Valid> newest) {
    this.directory = directory;
    this.clusterId = clusterId;
    newest.ifPresent(whole -> stored.put(whole.id(), new Stored(whole.content(), new SharedFile(whole.file()))));
  }

  @Override
  public synchronized Optional<Snapshot> newest() {
    return stored.isEmpty() ? Optional.empty() : Optional.of(stored.lastEntry().getValue().content().snapshot());
  }

  @Override
  public byte[] read(SnapshotId id, long position, int maxBytes) {
    Stored found = acquire(id);
    try {
      long size = found.content().snapshot().sizeInBytes();
      if (position < 0 || position > size) {
        throw new IndexOutOfBoundsException("position " + position + " of snapshot " + id + " of " + size + " bytes");
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(maxBytes, size - position));
      if (found.file().read(bytes, position) < bytes.limit()) {
        throw new StorageCorruptionException(path(id), "was truncated after it was verified");
      }
      return bytes.array();
    } finally {
      found.file().release();
    }
  }

  @Override
  public InputStream openState(SnapshotId id) {
    Stored found = acquire(id);
    return new StateInput(path(id), found.file(), found.content().stateStart(), found.content().stateEnd());
  }

  private synchronized Stored acquire(SnapshotId id) {
    Stored found = stored.get(id);
    if (found == null || !found.file().acquire()) {
      throw new IllegalArgumentException("there is no snapshot " + id);
    }
    return found;
  }

  private synchronized @Nullable Stored find(SnapshotId id) {
    return stored.get(id);
  }

  @Override
  public Snapshot write(SnapshotId id, VoterSet voters, StateWriter state) {
    checkUsable();
    Stored existing = find(id);
    if (existing != null) {
      return existing.content().snapshot();
    }
    String temporary = SnapshotName.of(id) + SnapshotName.WRITING;
    DiskFile file = fromDisk(() -> directory.openEmpty(temporary));
    SnapshotOutput out = new SnapshotOutput(file);
    try {
      byte[] header = SnapshotFormat.header(clusterId, id, voters);
      out.write(header, 0, header.length);
      state.writeTo(out);
      long stateEnd = out.finish();
      Snapshot snapshot = new Snapshot(id, voters, out.position());
      return publish(temporary, new SnapshotFile(snapshot, clusterId, header.length, stateEnd), file);
    } catch (IOException e) {
      throw abandoned(temporary, out, file, new UncheckedIOException(e));
    } catch (RuntimeException e) {
      throw abandoned(temporary, out, file, e);
    }
  }

  /** Deletes a failed write's partial file. The store stays usable if serialization failed rather than the disk. */
  private RuntimeException abandoned(String temporary, SnapshotOutput out, DiskFile file, RuntimeException cause) {
    if (out.failed()) {
      failed = true;
    }
    try {
      discard(temporary, file);
    } catch (RuntimeException e) {
      cause.addSuppressed(e);
    }
    return cause;
  }

  @Override
  public void receive(SnapshotId id, long position, byte[] bytes) {
    checkUsable();
    if (position == 0) {
      discardIncoming();
      incoming =
          new IncomingSnapshot(id, fromDisk(() -> directory.openEmpty(SnapshotName.of(id) + SnapshotName.RECEIVING)));
    }
    IncomingSnapshot current = incoming;
    if (current == null || !current.id().equals(id) || current.position() != position) {
      throw new IllegalArgumentException("a chunk of snapshot " + id + " at " + position + " does not follow "
          + (current == null ? "any earlier chunk" : current.id() + " at " + current.position()));
    }
    onDisk(() -> current.append(bytes));
  }

  @Override
  public Optional<Snapshot> complete(SnapshotId id, long totalBytes) {
    checkUsable();
    IncomingSnapshot current = incoming;
    incoming = null;
    if (current == null) {
      return Optional.empty();
    }
    SnapshotFile content = current.id().equals(id) && current.position() == totalBytes ? verify(current) : null;
    Stored existing = find(id);
    if (content == null || existing != null) {
      onDisk(() -> discard(current.temporaryName(), current.file()));
      return content == null || existing == null ? Optional.empty() : Optional.of(existing.content().snapshot());
    }
    onDisk(current.file()::flush);
    return Optional.of(publish(current.temporaryName(), content, current.file()));
  }

  private @Nullable SnapshotFile verify(IncomingSnapshot received) {
    try {
      SnapshotFile content = SnapshotFile.validate(directory.pathOf(received.temporaryName()), received.file());
      if (!content.snapshot().id().equals(received.id()) || !content.clusterId().equals(clusterId)) {
        throw new CorruptSnapshotException(
            "holds snapshot " + content.snapshot().id() + " of cluster " + content.clusterId());
      }
      return content;
    } catch (CorruptSnapshotException e) {
      LOG.warn("event=received_snapshot_refused snapshot={} bytes={} found=\"{}\"", received.id(), received.position(),
          e.found());
      return null;
    }
  }

  /**
   * Publishes a flushed temporary file as a snapshot by renaming it and flushing the directory. Replacing an existing
   * file is safe, because snapshots with the same id have the same bytes on every node.
   */
  private Snapshot publish(String temporary, SnapshotFile content, DiskFile file) {
    SnapshotId id = content.snapshot().id();
    onDisk(() -> {
      directory.rename(temporary, SnapshotName.of(id));
      directory.flush();
    });
    SharedFile shared = new SharedFile(file);
    synchronized (this) {
      if (stored.putIfAbsent(id, new Stored(content, shared)) == null) {
        return content.snapshot();
      }
    }
    shared.release();
    return content.snapshot();
  }

  @Override
  public void prune(SnapshotId upTo, Set<SnapshotId> inUse) {
    checkUsable();
    List<SnapshotId> present = List.copyOf(SnapshotScan.ids(directory).headSet(upTo, true));
    for (SnapshotId id : present.subList(0, Math.max(0, present.size() - KEPT))) {
      if (!inUse.contains(id)) {
        forget(id);
        onDisk(() -> directory.delete(SnapshotName.of(id)));
      }
    }
  }

  private void forget(SnapshotId id) {
    Stored old;
    synchronized (this) {
      old = stored.remove(id);
    }
    if (old != null) {
      old.file().release();
    }
  }

  private void discardIncoming() {
    IncomingSnapshot old = incoming;
    incoming = null;
    if (old != null) {
      onDisk(() -> discard(old.temporaryName(), old.file()));
    }
  }

  private void discard(String temporary, DiskFile file) {
    file.close();
    directory.delete(temporary);
  }

  private String path(SnapshotId id) {
    return directory.pathOf(SnapshotName.of(id));
  }

  private void checkUsable() {
    if (failed) {
      throw new UncheckedIOException(new IOException("an earlier snapshot write failed; no further writes are "
          + "allowed"));
    }
  }

  private void onDisk(Runnable action) {
    fromDisk(() -> {
      action.run();
      return true;
    });
  }

  /** Runs a disk operation. An I/O error marks the store as failed, which blocks all further writes. */
  private <T> T fromDisk(Supplier<T> action) {
    try {
      return action.get();
    } catch (UncheckedIOException e) {
      failed = true;
      throw e;
    }
  }

  /** Closes all files. A file that is being read stays open until its reader has finished. */
  @Override
  public void close() {
    IncomingSnapshot unfinished = incoming;
    incoming = null;
    if (unfinished != null) {
      unfinished.file().close();
    }
    synchronized (this) {
      stored.values().forEach(one -> one.file().release());
      stored.clear();
    }
  }

  /** A snapshot that is being received in chunks into a temporary file. Used only on the storage thread. */
  static final class IncomingSnapshot {
    private final SnapshotId id;
    private final DiskFile file;
    private long position;
    private long flushedTo;

    IncomingSnapshot(SnapshotId id, DiskFile file) {
      this.id = id;
      this.file = file;
    }

    SnapshotId id() {
      return id;
    }

    DiskFile file() {
      return file;
    }

    /** Returns the position at which the next chunk starts. */
    long position() {
      return position;
    }

    String temporaryName() {
      return SnapshotName.of(id) + SnapshotName.RECEIVING;
    }

    void append(byte[] bytes) {
      file.write(ByteBuffer.wrap(bytes), position);
      position += bytes.length;
      if (position - flushedTo >= SnapshotOutput.FLUSH_EVERY_BYTES) {
        file.flush();
        flushedTo = position;
      }
    }
  }
}
