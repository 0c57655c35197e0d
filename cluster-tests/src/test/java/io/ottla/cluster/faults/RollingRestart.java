package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.metadata.MetadataLevel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/**
 * Restarts one node at a time, brokers first, as the manual describes (F13). Clients stop using a broker shortly before
 * its restart, as they do behind a load balancer. A cluster of the last release is upgraded, downgraded and upgraded
 * again, so that the release reads what this build has written. The metadata level is raised last.
 */
final class RollingRestart {
  /** Longer than a request, so that the broker has responded to all its clients. */
  private static final long DRAIN_MS = 12_000;

  private final CheckedRun run;

  RollingRestart(CheckedRun run) {
    this.run = run;
  }

  void run() {
    Path current = ClusterHarness.projectRoot();
    Path released = run.options().upgradeFrom;
    run.awaitHealthy();
    assertThatNodesRun(Objects.requireNonNullElse(released, current));
    run.whileAvailable(() -> {
      for (int round = 0; round < run.options().rounds; round++) {
        restartAll(current);
        if (released != null) {
          restartAll(released);
        }
      }
      if (released != null) {
        restartAll(current);
        assertThat(run.administrator().post("/features:upgrade", Map.of()).path("level").asInt())
            .isEqualTo(MetadataLevel.SUPPORTED.max());
        run.awaitProgress();
      }
    });
  }

  private void restartAll(Path checkout) {
    CheckedRun.log("rolling restart with the build in " + checkout);
    run.cluster().nodes().reversed().forEach(node -> restart(node, checkout));
    assertThatNodesRun(checkout);
  }

  private void assertThatNodesRun(Path checkout) {
    for (Node node : run.cluster().nodes()) {
      assertThat(ProcessHandle.of(node.pid()).flatMap(process -> process.info().commandLine()).orElse(""))
          .contains("-jar " + checkout.resolve(".ottla/dist"));
    }
  }

  private void restart(Node node, Path checkout) {
    run.routeTo(other -> !other.equals(node));
    if (node.isBroker()) {
      Waiting.pause(DRAIN_MS);
    }
    long start = System.nanoTime();
    run.cluster().restartWithBuildOf(checkout, node);
    run.awaitHealthy();
    if (node.isBroker() && checkout.equals(run.options().upgradeFrom)) {
      // Release 0.4.0 would load the bucket's client in its first read, which can outlast the read on a busy machine.
      run.query("/storage");
    }
    CheckedRun.log("restarted " + node);
    run.history().add(new Event.Fault("ROLLING", node.toString(), start, System.nanoTime()));
    run.routeTo(_ -> true);
    run.awaitProgress();
  }
}
