package io.ottla.broker.log.port;

import java.io.IOException;

/**
 * Thrown when a write fails because the disk is full, or because the process is out of file descriptors or memory.
 * Unlike other I/O errors, this error leaves existing data intact, does not indicate a disk failure, and may be
 * transient.
 */
public final class StorageFullException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception for a write that was rejected before it reached the operating system. */
  public StorageFullException(String message) {
    super(message);
  }

  public StorageFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
