package io.ottla.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;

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
      return all().stream().filter(rule -> rule.path("alert").asText().equals(alert)).findFirst()
          .orElseThrow(() -> new AssertionError("alerts.yml has no alert " + alert)).path("expr").asText();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static JsonNode read(String file) throws IOException {
    try (Reader yaml = Files.newBufferedReader(MONITORING.resolve(file))) {
      return new ObjectMapper().valueToTree(new Yaml().<Object>load(yaml));
    }
  }
}
