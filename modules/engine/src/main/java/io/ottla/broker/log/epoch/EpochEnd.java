package io.ottla.broker.log.epoch;

/**
 * The result of looking up the end offset of a leader epoch in a log.
 *
 * @param epoch the log's largest epoch that is not above the requested epoch, or the requested epoch if the log has no
 *     such epoch
 * @param endOffset the start offset of the next epoch, or the log end offset if there is no next epoch. If all epochs
 *     of the log are above the requested epoch, this is the start offset of the first epoch.
 */
public record EpochEnd(int epoch, long endOffset) {}
