package io.ottla.benchmarks.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.BenchmarkFailure;
import io.ottla.benchmarks.Cluster;
import io.ottla.cli.local.NodeSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads the state of the controller quorum from the controllers' status endpoints. This class is not thread-safe. */
final class Quorum {
  private static final Duration STATUS_LIMIT = Duration.ofSeconds(2);
  private static final long WAIT_SECONDS = 60;
  private static final long STEP_MS = 20;

  private final Cluster cluster;
  private final Api api;

  record Active(NodeSpec node, long term) {}

  Quorum(Cluster cluster, Api api) {
    this.cluster = cluster;
    this.api = api;
  }

  /** Waits until all controllers are running, one is active, and the others have replicated its whole log. */
  Active awaitInSync() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    while (System.nanoTime() < deadline) {
      Active active = inSync();
      if (active != null) {
        return active;
      }
      Api.pause(STEP_MS);
    }
    throw new BenchmarkFailure("the controllers are not in sync within " + WAIT_SECONDS + " s");
  }

  private @Nullable Active inSync() {
    Active active = null;
    long lastIndex = Long.MAX_VALUE;
    for (NodeSpec controller : cluster.controllers()) {
      JsonNode view = view(controller);
      if (view == null || !view.path("state").asText().equals("RUNNING")) {
        return null;
      }
      if (view.path("active").asBoolean()) {
        if (active != null) {
          return null;
        }
        active = new Active(controller, view.path("term").asLong());
        for (JsonNode follower : view.path("followers")) {
          if (follower.path("lag").asLong(1) > 0) {
            return null;
          }
        }
      }
      lastIndex = Math.min(lastIndex, view.path("appliedIndex").asLong());
    }
    JsonNode leader = active == null ? null : view(active.node());
    return leader != null && lastIndex >= leader.path("appliedIndex").asLong() ? active : null;
  }

  private @Nullable JsonNode view(NodeSpec controller) {
    try {
      return api.get(controller.internalUrl() + "/raft/v1/status", STATUS_LIMIT).json();
    } catch (IOException e) {
      return null;
    }
  }
}
