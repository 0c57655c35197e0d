package io.ottla.cli.terminal;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the reader of standard output has closed the pipe, even while nothing is being written; the JDK notices
 * this only on a write. It uses the {@code poll} system call, which is the same on Linux and macOS. If that call fails,
 * the closed pipe is detected by the next write.
 */
final class ReaderWatch {
  private static final int STANDARD_OUTPUT = 1;
  private static final short WRITABLE = 4;
  private static final int ERROR_OR_HANG_UP = 8 | 16;
  private static final int EVENTS_AT = 4;
  private static final int FOUND_AT = 6;
  private final @Nullable MethodHandle poll = find();

  @SuppressWarnings("restricted")
  private static @Nullable MethodHandle find() {
    try {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(linker.defaultLookup().findOrThrow("poll"), FunctionDescriptor
          .of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));
    } catch (RuntimeException | LinkageError e) {
      return null;
    }
  }

  /** Returns whether the other end of the pipe is closed. Does not block. */
  boolean isReaderGone() {
    if (poll == null)
      return false;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment entry = arena.allocate(8, 4);
      entry.set(ValueLayout.JAVA_INT, 0, STANDARD_OUTPUT);
      entry.set(ValueLayout.JAVA_SHORT, EVENTS_AT, WRITABLE);
      int found = (int) poll.invokeExact(entry, 1L, 0);
      return found > 0 && (entry.get(ValueLayout.JAVA_SHORT, FOUND_AT) & ERROR_OR_HANG_UP) != 0;
    } catch (Throwable e) {
      return false;
    }
  }
}
