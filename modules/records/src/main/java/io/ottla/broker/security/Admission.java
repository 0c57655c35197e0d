package io.ottla.broker.security;

import io.ottla.broker.admission.ThrottledException;
import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.security.Caller;

/** Admission control for authenticated requests of any protocol. Thread-safe; callers may block. */
public final class Admission {
  private final Throttle throttle;
  private final UserLimits limits;

  public Admission(Throttle throttle, UserLimits limits) {
    this.throttle = throttle;
    this.limits = limits;
  }

  /**
   * Admits a request and returns its context. The adapter must close {@link RequestContext#usage} when the request
   * ends.
   *
   * @throws ThrottledException if the user has too many connections or exceeds the request rate
   */
  public RequestContext admit(Authentication authentication, String listener, ClientTransport transport) {
    Caller caller = authentication.caller();
    limits.claim(caller, listener, transport.connection());
    throttle.use(caller, Quotas.REQUESTS, 1);
    return new RequestContext(authentication, listener, transport,
        new RequestUsage(caller, transport, throttle, limits, true));
  }

  /** Returns the admission control for listeners that accept at most this many connections together. */
  public ConnectionAdmission forConnections(int maxConnections) {
    return new ConnectionAdmission(throttle, new UserLimits(maxConnections, maxConnections));
  }
}
