package io.ottla.broker.group;

/**
 * A group's stored offset in one partition.
 *
 * @param position where the group continues reading
 * @param metadata an opaque string that the client has committed with the offset
 * @param committedAtMs the commit time in milliseconds since the epoch
 * @param isStart whether this is a start position instead of a commit. The group started reading here and has not
 *     committed yet, so any member that takes over also starts here. Otherwise, if the first member started at the log
 *     end and failed before its first commit, the group would skip the records in between
 * @param metadataIndex the index of a metadata image that contains the topic
 */
public record CommittedOffset(Position position, String metadata, long committedAtMs, boolean isStart,
    long metadataIndex) {}
