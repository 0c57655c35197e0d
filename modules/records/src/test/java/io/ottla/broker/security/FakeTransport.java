package io.ottla.broker.security;

import io.ottla.broker.admission.UserLimits.Connection;

/** A connection and the sizes of its current request, set by the test. */
public final class FakeTransport implements ClientTransport, Connection {
  boolean open = true;
  public long requestBytes;
  public long responseBytes;

  @Override
  public Connection connection() {
    return this;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isClientGone() {
    return !open;
  }

  @Override
  public long requestBytes() {
    return requestBytes;
  }

  @Override
  public long responseBytes() {
    return responseBytes;
  }
}
