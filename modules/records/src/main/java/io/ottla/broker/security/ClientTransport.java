package io.ottla.broker.security;

import io.ottla.broker.admission.UserLimits.Connection;

/** The transport-level information that a protocol adapter provides for one request. */
public interface ClientTransport {
  Connection connection();

  /** Returns whether the client has closed or reset the connection. Only the request's own thread may call this. */
  boolean isClientGone();

  /** Returns the size of the request body after decompression, as far as it is known now. */
  long requestBytes();

  /** Returns the size of the response body that has been sent so far. */
  long responseBytes();
}
