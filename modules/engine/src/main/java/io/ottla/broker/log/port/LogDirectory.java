package io.ottla.broker.log.port;

import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A broker's log directory, which contains one subdirectory per replica and the checkpoints that all replicas share.
 * Implementations are thread-safe.
 */
public interface LogDirectory extends CheckpointDirectory, AutoCloseable {
  /** The number of file operations to run at a time. A network disk serves about this many in the time of one. */
  int CONCURRENCY = 32;

  /** Returns the random id that was assigned to this directory when it was formatted. */
  UUID directoryId();

  DiskSpace space() throws IOException;

  /**
   * Runs a task for each item, at most {@code limit} at a time and in any order, so that their waits for the disk
   * overlap. Tasks may run on other threads, so they must not need a lock that the caller holds. No further task starts
   * after a failure. Returns, or throws the first failure, only when no task is running.
   */
  <T> void concurrently(Collection<T> items, int limit, Consumer<T> task);

  default <T> void concurrently(Collection<T> items, Consumer<T> task) {
    concurrently(items, CONCURRENCY, task);
  }

  /**
   * The result of {@link LogDirectory#scan}.
   *
   * @param partitions the replica directories with valid metadata
   * @param setAside the names of directories without valid metadata, which were renamed and kept
   */
  record Scan(List<PartitionDirectory> partitions, List<String> setAside) {}

  /** Lists the replica directories and completes interrupted deletions. Called once, before the other methods. */
  Scan scan() throws IOException;

  /**
   * Creates directories for new replicas in the given order; they and their content are durable on return. Creating
   * many costs little more than creating one. A crash may leave any subset of the directories, each of them complete,
   * whereas an exception leaves none. Fails if a replica already has a directory.
   */
  List<PartitionDirectory> create(List<NewPartition> partitions) throws IOException;

  /**
   * Deletes the directories of the given replicas. First renames all of them durably, so that none can be loaded as a
   * replica again, and then deletes their content. The caller must have closed their files.
   */
  void delete(Collection<TopicIdPartition> ids) throws IOException;

  /** Renames a replica's directory so that it is kept but no longer used. The caller must have closed its files. */
  void setAside(TopicIdPartition id) throws IOException;

  /** Like {@link #setAside}, for logs that a quorum recovery does not account for. {@link #kept} lists them. */
  void keep(Collection<TopicIdPartition> ids) throws IOException;

  /** Returns the replicas that {@link #keep} has moved aside and the operator has not removed. */
  List<PartitionMetadata> kept() throws IOException;

  /** Returns whether the directory is marked as having a journal that must be replayed at startup. */
  boolean isJournalRequired() throws IOException;

  /**
   * Durably sets or removes the mark that the directory has a journal to replay at startup. Versions that cannot read
   * the current journal format reject a marked directory.
   *
   * @throws StorageFullException if the disk is full; the mark is unchanged
   */
  void setJournalRequired(boolean required) throws IOException;

  /** Returns whether the journal file with this name exists. Use {@link #deleteCheckpoint} to delete the file. */
  boolean hasJournal(String name) throws IOException;

  /**
   * Opens a journal file, or creates an empty one if it does not exist. The directory entry is durable on return.
   *
   * @throws StorageFullException if there is no disk space or no file descriptor for the file
   */
  JournalFile openJournal(String name) throws IOException;

  /** Releases the directory, so that other processes can use it. */
  @Override
  void close() throws IOException;
}
