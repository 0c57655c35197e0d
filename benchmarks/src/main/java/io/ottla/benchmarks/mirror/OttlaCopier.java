package io.ottla.benchmarks.mirror;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Processes;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.cli.local.ClusterSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** One combined Ottla node. Each topic has its own source file and mirror, both of which have the topic's name. */
final class OttlaCopier implements Copier {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final OttlaCluster cluster;

  /** Starts the node, and creates the mirrors. */
  OttlaCopier(Lab lab, List<SourceTopic> topics) throws Exception {
    Path sources = lab.newDirectory("sources");
    cluster = lab.newOttla(
        ClusterSpec.combined(lab.options().basePort(), Map.of("mirror.sources.dir", sources.toString())),
        Lab.LARGE_HEAP);
    cluster.start();
    for (SourceTopic topic : topics) {
      Files.writeString(sources.resolve(topic.name() + ".properties"), "bootstrap.servers=" + topic.bootstrapServers());
      request("PUT", topic.name(), "{\"source\":\"%1$s\",\"topics\":[\"%1$s\"]}".formatted(topic.name()));
    }
  }

  @Override
  public Cluster destination() {
    return cluster;
  }

  @Override
  public void setPaused(SourceTopic topic, boolean paused) throws IOException {
    request("POST", topic.name() + (paused ? "/pause" : "/resume"), "");
  }

  @Override
  public long cpuNanos() {
    return cluster.brokerCpuNanos();
  }

  double lagMs(SourceTopic topic) throws IOException {
    JsonNode mirror = request("GET", topic.name(), "");
    JsonNode lag = mirror.at("/mirror_topics/0/lag_ms");
    if (!lag.isNumber()) {
      throw new BenchmarkFailure("The mirror reports no lag_ms: " + mirror);
    }
    return lag.asDouble();
  }

  double liveHeapMib() throws Exception {
    return Processes.liveHeapMib(cluster.process(cluster.brokerIds().getFirst()));
  }

  private JsonNode request(String method, String path, String body) throws IOException {
    return HttpConnection.once(method, cluster.urls().getFirst() + "/mirrors/" + path, body, TIMEOUT).ok().json();
  }
}
