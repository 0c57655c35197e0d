import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The systems to compare and the schedule of their runs.
 *
 * @param targets Ottla, followed by the configurations of Kafka
 * @param seconds the duration of one run
 */
record Plan(List<Plan.Target> targets, int partitions, double seconds, int rounds) {
  private static final long QUIET_SAMPLE_MS = 250;
  private static final long QUIET_CPU_MS = 50;
  private static final int MAX_QUIET_SAMPLES = 12;

  /** A cluster and the settings of the topics in it. */
  record Target(String name, Cluster cluster, Map<String, String> topicSettings) {}

  List<Cluster> clusters() {
    return targets.stream().map(Target::cluster).distinct().toList();
  }

  /** Returns one target for each cluster. */
  List<Target> withDefaultSettings() {
    return targets.stream().filter(target -> target.topicSettings().isEmpty()).toList();
  }

  /** Returns the targets in an order that rotates, so that no target always runs first. */
  List<Target> inRound(int round) {
    List<Target> order = new ArrayList<>(targets);
    Collections.rotate(order, round);
    return order;
  }

  /**
   * Keeps the deferred work of one run out of the next: writes the page cache to disk, which Kafka leaves to the
   * kernel, and waits up to three seconds until neither cluster uses much CPU time.
   */
  void settle() throws Exception {
    Cluster.run("sync");
    for (int sample = 0; sample < MAX_QUIET_SAMPLES; sample++) {
      Duration before = cpuTime();
      Thread.sleep(QUIET_SAMPLE_MS);
      if (cpuTime().minus(before).toMillis() <= QUIET_CPU_MS) {
        return;
      }
    }
  }

  private Duration cpuTime() {
    return clusters().stream().map(Cluster::cpuTime).reduce(Duration.ZERO, Duration::plus);
  }
}
