package io.ottla.cluster.kit;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A Prometheus server on loopback that scrapes a cluster's nodes every second and evaluates the project's alerts. */
public final class Prometheus implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration SCRAPE_LIMIT = Duration.ofMinutes(2);

  private final Http http = new Http();
  private final String url;
  private final List<Node> nodes;
  private final Process process;
  private final OrphanGuard guard = new OrphanGuard();

  private Prometheus(String url, List<Node> nodes, Process process) {
    this.url = url;
    this.nodes = List.copyOf(nodes);
    this.process = process;
    guard.started(process.pid());
  }

  /**
   * Starts Prometheus in an empty directory. If it is not installed, {@link Programs} skips or fails the test.
   *
   * @param rules the text of a rule file, which may be empty
   */
  public static Prometheus start(Path home, List<Node> nodes, String rules) throws IOException {
    Programs.require("prometheus");
    Files.createDirectories(home);
    Files.writeString(home.resolve("alerts.yml"), rules);
    String targets = nodes.stream().map(node -> "'" + instance(node) + "'").collect(Collectors.joining(","));
    Files.writeString(home.resolve("prometheus.yml"), """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: [alerts.yml]
        scrape_configs:
          - job_name: ottla
            metrics_path: /actuator/prometheus
            static_configs: [{targets: [%s], labels: {cluster: local}}]
        """.formatted(targets));
    String address = "127.0.0.1:" + new FreePorts().next();
    Process process = new ProcessBuilder("prometheus", "--config.file=" + home.resolve("prometheus.yml"),
        "--storage.tsdb.path=" + home.resolve("data"), "--web.listen-address=" + address, "--log.level=warn")
        .redirectErrorStream(true).redirectOutput(Redirect.to(home.resolve("log").toFile())).start();
    Prometheus started = new Prometheus("http://" + address, nodes, process);
    started.awaitScrape();
    return started;
  }

  /** Waits until every running node has responded to a scrape that started after this call. */
  public void awaitScrape() {
    String scraped = "up == 1 and timestamp(up) * 1000 > " + System.currentTimeMillis();
    Set<String> missing = nodes.stream().filter(Node::isRunning).map(Prometheus::instance)
        .collect(Collectors.toCollection(TreeSet::new));
    Waiting.until("Prometheus has scraped all running nodes", SCRAPE_LIMIT, () -> {
      query(scraped).forEach(series -> missing.remove(series.at("/metric/instance").asString()));
      return missing.isEmpty();
    }, () -> "missing: " + missing);
  }

  private static String instance(Node node) {
    return URI.create(node.managementUrl()).getAuthority();
  }

  /** Runs an instant query, and returns a list of series, each with {@code metric} and {@code value}. */
  public JsonNode query(String expression) {
    return http.getJson(url + "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8), LIMIT)
        .path("data").path("result");
  }

  /** Returns the names of the alerts that are currently firing. */
  public Set<String> firing() {
    Set<String> names = new TreeSet<>();
    query("ALERTS{alertstate=\"firing\"}").forEach(one -> names.add(one.path("metric").path("alertname").asString()));
    return names;
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
    guard.close();
  }
}
