package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Programs;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Alerts and dashboard ask for metrics that there are, and each alert has a test of its own. */
@Tag("operations")
class AlertRulesTest {
  private static final Pattern OWN = Pattern.compile("\\bottla_[a-z_]+");
  private static final Pattern OF_HISTOGRAM = Pattern.compile("_(bucket|count|sum|max)$");

  @Test
  void expressionsNameMetricsThatThereAre() throws IOException {
    List<String> expressions = new ArrayList<>();
    AlertRules.all().forEach(rule -> expressions.add(rule.path("expr").asString()));
    JsonDefaults.mapper().build()
        .readTree(Files.readString(AlertRules.MONITORING.resolve("grafana/dashboards/ottla.json")))
        .findValues("expr").forEach(expression -> expressions.add(expression.asString()));
    Set<String> named = new TreeSet<>();
    for (String expression : expressions) {
      Matcher metric = OWN.matcher(expression);
      while (metric.find()) {
        named.add(metric.group());
      }
    }
    Set<String> known = OwnMetrics.all().keySet();
    named.removeIf(name -> known.contains(name) || known.contains(OF_HISTOGRAM.matcher(name).replaceFirst("")));
    assertThat(named).as("metrics that no node has").isEmpty();
  }

  @Test
  void theDashboardUsesTheDataSourceThatTheUserSelects() throws IOException {
    JsonNode dashboard = JsonDefaults.mapper().build()
        .readTree(Files.readString(AlertRules.MONITORING.resolve("grafana/dashboards/ottla.json")));
    assertThat(dashboard.findValues("datasource")).isNotEmpty()
        .allSatisfy(source -> assertThat(source.path("uid").asString()).isEqualTo("${datasource}"));
    assertThat(dashboard.at("/templating/list/0/name").asString()).isEqualTo("datasource");
    assertThat(dashboard.at("/templating/list/0/type").asString()).isEqualTo("datasource");
  }

  @Test
  void everyAlertHasATestThatItFiresAndStaysSilent() throws IOException {
    List<String> alerts = AlertRules.all().stream().map(rule -> rule.path("alert").asString()).toList();
    List<String> tested = new ArrayList<>();
    for (JsonNode test : AlertRules.read("alerts-test.yml").path("tests")) {
      tested.add(test.path("name").asString());
      assertThat(test.path("promql_expr_test").toString()).contains("alertname=\\\"" + test.path("name").asString());
      assertThat(test.path("input_series").toString()).contains("cluster=\\\"ill\\\"", "cluster=\\\"well\\\"");
    }
    assertThat(tested.stream().distinct()).containsExactlyElementsOf(alerts);
  }

  @Test
  void theTestsOfTheAlertsPass() throws IOException, InterruptedException {
    Programs.require("promtool");
    Process promtool = new ProcessBuilder("promtool", "test", "rules",
        AlertRules.MONITORING.resolve("alerts-test.yml").toString()).redirectErrorStream(true).start();
    String said = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(promtool.waitFor()).as(said).isZero();
  }
}
