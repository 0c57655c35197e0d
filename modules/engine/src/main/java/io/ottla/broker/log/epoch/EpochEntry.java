package io.ottla.broker.log.epoch;

/**
 * A leader epoch and its start offset.
 *
 * @param startOffset the offset of the epoch's first record, or the log end offset at the time its leader was elected
 */
public record EpochEntry(int epoch, long startOffset) {}
