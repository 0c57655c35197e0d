package io.ottla.common.metadata.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** docs/reference/settings.md has every setting of the catalogue; -Dottla.golden=update rewrites its table. */
class TopicSettingsPageTest {
  private static final String START = "<!-- topic settings: written by mvn -pl common test -Dottla.golden=update -->";
  private static final String END = "<!-- /topic settings -->";

  @Test
  void thePageListsEveryTopicSetting() throws IOException {
    String root = System.getProperty("ottla.root");
    Path page = Path.of(root == null ? ".." : root).resolve("docs/reference/settings.md");
    StringBuilder table = new StringBuilder(START + "\n| Setting | Default | Values | Description "
        + "|\n|---|---|---|---|\n");
    TopicConfigs.all().values().forEach(key -> table.append(row(key)));
    table.append(END);
    String text = Files.readString(page);
    String updated = text.substring(0, text.indexOf(START)) + table + text.substring(text.indexOf(END) + END.length());
    if ("update".equals(System.getProperty("ottla.golden"))) {
      Files.writeString(page, updated);
    }
    assertThat(Files.readString(page)).isEqualTo(updated);
  }

  private static String row(ConfigKey key) {
    String value = key.defaultValue().isEmpty() ? "–"
        : key.defaultValue().equals("" + Long.MAX_VALUE) ? "no limit" : "`" + key.defaultValue() + "`";
    String effect = key.withoutEffect() == null ? "" : " **No effect here**: " + key.withoutEffect() + ".";
    return "| `" + key.name() + "` | " + value + " | " + key.expected() + " | " + key.meaning() + effect + " |\n";
  }
}
