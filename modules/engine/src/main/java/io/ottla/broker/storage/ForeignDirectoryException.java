package io.ottla.broker.storage;

import java.io.IOException;

/**
 * Thrown when a log directory is readable but this broker must not use it, because another process holds it or it
 * belongs to another broker or cluster. Retrying does not help.
 */
public final class ForeignDirectoryException extends IOException {
  private static final long serialVersionUID = 1L;

  public ForeignDirectoryException(String message) {
    super(message);
  }
}
