package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The code and the manual know two metadata levels: that of the last release, 5, and that of this version. */
class OldLevelsTest {
  /** The migration, the bootstrap, and the code that reads, writes or hashes stored metadata. */
  private static final Set<String> MAY_NAME_OLD_LEVELS = Set.of("OldLevels.java", "MetadataLevel.java",
      "Migration.java", "FeatureControl.java", "MetadataImage.java", "ImageBuilder.java", "ImageDigest.java",
      "SnapshotWriter.java");
  /** The one check that keeps a broker out of service until the migration. */
  private static final String BROKER_CHECK = "BrokerSession.java";
  private static final Path UPGRADE_GUIDE = Path.of("docs/guides/upgrading.md");

  private static final Pattern TEXT_FILE = Pattern.compile(".*\\.(java|js|ts|py|go|sh|md|json|ya?ml|properties|html)");
  private static final Pattern GENERATED = Pattern.compile("(^|/)(target|node_modules|vendor)/");
  /** A line break, with the comment markers, quotes and plus sign that continue a sentence. */
  private static final Pattern LINE_BREAK = Pattern.compile(" ?\"?\\n\\s*(\\* |// |\\+ \")?\\s*");
  private static final Pattern OLD_LEVEL = Pattern.compile(String.join("|", "\\bOldLevels\\b", "LEVEL_[1-4]\\b",
      "(?i:\\blevels?`?( is| of)?( below)? [1-4]\\b)", "(?i:\\b(below|before) (metadata )?level 5\\b|level is below 5)",
      "(?i:level)([\\w.]*\\(\\)|\"\\)\\.as\\w+\\(\\))? ([<>]=? [1-5]|[!=]=+ [1-4])\\b", "_LEVEL = [1-4]\\b"));
  /** Such a comparison is constant wherever a broker serves requests. */
  private static final Pattern LAST_RELEASE = Pattern.compile("(<|>=) (MetadataLevel\\.)?RELEASE_0_4\\b");

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(LINE_BREAK.matcher(text).replaceAll(" ")).results().map(MatchResult::group).toList();
  }

  /** Returns the text files at or below the given paths, which are relative to the project's root. */
  private static Map<Path, String> read(List<String> paths) throws IOException {
    Map<Path, String> texts = new TreeMap<>();
    for (Path start : paths.stream().map(Script.ROOT::resolve).filter(Files::exists).toList()) {
      try (Stream<Path> files = Files.walk(start)) {
        for (Path file : files.filter(Files::isRegularFile).map(Script.ROOT::relativize).toList()) {
          if (TEXT_FILE.matcher(file.toString()).matches() && !GENERATED.matcher(file.toString()).find()) {
            texts.put(file, Files.readString(Script.ROOT.resolve(file)));
          }
        }
      }
    }
    return texts;
  }

  @Test
  void onlyTheMigrationAndTheReadersOfStoredMetadataNameAnOldLevel() throws IOException {
    Map<Path, String> sources = read(Modules.all().stream().map(module -> module + "/src/main").toList());
    assertThat(sources.keySet().stream().map(file -> file.getFileName().toString())).containsAll(MAY_NAME_OLD_LEVELS);
    List<String> found = new ArrayList<>();
    sources.forEach((file, source) -> {
      String name = file.getFileName().toString();
      if (!MAY_NAME_OLD_LEVELS.contains(name)) {
        matches(OLD_LEVEL, source).forEach(match -> found.add(file + ": " + match));
        if (!name.equals(BROKER_CHECK)) {
          matches(LAST_RELEASE, source).forEach(match -> found.add(file + ": " + match));
        }
      }
    });
    assertThat(found).as("No broker serves requests below level 5. Convert old data in Migration").isEmpty();
  }

  @Test
  void onlyOneParagraphOfTheUpgradeGuideTellsUsersAboutOldLevels() throws IOException {
    Map<Path, String> pages = read(List.of("README.md", "docs", "examples"));
    pages.keySet().removeIf(page -> page.startsWith("docs/internals"));
    List<Path> onePerParagraph = new ArrayList<>();
    pages.forEach((page, text) -> Stream.of(text.split("\n\n", -1))
        .filter(paragraph -> !matches(OLD_LEVEL, paragraph).isEmpty()).forEach(_ -> onePerParagraph.add(page)));
    assertThat(onePerParagraph).containsExactly(UPGRADE_GUIDE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"image.level() < 4", "level >= 5", "metadataLevel.getAsInt() < 3",
      "json.path(\"level\").asInt() < 3", "cluster.metadata_level === 2", "OldLevels.FIRST", "FROM_LEVEL_4",
      "int SCRAM_LEVEL = 3;", "Requires metadata level 4.", "`metadata.level` 3", "the level is below 3",
      "Below metadata level 5, all", "only from metadata\n   * level 4", "\"requires level \"\n    + \"4.\""})
  void aMentionOfAnOldLevelIsFound(String text) {
    assertThat(matches(OLD_LEVEL, text)).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"image.level() < 6", "metadata.level is 5", "-XX:TieredStopAtLevel=1", "level 10"})
  void otherLevelsAreAllowed(String text) {
    assertThat(matches(OLD_LEVEL, text)).isEmpty();
  }
}
