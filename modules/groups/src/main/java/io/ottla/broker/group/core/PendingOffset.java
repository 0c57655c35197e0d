package io.ottla.broker.group.core;

/**
 * An offset that a transaction has staged. It becomes the group's committed offset if the transaction commits.
 *
 * @param serial the transaction's serial number among those of its producer id
 * @param order higher than that of every offset that was staged earlier in the group
 * @param offset its position may be negative, as in a plain commit of a Kafka client
 */
record PendingOffset(long serial, long order, CommittedOffset offset) {}
