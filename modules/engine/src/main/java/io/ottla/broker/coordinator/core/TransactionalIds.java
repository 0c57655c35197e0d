package io.ottla.broker.coordinator.core;

/** The rules for transactional ids that all coordinators apply. */
public final class TransactionalIds {
  /** The prefix of the transactional ids of atomic writes. Kafka clients cannot use such ids. */
  public static final String ATOMIC_WRITE_PREFIX = "ottla-http-";

  private TransactionalIds() {
  }
}
