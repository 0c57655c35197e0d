package io.ottla.broker.storage;

import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.disk.DiskTrouble;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Distinguishes transient I/O errors, caused by a lack of disk space, file descriptors or memory, from disk failures.
 * This class is stateless.
 */
final class StorageErrors {
  private StorageErrors() {
  }

  /**
   * Returns the exception to throw for a failed operation that had no effect: a {@link StorageFullException} for a
   * transient error, or {@code failure} itself for a disk failure.
   *
   * @param operation a description of the operation, for the message
   * @param path a file or directory on the same device
   */
  static IOException classify(IOException failure, String operation, Path path) {
    if (failure instanceof StorageFullException) {
      return failure;
    }
    return switch (DiskTrouble.of(failure, path)) {
      case NO_SPACE -> new StorageFullException(
          "no disk space for " + operation + DiskTrouble.noteOnFreeBytes(path), failure);
      case NO_RESOURCES -> new StorageFullException(
          "no file descriptor or memory for " + operation + " (" + failure.getMessage() + "; check ulimit "
              + "-n)",
          failure, false);
      case BROKEN -> failure;
    };
  }
}
