package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Rules for the Java sources of all modules that neither the compiler nor the formatter enforces. */
class SourceRulesTest {
  private static final int MAX_COLUMNS = 120;
  private static final String TEXT_BLOCK = "\"".repeat(3);
  private static final Pattern UNBREAKABLE = Pattern.compile("^import |https?://\\S{60}");
  private static final Pattern USES_SEED_RANGE = Pattern.compile("SeedRange\\.configured\\(");
  private static final Pattern READS_SEED_OPTION = Pattern.compile("get\\w+\\(\"ottla\\.sim\\.(seeds?|\\w+Seed)\"");
  private static final Pattern SIMULATION_METHOD = Pattern.compile("(?m)^ +@Tag\\(\"simulation\"\\)");
  private static final Pattern SIMULATION_CLASS = Pattern.compile("(?m)^@Tag\\(\"simulation\"\\)");
  private static final Map<Path, String> SOURCES = new TreeMap<>();

  @BeforeAll
  static void readSources() throws IOException {
    SOURCES.putAll(Modules.sources("src"));
    SOURCES.putAll(Modules.sources(List.of("examples/spring-boot"), "src"));
    assertThat(SOURCES.keySet()).anyMatch(file -> file.startsWith("modules/engine"));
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

  /** A simulation without the tag would run only a few seeds, and any other test with the tag would run twice. */
  @Test
  void theSimulationTagIsOnMethodsOfTheTestsThatUseTheSeedRange() {
    assertThat(filesWith(SIMULATION_METHOD)).isNotEmpty().containsExactlyElementsOf(filesWith(USES_SEED_RANGE));
    assertThat(filesWith(SIMULATION_CLASS)).as("classes that are tagged as a whole").isEmpty();
  }

  @Test
  void onlySeedRangeReadsTheSeedOptions() {
    assertThat(filesWith(READS_SEED_OPTION)).singleElement().asString().endsWith("SeedRange.java");
  }

  private static List<String> filesWith(Pattern pattern) {
    return SOURCES.entrySet().stream().filter(source -> pattern.matcher(source.getValue()).find())
        .map(source -> source.getKey().toString()).toList();
  }
}
