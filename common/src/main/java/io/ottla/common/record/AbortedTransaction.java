package io.ottla.common.record;

/**
 * An aborted transaction in one partition. It consists of the producer's transactional batches between the two offsets.
 *
 * @param lastOffset the offset of the abort marker
 * @param lastStableOffset the first offset of the earliest transaction that was still open after the marker, or else
 *     the offset after the marker. No transaction that ends later has records below this offset.
 */
public record AbortedTransaction(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
