package io.ottla.common.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * What a failed operation on a file says about the disk under it. A force is not to be judged: whatever the reason, a
 * failed one leaves it unknown what has reached the disk.
 */
public enum DiskTrouble {
  /** The device or the quota is full. What is there is intact, and there may be room again. */
  NO_ROOM,
  /**
   * The process or the machine is out of file descriptors or memory. Nothing is known against the disk, and the same
   * may work in a moment.
   */
  NO_RESOURCES,
  /** The disk did not do what it was told. */
  BROKEN;

  /**
   * As the C library says it, glibc's words and musl's. Nodes are started with English messages
   * ({@code LC_ALL=C.UTF-8}).
   */
  private static final List<String> NO_ROOM_WORDS = List.of("no space left", "quota exceeded");
  private static final List<String> NO_RESOURCES_WORDS = List.of("too many open files", "no file descriptors available",
      "cannot allocate memory", "out of memory", "resource temporarily unavailable", "interrupted system call");
  private static final Path ALWAYS_OPENS = Path.of("/dev/null");
  private static final long SCARCE_BYTES = 1024 * 1024;

  /**
   * Judges a failure to open, create or write a file.
   *
   * @param place a file or directory on the same device, which is asked for its room when the message is in another
   *     language
   */
  public static DiskTrouble of(IOException failure, Path place) {
    return of(failure, () -> isFull(place), DiskTrouble::opensNothing);
  }

  /** The same; asks only about what the message does not say. */
  static DiskTrouble of(IOException failure, BooleanSupplier full, BooleanSupplier starved) {
    String words = words(failure);
    if (NO_ROOM_WORDS.stream().anyMatch(words::contains)) {
      return NO_ROOM;
    }
    if (NO_RESOURCES_WORDS.stream().anyMatch(words::contains)) {
      return NO_RESOURCES;
    }
    boolean anything = failure.getClass() == IOException.class || failure.getClass() == FileSystemException.class;
    if (!anything) {
      return BROKEN; // a more special exception says itself what is wrong
    }
    return full.getAsBoolean() ? NO_ROOM : starved.getAsBoolean() ? NO_RESOURCES : BROKEN;
  }

  private static String words(IOException failure) {
    // The message of the others begins with the file's name, which may say anything.
    String said = failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
    return String.valueOf(said).toLowerCase(Locale.ROOT);
  }

  private static boolean isFull(Path place) {
    return place.toFile().getTotalSpace() > 0 && place.toFile().getUsableSpace() < SCARCE_BYTES;
  }

  private static boolean opensNothing() {
    try (FileChannel channel = FileChannel.open(ALWAYS_OPENS, StandardOpenOption.READ)) {
      return !channel.isOpen();
    } catch (IOException e) {
      return true;
    }
  }
}
