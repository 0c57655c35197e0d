package io.ottla.cluster.faults.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.faults.RecordedTopics;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicView;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The faults that change the set of brokers. The controller must repair and balance the replicas without any request.
 * The destroyed broker is always the added one, so that the workloads' bootstrap addresses stay valid.
 */
final class BrokerFaults {
  /** The default of {@code replica.balance.threshold.percent}. */
  private static final double THRESHOLD = 0.1;
  private static final String LOST_MS = "replica.balance.broker.lost.ms";

  private BrokerFaults() {
  }

  /** Starts a fourth broker, which must get its share of the replicas. */
  static final class AddBroker implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      CheckedRun run = context.run();
      if (hasSpareBroker(run)) {
        destroy(run).heal().run();
      }
      return Optional.of(add(run));
    }

    @Override
    public boolean appliesTo(CheckedRun run) {
      return !run.options().smallDisks; // the new broker has no file system of its own, which DISK_FULL could fill
    }

    @Override
    public Position position() {
      return Position.SCALE_OUT;
    }
  }

  /** Kills the fourth broker and deletes its data. Every partition must return to three replicas. */
  static final class DestroyBroker implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      CheckedRun run = context.run();
      if (!hasSpareBroker(run)) {
        add(run).heal().run();
      }
      return Optional.of(destroy(run));
    }

    @Override
    public boolean appliesTo(CheckedRun run) {
      return !run.options().smallDisks;
    }

    @Override
    public Position position() {
      return Position.SCALE_IN;
    }
  }

  private static boolean hasSpareBroker(CheckedRun run) {
    return run.cluster().brokers().size() > CheckedRun.REPLICAS;
  }

  private static Fault.Active add(CheckedRun run) {
    run.awaitHealthy();
    // All nodes share one file system, whose usage the run does not control.
    run.configure("replica.balance.disk.max.percent", "100");
    run.configure("replica.balance.max.moves.per.broker", "50");
    Node added = run.cluster().addBroker();
    added.start();
    return new Fault.Active(List.of(added), 0, () -> {
      run.await(added + " is ready", () -> run.cluster().internal().isReady(added));
      awaitEmptyPlan(run, "the replicas are even", counts -> isEven(run, counts));
    });
  }

  private static Fault.Active destroy(CheckedRun run) {
    run.awaitHealthy();
    Node victim = run.cluster().brokers().getLast();
    assertThat(replicaCounts(run)).as("the brokers with replicas").containsKey(victim.id());
    run.configure(LOST_MS, "2000");
    run.threads().surge();
    run.cluster().destroy(victim);
    return new Fault.Active(List.of(victim), 0, () -> {
      awaitEmptyPlan(run, victim + " has no replicas", counts -> !counts.containsKey(victim.id()));
      run.configure(LOST_MS, "1800000"); // the brokers that later faults stop are not lost
      // The repair is verified. While a later fault stops a broker, a new topic would get a replica on this one.
      run.decommission(victim);
    });
  }

  private static boolean isEven(CheckedRun run, Map<Integer, Integer> counts) {
    List<Node> brokers = run.cluster().brokers();
    double mean = counts.values().stream().mapToInt(Integer::intValue).sum() / (double) brokers.size();
    return brokers.stream()
        .allMatch(broker -> Math.abs(counts.getOrDefault(broker.id(), 0) - mean) <= Math.max(1, mean * THRESHOLD));
  }

  /**
   * Waits until the controller plans no more moves, and the topics' descriptions meet the condition. The deadline
   * starts again whenever fewer moves remain, because a large cluster needs many.
   */
  private static void awaitEmptyPlan(CheckedRun run, String description, Predicate<Map<Integer, Integer>> condition) {
    long start = System.nanoTime();
    long lastProgress = start;
    int fewest = Integer.MAX_VALUE;
    while (true) {
      run.checkProcesses();
      JsonNode plan = run.query("/balance");
      int remaining = plan.path("total_moves").asInt() + plan.path("moves_in_progress").asInt();
      if (remaining == 0 && isComplete(plan) && condition.test(replicaCounts(run))) {
        break;
      }
      if (remaining > 0 && remaining < fewest) {
        fewest = remaining;
        lastProgress = System.nanoTime();
      }
      if (System.nanoTime() - lastProgress > CheckedRun.DEADLINE.toNanos()) {
        throw new AssertionError("not true: " + description + "; replicas " + replicaCounts(run) + ", plan " + plan);
      }
      Waiting.pause(1_000);
    }
    run.awaitHealthy();
    run.await("every partition has three replicas",
        () -> topics(run).stream().filter(topic -> !topic.name().startsWith(RecordedTopics.TEMPORARY))
            .allMatch(topic -> topic.isHealthy(topic.partitions().size(), CheckedRun.REPLICAS)));
    CheckedRun.log(description + " after " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s: "
        + replicaCounts(run));
  }

  /** Returns whether no obstacle has kept the controller from planning a move. */
  private static boolean isComplete(JsonNode plan) {
    return plan.path("obstacles").valueStream()
        .allMatch(one -> one.path("reason").asString().equals("BROKERS_CHANGED"));
  }

  /** Returns the number of replicas by broker id, from the topics' descriptions and not from the planner. */
  private static Map<Integer, Integer> replicaCounts(CheckedRun run) {
    Map<Integer, Integer> counts = new TreeMap<>();
    topics(run).forEach(topic -> topic.partitions()
        .forEach(partition -> partition.replicas().forEach(broker -> counts.merge(broker, 1, Integer::sum))));
    return counts;
  }

  /** Describes all topics. It starts again if a temporary topic is deleted in between. */
  private static List<TopicView> topics(CheckedRun run) {
    BrokerApi api = run.cluster().api(run.cluster().brokers().getFirst());
    return Waiting.until("the descriptions of all topics", CheckedRun.DEADLINE,
        () -> Stream.concat(api.topics().stream(), api.internalTopics().stream()).distinct().map(api::describe)
            .toList(),
        () -> "");
  }
}
