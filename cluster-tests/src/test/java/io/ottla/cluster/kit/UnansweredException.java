package io.ottla.cluster.kit;

/** Thrown if a status or read request gets no response or an unexpected response. A retry may succeed. */
public final class UnansweredException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnansweredException(String message) {
    super(message);
  }

  public UnansweredException(String message, Throwable cause) {
    super(message, cause);
  }
}
