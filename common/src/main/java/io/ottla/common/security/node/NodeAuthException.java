package io.ottla.common.security.node;

import java.io.IOException;

/** Thrown when a request from another node fails authentication. The request has not been processed. */
public final class NodeAuthException extends IOException {
  private static final long serialVersionUID = 1L;

  private final NodeAuthFailure reason;

  /** The reason is not revealed to the calling node. */
  public NodeAuthException(NodeAuthFailure reason) {
    super(reason.toString());
    this.reason = reason;
  }

  public NodeAuthFailure reason() {
    return reason;
  }
}
