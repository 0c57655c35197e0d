package io.ottla.broker.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Identifies a directory's file system, so that the space of directories that share one is counted once. */
public final class FileSystemId {
  private FileSystemId() {
  }

  /** Returns the device number, or the directory's path if the system does not report a device. */
  public static String of(Path directory) {
    try {
      return "device " + Files.getAttribute(directory, "unix:dev");
    } catch (IOException | UnsupportedOperationException e) {
      return directory.toString();
    }
  }
}
