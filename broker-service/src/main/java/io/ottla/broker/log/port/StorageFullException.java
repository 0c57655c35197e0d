package io.ottla.broker.log.port;

import java.io.IOException;

/**
 * The device has no room for what should be written, or the process no file descriptor or memory for it. Unlike other
 * I/O errors it leaves what is there intact, says nothing against the disk, and may be over in a moment.
 */
public final class StorageFullException extends IOException {
  private static final long serialVersionUID = 1L;

  /** For a write that was rejected before it reached the operating system. */
  public StorageFullException(String message) {
    super(message);
  }

  public StorageFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
