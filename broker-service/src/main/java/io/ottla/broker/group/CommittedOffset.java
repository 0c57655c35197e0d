package io.ottla.broker.group;

/**
 * Where a group is in a partition.
 *
 * @param position where to read on
 * @param metadata the client's own note
 * @param committedAtMs when, in milliseconds since 1970
 * @param isStart nothing has been committed yet; the group began here, and whichever member goes on does so from here.
 *     Without it, records between the first member's start at the end of the log and its first commit would be lost
 *     with that member
 * @param metadataIndex an image that has the topic
 */
public record CommittedOffset(Position position, String metadata, long committedAtMs, boolean isStart,
    long metadataIndex) {}
