package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The manual has every metric and every alert; -Dottla.golden=update rewrites its tables. */
class MonitoringPageTest {
  private static final Pattern METER = Pattern.compile("\\.builder\\(\\s*\"(ottla\\.[a-z.]+)\"[,)]");

  @Test
  void thePageListsEveryMetric() throws IOException {
    StringBuilder table = new StringBuilder("| Metric | Labels | Description |\n|---|---|---|\n");
    OwnMetrics.all()
        .forEach((name, metric) -> table.append("| `" + name + "` | " + metric.by() + " | " + metric.description()
            + (metric.type() == Meter.Type.TIMER ? " (histogram)" : "") + " |\n"));
    requireTable("docs/reference/metrics.md", "metrics", table.toString());
  }

  /** The table is generated from the classes that {@link OwnMetrics} names, so a new class could be missing there. */
  @Test
  void everyMeterInTheSourcesIsInTheTable() throws IOException {
    Set<String> declared = new TreeSet<>();
    for (String source : Modules.sources("src/main").values()) {
      METER.matcher(source).results().forEach(one -> declared.add(one.group(1).replace('.', '_')));
    }
    Set<String> listed = OwnMetrics.all().keySet();

    assertThat(declared).contains("ottla_auth")
        .allSatisfy(name -> assertThat(listed).anyMatch(one -> one.startsWith(name)));
  }

  @Test
  void thePageListsEveryAlert() throws IOException {
    StringBuilder table = new StringBuilder("| Alert | Severity | Meaning | Action |\n|---|---|---|---|\n");
    for (JsonNode alert : AlertRules.all()) {
      JsonNode says = alert.path("annotations");
      table
          .append(
              "| `" + alert.path("alert").asString() + "` | " + alert.path("labels").path("severity").asString() + " | "
                  + says.path("summary").asString() + " | " + says.path("remedy").asString() + " |\n");
    }
    requireTable("docs/guides/monitoring.md", "alerts", table.toString());
  }

  private static void requireTable(String file, String name, String table) throws IOException {
    Path page = Script.ROOT.resolve(file);
    String start = "<!-- " + name + ": written by mvn -pl cluster-tests -am test -Dottla.golden=update -->\n";
    String end = "<!-- /" + name + " -->";
    String text = Files.readString(page);
    String updated = text.substring(0, text.indexOf(start)) + start + table + text.substring(text.indexOf(end));
    if ("update".equals(System.getProperty("ottla.golden"))) {
      Files.writeString(page, updated);
    }
    assertThat(Files.readString(page)).isEqualTo(updated);
  }
}
