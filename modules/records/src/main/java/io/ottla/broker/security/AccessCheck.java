package io.ottla.broker.security;

/** A periodic check that the client of a long-lived request is still authenticated, authorized and connected. */
@FunctionalInterface
public interface AccessCheck {
  /** The time between two checks of credentials and ACLs. */
  long INTERVAL_MS = 1_000;

  /** A no-op check for requests whose access cannot be revoked. It does not interrupt waits. */
  AccessCheck NONE = new AccessCheck() {
    @Override
    public void run() {
      // nothing to check
    }

    @Override
    public long untilNextMs(long waitMs) {
      return waitMs;
    }
  };

  /**
   * Returns normally if the request may continue.
   *
   * @throws io.ottla.common.error.OttlaException AUTHENTICATION_FAILED or NOT_AUTHORIZED
   */
  void run();

  /** Returns how long a request that wants to wait {@code waitMs} may wait before the next check is due. */
  default long untilNextMs(long waitMs) {
    return Math.min(waitMs, INTERVAL_MS);
  }

  /**
   * Returns whether the client has closed its connection. A read then stops waiting and returns the records found so
   * far, which releases the socket.
   */
  default boolean isClientGone() {
    return false;
  }
}
