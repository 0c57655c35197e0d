package io.ottla.common.disk;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * Classifies the cause of a failed file operation. Do not classify a failed flush: whatever its cause, it is unknown
 * which data has reached the disk.
 */
public enum DiskTrouble {
  /** The device is full or the disk quota is exceeded. Existing data is intact, and space may be freed later. */
  NO_SPACE,
  /** File descriptors or memory are exhausted. There is no evidence of a disk failure, and a retry may succeed. */
  NO_RESOURCES,
  /** The disk has failed. */
  BROKEN;

  /** The error messages of glibc and musl. They are in English, because nodes run with {@code LC_ALL=C.UTF-8}. */
  private static final List<String> NO_SPACE_MESSAGES = List.of("no space left", "quota exceeded");
  private static final List<String> NO_RESOURCES_MESSAGES = List.of("too many open files", "no file descriptors "
      + "available",
      "cannot allocate memory", "out of memory", "resource temporarily unavailable", "interrupted system call");
  private static final Path ALWAYS_OPENS = Path.of("/dev/null");
  private static final long SCARCE_BYTES = 1024 * 1024;

  /**
   * Classifies a failure to open, create or write a file.
   *
   * @param path a file or directory on the same device, whose free space is checked if the message is not recognized,
   *     for example because it is in another language
   */
  public static DiskTrouble of(IOException failure, Path path) {
    return of(failure, () -> isFull(path), DiskTrouble::cannotOpenFiles);
  }

  /** Classifies a failure. The suppliers are called only if the message is not recognized. */
  static DiskTrouble of(IOException failure, BooleanSupplier full, BooleanSupplier starved) {
    String words = words(failure);
    if (NO_SPACE_MESSAGES.stream().anyMatch(words::contains)) {
      return NO_SPACE;
    }
    if (NO_RESOURCES_MESSAGES.stream().anyMatch(words::contains)) {
      return NO_RESOURCES;
    }
    boolean generic = failure.getClass() == IOException.class || failure.getClass() == FileSystemException.class;
    if (!generic) {
      return BROKEN; // A more specific exception type already identifies the cause.
    }
    return full.getAsBoolean() ? NO_SPACE : starved.getAsBoolean() ? NO_RESOURCES : BROKEN;
  }

  /**
   * Returns a note for the message about a {@link #NO_SPACE} failure if the device has free bytes, or else an empty
   * string.
   */
  public static String noteOnFreeBytes(Path path) {
    long free = existing(path).getUsableSpace();
    return free < SCARCE_BYTES ? ""
        : " (" + free + " bytes are free, so check the inodes with df -i, and the disk quotas)";
  }

  /** A file that could not be created reports no space, so this returns its nearest existing ancestor. */
  private static File existing(Path path) {
    Path parent = path.toAbsolutePath().getParent();
    return parent == null || Files.exists(path) ? path.toFile() : existing(parent);
  }

  private static String words(IOException failure) {
    // The message of a FileSystemException starts with the file name, which could contain any of the phrases.
    String message = failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
    return String.valueOf(message).toLowerCase(Locale.ROOT);
  }

  private static boolean isFull(Path path) {
    return path.toFile().getTotalSpace() > 0 && path.toFile().getUsableSpace() < SCARCE_BYTES;
  }

  private static boolean cannotOpenFiles() {
    try (FileChannel channel = FileChannel.open(ALWAYS_OPENS, StandardOpenOption.READ)) {
      return !channel.isOpen();
    } catch (IOException e) {
      return true;
    }
  }
}
