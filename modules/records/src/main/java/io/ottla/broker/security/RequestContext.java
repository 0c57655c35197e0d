package io.ottla.broker.security;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Caller;

/**
 * The input of every authorization and quota decision about a request, created by {@link Admission}.
 *
 * @param authentication the principal, its groups, the client's address, and the validity of its credentials
 * @param listener the name of the listener that received the request
 * @param usage accounts the request against quotas and per-user limits
 */
public record RequestContext(Authentication authentication, String listener, ClientTransport transport,
    RequestUsage usage) {
  /** Returns the principal, its groups and the client's address. */
  public Caller caller() {
    return authentication.caller();
  }

  /** Fails if the client has disconnected. It may have sent a newer request, which this one must not overwrite. */
  public void requireConnected() {
    if (transport.isClientGone()) {
      throw ErrorCode.INDETERMINATE.exception("The client closed the connection before the response was sent.");
    }
  }

  /**
   * Returns the context of a stream that outlives this request.
   *
   * @param stream the stream's connection, which must not reference the request
   */
  public RequestContext detached(ClientTransport stream) {
    return new RequestContext(authentication, listener, stream, usage.ofTail(stream));
  }
}
