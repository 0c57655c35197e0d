package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.InProcessCli;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** One combined node with a bucket and ACLs, which writes or restores the samples of {@link StoredSamplesIT}. */
final class SampleCluster implements AutoCloseable {
  static final Path SAMPLES = Path.of("../cli/src/test/resources/samples");
  static final Duration LIMIT = Duration.ofSeconds(60);
  /** No request is sent to this address, because the subscription's topic is empty. */
  static final String RECEIVER = "127.0.0.1:8000";

  private final Path home;
  private final Path directory;
  private final ClusterHarness cluster;
  private final ClusterClient api;

  SampleCluster(String name, Path home, String prefix) throws IOException {
    this.home = home;
    Files.writeString(home.resolve("password"), "fake password of the samples");
    Path secret = Files.writeString(home.resolve("secret"), "fake storage secret of the test samples");
    cluster = ClusterHarness.combined(1).withBucket(prefix).with("remote.storage.secret.file", secret.toString())
        .with("remote.log.manager.task.interval.ms", "200").with("webhook.allowed.destinations", RECEIVER)
        .with("authentication.mechanisms", "basic").with("allow.anonymous", "true").with("authorizer", "acl")
        .with("super.users", "User:ANONYMOUS").with("offsets.topic.num.partitions", "1")
        .with("broker.session.timeout.ms", "20000");
    directory = ClusterHarness.place("samples-" + name);
    ClusterHarness.deleteTree(directory);
    cluster.start(directory);
    api = new ClusterClient(List.of(URI.create(cluster.brokers().getFirst().clientUrl())), LIMIT);
  }

  ClusterClient api() {
    return api;
  }

  String passwordFile() {
    return home.resolve("password").toString();
  }

  Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(cluster.environment());
    environment.put("OTTLA_BROKER_SECRET_FILE",
        String.valueOf(new DataDirectory(directory).secretFiles().get("broker")));
    environment.put("OTTLA_SERVER", cluster.brokers().getFirst().clientUrl());
    return environment;
  }

  /** Runs a command that must succeed, and returns its standard output followed by its standard error. */
  String ottla(String... arguments) {
    InProcessCli result = InProcessCli.run(home, environment(), arguments);
    assertThat(result.exitCode()).as("%s: %s", List.of(arguments), result.err()).isEqualTo(ExitCode.OK);
    return result.out() + result.err();
  }

  /** @param json has single quotes instead of double quotes */
  void send(String method, String path, String json) throws IOException {
    ClusterClient.checked(api.write(method, path, Json.mapper().readTree(json.replace('\'', '"'))));
  }

  /** Leases one record. */
  JsonNode receive(String queue) {
    return ClusterClient.checked(api.write("POST", "/queues/" + queue + "/receive?timeout=20000", "")).json().path(0);
  }

  /** Stops the node, and keeps its log. */
  @Override
  public void close() throws IOException {
    cluster.stop(true);
  }
}
