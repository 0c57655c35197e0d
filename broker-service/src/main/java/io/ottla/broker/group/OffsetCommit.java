package io.ottla.broker.group;

/**
 * A group's offset in one partition, as a client commits or reads it.
 *
 * @param metadata the client's own note, may be empty
 * @param start whether this is a start position (see {@link CommittedOffset#isStart}). An older broker ignores the flag and stores a commit
 */
public record OffsetCommit(TopicPartition partition, Position position, String metadata, boolean start) {
  /** An ordinary commit. */
  public OffsetCommit(TopicPartition partition, Position position, String metadata) {
    this(partition, position, metadata, false);
  }
}
