package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/**
 * Restarts one node at a time with this checkout's build, brokers first, as the manual describes (F13). Clients stop
 * using a broker shortly before its restart, as they do behind a load balancer. After an upgrade from another build,
 * the feature level is raised and balancing is enabled.
 */
final class RollingRestart {
  /** Longer than a request, so that the broker has responded to all its clients. */
  private static final long DRAIN_MS = 12_000;

  private final CheckedRun run;

  RollingRestart(CheckedRun run) {
    this.run = run;
  }

  void run() {
    run.awaitHealthy();
    assertThatNodesRun(Objects.requireNonNullElse(run.options().upgradeFrom, ClusterHarness.projectRoot()));
    run.cluster().useBuildOf(ClusterHarness.projectRoot());
    run.whileAvailable(() -> {
      for (int round = 0; round < run.options().rounds; round++) {
        run.cluster().nodes().reversed().forEach(this::restart);
      }
      if (run.options().upgradeFrom != null) {
        CheckedRun.log("metadata level " + run.administrator().post("/features:upgrade", Map.of()).path("level"));
        run.configure("replica.balance.mode", "auto");
        run.startAfterUpgrade();
      }
    });
    assertThatNodesRun(ClusterHarness.projectRoot());
  }

  private void assertThatNodesRun(Path checkout) {
    for (Node node : run.cluster().nodes()) {
      assertThat(ProcessHandle.of(node.pid()).flatMap(process -> process.info().commandLine()).orElse(""))
          .contains("-jar " + checkout.resolve(".ottla/dist"));
    }
  }

  private void restart(Node node) {
    run.routeTo(other -> !other.equals(node));
    if (node.isBroker()) {
      Waiting.pause(DRAIN_MS);
    }
    long start = System.nanoTime();
    node.terminate();
    node.start();
    run.awaitHealthy();
    CheckedRun.log("restarted " + node);
    run.history().add(new Event.Fault("ROLLING", node.toString(), start, System.nanoTime()));
    run.routeTo(_ -> true);
    run.awaitProgress();
  }
}
