package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Rules for the Java sources of all modules that neither the compiler nor the formatter enforces. */
class SourceRulesTest {
  private static final int MAX_COLUMNS = 120;
  private static final String TEXT_BLOCK = "\"".repeat(3);
  private static final Pattern UNBREAKABLE = Pattern.compile("^import |https?://\\S{60}");
  private static final Pattern READS_SEEDS = Pattern.compile("\\(\"ottla\\.sim\\.seeds\"");
  private static final Map<Path, String> SOURCES = new TreeMap<>();

  @BeforeAll
  static void readSources() throws IOException {
    Path root = Path.of(System.getProperty("ottla.root", ".."));
    try (Stream<Path> modules = Files.list(root)) {
      for (Path directory : modules.map(module -> module.resolve("src")).filter(Files::isDirectory).toList()) {
        try (Stream<Path> files = Files.walk(directory)) {
          for (Path file : files.filter(one -> one.toString().endsWith(".java")).toList()) {
            SOURCES.put(root.relativize(file), Files.readString(file));
          }
        }
      }
    }
    assertThat(SOURCES).isNotEmpty();
  }

  /** Returns the numbers of the lines that are too long. */
  private static List<Integer> longLines(String source) {
    List<Integer> found = new ArrayList<>();
    boolean inTextBlock = false;
    int number = 0;
    for (String line : source.lines().toList()) {
      number++;
      if (!inTextBlock && line.codePointCount(0, line.length()) > MAX_COLUMNS && !UNBREAKABLE.matcher(line).find()) {
        found.add(number);
      }
      for (int at = line.indexOf(TEXT_BLOCK); at >= 0; at = line.indexOf(TEXT_BLOCK, at + TEXT_BLOCK.length())) {
        inTextBlock = !inTextBlock;
      }
    }
    return found;
  }

  @Test
  void noLineIsLongerThan120Columns() {
    List<String> found = new ArrayList<>();
    SOURCES.forEach((file, source) -> longLines(source).forEach(number -> found.add(file + ":" + number)));
    assertThat(found).as("Wrap these lines at %d columns", MAX_COLUMNS).isEmpty();
  }

  @Test
  void aLongLineIsReportedUnlessItIsInATextBlock() {
    String tooLong = "x".repeat(MAX_COLUMNS + 1);
    assertThat(longLines(String.join("\n", "é".repeat(MAX_COLUMNS), tooLong, TEXT_BLOCK, tooLong, TEXT_BLOCK, tooLong)))
        .containsExactly(2, 6);
  }

  /** Without the tag, a simulation would run only with the few seeds of the default build. */
  @Test
  void everyTestThatReadsTheSeedCountIsTaggedAsASimulation() {
    assertThat(SOURCES.keySet().stream().filter(file -> READS_SEEDS.matcher(SOURCES.get(file)).find())).isNotEmpty()
        .allSatisfy(file -> assertThat(String.valueOf(SOURCES.get(file)).contains("@Tag(\"simulation\")"))
            .as("%s has @Tag(\"simulation\")", file).isTrue());
  }
}
