package io.ottla.broker.security;

import io.ottla.common.security.Caller;

/**
 * The input of every authorization and quota decision about a request. A protocol adapter gets the context from
 * {@link Admission}.
 *
 * @param authentication the principal, its groups, the client's address, and the validity of its credentials
 * @param listener the name of the listener that received the request
 * @param transport the connection and the sizes of the request
 * @param usage accounts the request against quotas and per-user limits
 */
public record RequestContext(Authentication authentication, String listener, ClientTransport transport,
    RequestUsage usage) {
  /** Returns the principal, its groups and the client's address. */
  public Caller caller() {
    return authentication.caller();
  }
}
