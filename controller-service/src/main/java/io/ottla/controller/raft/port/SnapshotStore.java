package io.ottla.controller.raft.port;

import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.raft.SnapshotId;
import io.ottla.controller.raft.VoterSet;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.Set;

/**
 * Stores metadata snapshots on disk. A file without a valid footer does not count as a snapshot, and opening a store
 * removes such leftovers.
 *
 * <p>The storage thread calls {@link #receive}, {@link #complete} and {@link #prune}. The snapshot thread calls
 * {@link #write}, one call at a time and possibly concurrently with the storage thread. Any thread may call the other
 * methods. A method that fails throws {@link java.io.UncheckedIOException}. A failed write or flush is fatal.
 */
public interface SnapshotStore {
  /** Returns the newest complete snapshot, without I/O. */
  Optional<Snapshot> newest();

  /**
   * Reads raw bytes of a snapshot file, in the form that {@link #receive} expects on another node.
   *
   * @param id a snapshot that {@link #newest} has returned and that was listed as in use in every {@link #prune} since;
   *     any other id throws {@link IllegalArgumentException}
   * @param position from 0 to the size of the file
   * @return {@code maxBytes} bytes, or fewer at the end of the file
   */
  byte[] read(SnapshotId id, long position, int maxBytes);

  /** Opens a stream over the state stored in a snapshot. The caller must close the stream. */
  InputStream openState(SnapshotId id);

  /**
   * Writes a snapshot, which is durable on return and becomes the newest unless a newer one exists. An existing
   * snapshot with the same id is left unchanged. A partial file left by a crash is deleted when the store is opened. An
   * exception from the state writer is propagated and leaves no file behind.
   *
   * @param voters the voter set in effect at the snapshot's last entry
   * @param state writes the state as lines; an unterminated last line causes an {@link IllegalArgumentException}
   */
  Snapshot write(SnapshotId id, VoterSet voters, StateWriter state);

  /**
   * Writes a snapshot chunk received from another node, without making it durable. Position 0 starts a new snapshot and
   * discards all previously received chunks.
   *
   * @param position the end of the chunks received so far for this snapshot; any other nonzero value throws
   *     {@link IllegalArgumentException} and changes nothing
   */
  void receive(SnapshotId id, long position, byte[] bytes);

  /**
   * Verifies the header, digest and id of the received file and stores it as a snapshot, which is durable on return.
   *
   * @return the snapshot, or empty if the file is incomplete or fails verification, in which case it is deleted
   */
  Optional<Snapshot> complete(SnapshotId id, long totalBytes);

  /**
   * Deletes the snapshots up to {@code upTo}, except the two newest of them and those in use. Snapshots newer than
   * {@code upTo} are kept, because they may be in use by now.
   */
  void prune(SnapshotId upTo, Set<SnapshotId> inUse);

  /** Serializes the state that a snapshot stores. */
  @FunctionalInterface
  interface StateWriter {
    /** Writes the whole state as lines that each end with a line feed. The caller closes the stream. */
    void writeTo(OutputStream out) throws IOException;
  }
}
