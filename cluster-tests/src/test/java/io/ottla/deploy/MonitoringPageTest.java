package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.Meter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** docs/guides/monitoring.md has every metric and every alert; -Dottla.golden=update rewrites its tables. */
class MonitoringPageTest {
  private static final Path PAGE = Path.of(System.getProperty("ottla.root", "..")).resolve("docs/guides/monitoring.md");

  @Test
  void thePageListsEveryMetric() throws IOException {
    StringBuilder table = new StringBuilder("| metric | by | says |\n|---|---|---|\n");
    OwnMetrics.all().forEach((name, metric) -> table.append("| `" + name + "` | " + metric.by() + " | " + metric.says()
        + (metric.type() == Meter.Type.TIMER ? " (histogram)" : "") + " |\n"));
    requireTable("metrics", table.toString());
  }

  @Test
  void thePageListsEveryAlert() throws IOException {
    StringBuilder table = new StringBuilder("| alert | | means | do |\n|---|---|---|---|\n");
    for (JsonNode alert : AlertRules.all()) {
      JsonNode says = alert.path("annotations");
      table
          .append("| `" + alert.path("alert").asText() + "` | " + alert.path("labels").path("severity").asText() + " | "
              + says.path("summary").asText() + " | " + says.path("remedy").asText() + " |\n");
    }
    requireTable("alerts", table.toString());
  }

  private static void requireTable(String name, String table) throws IOException {
    String start = "<!-- " + name + ": written by mvn -pl cluster-tests -am test -Dottla.golden=update -->\n";
    String end = "<!-- /" + name + " -->";
    String text = Files.readString(PAGE);
    String updated = text.substring(0, text.indexOf(start)) + start + table + text.substring(text.indexOf(end));
    if ("update".equals(System.getProperty("ottla.golden"))) {
      Files.writeString(PAGE, updated);
    }
    assertThat(Files.readString(PAGE)).isEqualTo(updated);
  }
}
