package io.ottla.broker.gateway.produce;

/**
 * The result of a committed atomic write.
 *
 * @param records the partition and offset of each record; none has failed
 * @param replayed whether an earlier request with the same idempotency key committed the transaction
 */
public record AtomicWriteResult(RecordResults records, boolean replayed) {}
