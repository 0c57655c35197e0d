package io.ottla.broker.transaction;

import io.ottla.broker.records.produce.RecordResults;

/**
 * The result of a committed atomic write.
 *
 * @param records the partition and offset of each record; none has failed
 * @param replayed whether an earlier request with the same idempotency key committed the transaction
 * @param windowMs how long the coordinator currently remembers idempotency keys, or 0 if that is not known
 */
public record AtomicWriteResult(RecordResults records, boolean replayed, long windowMs) {}
