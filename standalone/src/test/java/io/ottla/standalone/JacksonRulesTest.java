package io.ottla.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules read the sources, because no module has the nodes, the CLI and the benchmarks on its class path. */
class JacksonRulesTest {
  private static final Path ROOT = Path.of(System.getProperty("ottla.root"));

  /** Both versions have the same annotations. */
  @Test
  void onlyTheAdapterToAvroUsesJackson2() throws IOException {
    assertThat(sourcesWith("com\\.fasterxml\\.jackson\\.(?!annotation)")).containsExactly("DeclaredDefault.java");
  }

  @Test
  void everyMapperAndFactoryStartsFromTheSharedDefaults() throws IOException {
    assertThat(sourcesWith("new (ObjectMapper|JsonMapper|JsonFactory(Builder)?)\\("
        + "|\\b(JsonMapper|JsonFactory|Stream(Read|Write)Constraints)\\s*\\.(builder|shared)"))
        .containsExactly("JsonDefaults.java");
  }

  private static List<String> sourcesWith(String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> names = new ArrayList<>();
    String modules = Files.readString(ROOT.resolve("pom.xml"));
    for (Path directory : Pattern.compile("<module>(.*)</module>").matcher(modules).results()
        .map(module -> ROOT.resolve(module.group(1)).resolve("src/main/java")).filter(Files::exists).toList()) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (pattern.matcher(Files.readString(file)).find()) {
            names.add(file.getFileName().toString());
          }
        }
      }
    }
    return names;
  }
}
