package io.ottla.broker.log.port;

import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/**
 * A broker's data directory: one directory per replica, and the checkpoints that concern them all. Safe for concurrent
 * use.
 */
public interface LogDirectory extends CheckpointDirectory, AutoCloseable {
  /** The random id this directory got when it was formatted. */
  UUID directoryId();

  /** Queries the file system for its current size and free space. */
  DiskSpace space() throws IOException;

  /**
   * The replicas found.
   *
   * @param partitions those whose metadata is sound
   * @param setAside names of directories without sound metadata, renamed out of the way and kept
   */
  record Scan(List<PartitionDirectory> partitions, List<String> setAside) {}

  /** Looks what is there, and finishes deletions a crash interrupted. Called once, before the other methods. */
  Scan scan() throws IOException;

  /**
   * Makes directories for new replicas, in that order, durable with their content on return. Many cost little more than
   * one. A crash may leave any of them, each whole; a failure leaves none. Fails if a replica has one already.
   */
  List<PartitionDirectory> create(List<NewPartition> partitions) throws IOException;

  /**
   * Removes replicas' directories: first all are renamed durably, so that none can be adopted again, then they are
   * emptied. Files in them are closed before.
   */
  void delete(Collection<TopicIdPartition> ids) throws IOException;

  /** Renames a replica's directory out of the way and keeps it. Files in it are closed before. */
  void setAside(TopicIdPartition id) throws IOException;

  /** Whether the directory is marked as having a journal that a start must replay. */
  boolean isJournalRequired() throws IOException;

  /**
   * Sets or removes that mark, durable on return. Versions that cannot read the current journal format reject a marked
   * directory.
   *
   * @throws StorageFullException if there is no space; the mark is unchanged
   */
  void setJournalRequired(boolean required) throws IOException;

  /** Whether there is such a file of the journal. {@link #deleteCheckpoint} removes it. */
  boolean hasJournal(String name) throws IOException;

  /**
   * Opens a file of the journal. One that is not there is made empty, and its name is durable on return.
   *
   * @throws StorageFullException if there is no room or file descriptor for it
   */
  JournalFile openJournal(String name) throws IOException;

  /** Gives up the directory for other processes. */
  @Override
  void close() throws IOException;
}
