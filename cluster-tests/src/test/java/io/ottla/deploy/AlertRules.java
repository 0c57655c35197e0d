package io.ottla.deploy;

import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;

/** The alerts in monitoring/. */
public final class AlertRules {
  static final Path MONITORING = Path.of(System.getProperty("ottla.root", "..")).resolve("monitoring");

  private AlertRules() {
  }

  /** The rules, in the order of the file. */
  static List<JsonNode> all() throws IOException {
    List<JsonNode> rules = new ArrayList<>();
    read("alerts.yml").path("groups").forEach(group -> group.path("rules").forEach(rules::add));
    return rules;
  }

  /** Returns an alert's PromQL expression. */
  public static String expression(String alert) {
    try {
      return all().stream().filter(rule -> rule.path("alert").asString().equals(alert)).findFirst()
          .orElseThrow(() -> new AssertionError("alerts.yml has no alert " + alert)).path("expr").asString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static JsonNode read(String file) throws IOException {
    try (Reader yaml = Files.newBufferedReader(MONITORING.resolve(file))) {
      return JsonDefaults.mapper().build().valueToTree(new Yaml().<Object>load(yaml));
    }
  }
}
