package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the table of the broker's modules in ARCHITECTURE.md with the POMs and the tree. */
class ModuleTableTest {
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `(modules/\\w+|broker-service)` \\|(.*?)\\|(.*?)\\|");
  private static final Pattern NAME = Pattern.compile("`(.*?)`");
  private static final Pattern MAIN_DEPENDENCY = Pattern.compile(
      "<dependency>\\s*<groupId>io.ottla</groupId>\\s*<artifactId>([\\w-]+)</artifactId>(?!.*<scope>test)");
  private static final String BROKER = "src/main/java/io/ottla/broker/";

  private static List<MatchResult> rows() throws IOException {
    return ROW.matcher(Files.readString(Script.ROOT.resolve("ARCHITECTURE.md"))).results().toList();
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  @Test
  void aModuleDependsOnTheModulesThatItsRowNames() throws IOException {
    assertThat(rows()).filteredOn(row -> !row.group(2).strip().equals("all")).isNotEmpty()
        .allSatisfy(row -> assertThat(matches(MAIN_DEPENDENCY, Modules.pomOf(row.group(1)))).as(row.group(1))
            .containsExactlyInAnyOrderElementsOf(matches(NAME, row.group(2))));
  }

  @Test
  void aClassIsInTheModuleWhoseRowNamesItsPackage() throws IOException {
    Map<String, String> moduleOfDirectory = new HashMap<>();
    rows().forEach(row -> matches(NAME, row.group(3))
        .forEach(name -> moduleOfDirectory.put(BROKER + name.replace('.', '/') + "/", row.group(1))));

    assertThat(Modules.sources(BROKER).keySet().stream().map(Path::toString)).isNotEmpty()
        .allSatisfy(file -> assertThat(moduleOfDirectory.keySet().stream().filter(file::contains)
            .max(Comparator.comparingInt(String::length)).map(moduleOfDirectory::get))
            .contains(file.substring(0, file.indexOf("/src/"))));
  }
}
