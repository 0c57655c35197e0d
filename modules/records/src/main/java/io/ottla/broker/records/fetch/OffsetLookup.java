package io.ottla.broker.records.fetch;

import org.jspecify.annotations.Nullable;

/**
 * The result of looking up an offset by timestamp in a partition.
 *
 * @param range the partition's readable offset range
 * @param offset the offset of the first record at or after the timestamp, or the end of the range if there is none
 * @param timestamp the timestamp of that record, or null if there is none
 */
public record OffsetLookup(PartitionOffsets range, long offset, @Nullable Long timestamp) {}
