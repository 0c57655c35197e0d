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
 * Identifies the current boot of the machine and the mount that contains a directory. As long as both are unchanged,
 * the page cache has lost no written data, regardless of how the process exited.
 *
 * <p>When in doubt, identities differ. Another mount namespace, such as that of a re-created container, counts as
 * another mount, and so does every mount on a system without unique mount ids. Linux reuses the mount ids in
 * {@code /proc}; the ids that {@code statx} returns since Linux 6.8 are never reused.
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
   * Returns one line with the boot id and the mount id, or an empty string if the system does not provide them. The
   * first call takes tens of milliseconds.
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

  @SuppressWarnings("restricted") // nodes are started with native access enabled
  private static OptionalLong mountOf(Path directory) {
    Linker linker = Linker.nativeLinker();
    MemorySegment statx = linker.defaultLookup().find("statx").orElse(null);
    if (statx == null) {
      return OptionalLong.empty();
    }
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment result = memory.allocate(STATX_BYTES, Long.BYTES);
      int failed = (int) linker.downcallHandle(statx,
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT, ValueLayout.ADDRESS))
          .invokeExact(CURRENT_DIRECTORY, memory.allocateFrom(directory.toString()), 0, UNIQUE_MOUNT_ID, result);
      boolean hasUniqueId = failed == 0 && (result.get(ValueLayout.JAVA_INT, 0) & UNIQUE_MOUNT_ID) != 0;
      return hasUniqueId ? OptionalLong.of(result.get(ValueLayout.JAVA_LONG, MOUNT_ID_AT)) : OptionalLong.empty();
    } catch (Throwable e) { // invokeExact declares Throwable, but the native function throws nothing
      throw new IllegalStateException("cannot call statx", e);
    }
  }
}
