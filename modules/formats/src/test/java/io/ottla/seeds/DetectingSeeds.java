package io.ottla.seeds;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * A cache of the seed that detects each injected bug of a simulation, in a file with one {@code bug=seed} line per bug.
 * A missing or outdated entry only costs a search, and {@code -Dottla.golden=update} stores the result of the search.
 * Without that option, each search adds a line to {@code target/outdated-seeds.txt}, and a missing file fails the test.
 */
public final class DetectingSeeds {
  private final Path file;
  private final Path report;
  private final int searchLimit;
  private final boolean update;

  /** Uses the simulation's table in the module under test. A search tries the seeds from 1 to {@code searchLimit}. */
  public DetectingSeeds(String simulation, int searchLimit) {
    this(Path.of("src/test/resources/detecting-seeds", simulation + ".txt"), Path.of("target/outdated-seeds.txt"),
        searchLimit, "update".equals(System.getProperty("ottla.golden")));
  }

  DetectingSeeds(Path file, Path report, int searchLimit, boolean update) {
    this.file = file;
    this.report = report;
    this.searchLimit = searchLimit;
    this.update = update;
  }

  /** Returns a seed that detects the bug, and fails if there is none. */
  public long find(String bug, LongPredicate detects) {
    if (!update && !Files.exists(file)) {
      throw new AssertionError(file.toAbsolutePath()
          + " does not exist: move the table to the module of its test, or create it with -Dottla.golden=update");
    }
    try {
      Map<String, Long> table = read();
      Long stored = table.get(bug);
      if (stored != null && detects.test(stored)) {
        return stored;
      }
      long startNanos = System.nanoTime();
      long seed = LongStream.rangeClosed(1, searchLimit).filter(detects).findFirst()
          .orElseThrow(() -> new AssertionError(bug + " was not detected within " + searchLimit + " seeds"));
      if (update) {
        table.put(bug, seed);
        Files.createDirectories(file.getParent());
        Files.write(file, table.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue()).toList());
      } else {
        String line = String.format(Locale.ROOT, "%s is outdated: store %s=%d (the search took %.1f s)",
            file.getFileName(), bug, seed, (System.nanoTime() - startNanos) / 1e9);
        System.out.println(line + ", or run with -Dottla.golden=update");
        Files.createDirectories(report.getParent());
        Files.writeString(report, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      }
      return seed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, Long> read() throws IOException {
    Map<String, Long> table = new TreeMap<>();
    if (Files.exists(file)) {
      for (String line : Files.readAllLines(file)) {
        int separator = line.indexOf('=');
        if (separator > 0) {
          table.put(line.substring(0, separator), Long.valueOf(line.substring(separator + 1)));
        }
      }
    }
    return table;
  }
}
