package io.ottla.broker.log.port;

import java.io.IOException;

/**
 * Thrown when a write fails because the disk is full, or because the process is out of file descriptors or memory.
 * Unlike other I/O errors, this error leaves existing data intact, does not indicate a disk failure, and may be
 * transient.
 */
public final class StorageFullException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean lacksSpace;

  /** Creates an exception for a write that was rejected before it reached the operating system. */
  public StorageFullException(String message) {
    super(message);
    this.lacksSpace = true;
  }

  public StorageFullException(String message, Throwable cause) {
    this(message, cause, true);
  }

  /** @param lacksSpace false if the process is out of file descriptors or memory */
  public StorageFullException(String message, Throwable cause, boolean lacksSpace) {
    super(message, cause);
    this.lacksSpace = lacksSpace;
  }

  public boolean lacksSpace() {
    return lacksSpace;
  }
}
