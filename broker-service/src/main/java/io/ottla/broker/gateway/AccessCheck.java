package io.ottla.broker.gateway;

/** Checks again, while a long-lived request waits, that its client is still authenticated, authorized and connected. */
@FunctionalInterface
public interface AccessCheck {
  /** The time between two checks of credentials and ACLs. */
  long INTERVAL_MS = 1_000;

  /** The check for a request that nothing can revoke. It does not interrupt waits. */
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
   * Returns if the request may continue.
   *
   * @throws io.ottla.common.error.OttlaException AUTHENTICATION_FAILED or NOT_AUTHORIZED
   */
  void run();

  /** Returns how much of a wait may pass before the next check. */
  default long untilNextMs(long waitMs) {
    return Math.min(waitMs, INTERVAL_MS);
  }

  /**
   * Returns whether the client has closed its connection. A read then stops waiting and returns what it has, which
   * releases the socket.
   */
  default boolean isClientGone() {
    return false;
  }
}
