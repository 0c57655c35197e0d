package io.ottla.cli.terminal;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/**
 * Sees that standard output has no reader any more, also while nothing is written to it: the JDK notices only when it
 * writes. Asks the system's {@code poll}, which is the same on Linux and macOS; where that fails, the next write tells.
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

  /** Whether the other end of the pipe is closed. Does not wait. */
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
