package io.ottla.broker.queue.core;

/** What a share session does with leased records. The names are sent between brokers, so they must not change. */
public enum ShareAction {
  ACCEPT,
  RELEASE,
  REJECT,
  RENEW,
  /** The consumer has found no record at the offset. The queue reads the offset again to find out. */
  GAP,
  /** The records were not sent to the consumer, so their deliveries do not count. */
  RETURN,
  /** The consumer has closed its session without acknowledging the records. */
  CLOSE,
  /** The consumer can no longer acknowledge the records, but may still be processing them. */
  DETACH;

  /** Returns whether the broker takes this action on its own. It then skips the leases that have ended. */
  public boolean isCleanup() {
    return this == RETURN || this == CLOSE || this == DETACH;
  }
}
