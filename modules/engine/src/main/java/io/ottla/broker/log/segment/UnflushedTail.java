package io.ottla.broker.log.segment;

/**
 * The start of the unflushed tail: the first valid batch that is not known to have been flushed completely.
 *
 * @param position the byte position of that batch in the segment
 * @param offset the base offset of that batch
 */
public record UnflushedTail(int position, long offset) {}
