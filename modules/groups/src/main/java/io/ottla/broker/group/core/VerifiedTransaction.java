package io.ottla.broker.group.core;

/**
 * A transaction that, according to its coordinator, is ongoing and includes the group.
 *
 * @param watch the result of {@link TransactionalOffsets#watch}, taken before the verification was sent
 */
public record VerifiedTransaction(long producerId, long serial, EndWatch watch) {}
