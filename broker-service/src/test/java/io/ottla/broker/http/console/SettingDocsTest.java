package io.ottla.broker.http.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The console documents every topic setting as the catalogue does; -Dottla.golden=update rewrites its module. */
class SettingDocsTest {
  private static final String MODULE =
      "broker-service/src/main/resources/io/ottla/console/pages/topics/setting-docs.js";
  private static final String HEADER = """
      // Generated from TopicConfigs.java by SettingDocsTest with -Dottla.golden=update. Do not edit.

      /** @type {Record<string, {description: string, values: string, choices: string[]} | undefined>} */
      // prettier-ignore
      export const SETTING_DOCS = {
      """;

  @Test
  void theConsoleDocumentsEveryTopicSetting() throws IOException {
    Path module = Path.of(System.getProperty("ottla.root", "..")).resolve(MODULE);
    String expected = TopicConfigs.all().values().stream().map(SettingDocsTest::entry)
        .collect(Collectors.joining("", HEADER, "};\n"));
    if ("update".equals(System.getProperty("ottla.golden"))) {
      Files.writeString(module, expected);
    }
    assertThat(Files.readString(module)).isEqualTo(expected);
  }

  private static String entry(ConfigKey key) {
    return "  " + quoted(key.name()) + ": {\n    description: " + quoted(key.description()) + ",\n    values: "
        + quoted(key.expected()) + ",\n    choices: " + choices(key).stream().map(SettingDocsTest::quoted).toList()
        + ",\n  },\n";
  }

  /** Returns the values of a setting that lists all of them. The console offers no other value for such a setting. */
  private static List<String> choices(ConfigKey key) {
    if (key.type() != ConfigKey.Type.BOOLEAN && !key.expected().startsWith("one ")) {
      return List.of();
    }
    List<String> words = Stream.concat(Stream.of(""), Stream.of(key.expected().split("[ ,]+", -1)))
        .filter(word -> key.canonical(word).isPresent()).toList();
    return key.type() == ConfigKey.Type.LIST
        ? Stream.concat(words.stream(), key.canonical(String.join(",", words)).stream()).distinct().toList()
        : words;
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
