package io.ottla.broker.storage;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * The boot of this machine and the mount a directory is on. While both are the same, the page cache has lost nothing
 * that was written, however the process ended. In doubt they differ: another mount namespace, as of a container made
 * anew, counts as another mount, and so does every mount where the system does not tell them apart for good. Linux
 * gives the ids in {@code /proc} to later mounts again; those that {@code statx} tells since Linux 6.8 belong to one
 * mount only.
 */
public final class MachineIdentity {
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
  private static final int CURRENT_DIRECTORY = -100;
  private static final int UNIQUE_MOUNT_ID = 0x4000;
  private static final int STATX_BYTES = 256;
  private static final int MOUNT_ID_AT = 144;

  private MachineIdentity() {
  }

  /**
   * One line that names both, or an empty one where the system does not tell. Takes some tens of milliseconds the first
   * time.
   */
  public static String of(Path directory) {
    try {
      return of(Files.readString(BOOT_ID), mountOf(directory));
    } catch (IOException e) {
      return "";
    }
  }

  static String of(String bootId, OptionalLong mount) {
    return mount.isEmpty() || bootId.isBlank() ? "" : "boot " + bootId.strip() + " mount " + mount.getAsLong();
  }

  @SuppressWarnings("restricted") // nodes are started with native access
  private static OptionalLong mountOf(Path directory) {
    Linker linker = Linker.nativeLinker();
    MemorySegment statx = linker.defaultLookup().find("statx").orElse(null);
    if (statx == null) {
      return OptionalLong.empty();
    }
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment answer = memory.allocate(STATX_BYTES, Long.BYTES);
      int failed = (int) linker.downcallHandle(statx,
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT, ValueLayout.ADDRESS))
          .invokeExact(CURRENT_DIRECTORY, memory.allocateFrom(directory.toString()), 0, UNIQUE_MOUNT_ID, answer);
      boolean told = failed == 0 && (answer.get(ValueLayout.JAVA_INT, 0) & UNIQUE_MOUNT_ID) != 0;
      return told ? OptionalLong.of(answer.get(ValueLayout.JAVA_LONG, MOUNT_ID_AT)) : OptionalLong.empty();
    } catch (Throwable e) { // declared by the handle of a function that throws nothing
      throw new IllegalStateException("statx cannot be called", e);
    }
  }
}
