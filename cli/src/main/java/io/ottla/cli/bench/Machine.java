package io.ottla.cli.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the machine that a benchmark runs on. Without {@code /proc}, values are unknown or zero. */
public final class Machine {
  private static final int FLUSHES = 200;

  private Machine() {
  }

  public static Map<String, String> described() {
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put("processors", Runtime.getRuntime().availableProcessors() + " × " + cpuModel());
    lines.put("memory", (kibibytes(Path.of("/proc/meminfo"), "MemTotal:") >> 10) + " MiB");
    lines.put("load before", loadAverage());
    lines.put("Java", Runtime.version() + ", " + System.getProperty("java.vm.name"));
    return lines;
  }

  public static String cpuModel() {
    return lines(Path.of("/proc/cpuinfo")).stream().filter(line -> line.startsWith("model name"))
        .map(line -> line.substring(line.indexOf(':') + 1).strip()).findFirst().orElse("unknown");
  }

  /** Returns the content of {@code /proc/loadavg}, or an empty string if it cannot be read. */
  public static String loadAverage() {
    List<String> lines = lines(Path.of("/proc/loadavg"));
    return lines.isEmpty() ? "" : lines.getFirst();
  }

  public static long residentBytes(long pid) {
    return kibibytes(Path.of("/proc/" + pid + "/status"), "VmRSS:") << 10;
  }

  private static long kibibytes(Path file, String name) {
    return lines(file).stream().filter(line -> line.startsWith(name))
        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", ""))).findFirst().orElse(0);
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }

  /**
   * Returns the median time in microseconds to append 4 KiB to a file and flush it to disk. This is a lower bound for
   * the latency of an acknowledged write.
   */
  public static long flushMicros(Path directory) {
    Path file = directory.resolve("force-probe");
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE)) {
      ByteBuffer page = ByteBuffer.allocateDirect(4096);
      long[] nanos = new long[FLUSHES];
      for (int i = 0; i < FLUSHES; i++) {
        long before = System.nanoTime();
        channel.write(page.rewind());
        channel.force(false);
        nanos[i] = System.nanoTime() - before;
      }
      Arrays.sort(nanos);
      return nanos[FLUSHES / 2] / 1_000;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write in " + directory, e);
    }
  }
}
