package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.BalanceResponse.Reason;
import io.ottla.common.wire.admin.BalanceResponse.State;
import io.ottla.controller.control.balance.BalanceInput;
import io.ottla.controller.control.balance.BalancePlan;
import io.ottla.controller.control.balance.BalancePlan.Step;
import io.ottla.controller.control.balance.BalancePlanner;
import io.ottla.seeds.SeedRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The planner's properties on random clusters, against measures that are computed independently. */
class BalancePlannerTest {
  private static final SeedRange SEEDS = SeedRange.configured().times(2);

  private static BalancePlan plan(BalancingCluster world) {
    return BalancePlanner.plan(
        world.cluster.control.balance(new BalanceRequest(false), world.cluster.nowMs).value().orElseThrow().input());
  }

  /** Returns a cluster with skewed replicas, in which the balancer has not run. */
  private static BalancingCluster randomCluster(SeededSource random, boolean constrained) {
    BalancingCluster world = new BalancingCluster(0);
    world.set("replica.balance.mode", "off");
    world.set("replica.balance.broker.lost.ms", 1_000);
    int brokers = 4 + random.nextInt(4);
    int racks = constrained ? 1 + random.nextInt(4) : 1;
    for (int id = 1; id <= brokers; id++) {
      world.start(id, "rack" + random.nextInt(racks));
      world.capacities.put(id, constrained && random.nextInt(2) == 0 ? 200L + random.nextInt(1_500) : 0L);
    }
    for (int number = 1 + random.nextInt(5); number > 0; number--) {
      List<List<Integer>> replicas = randomReplicas(random, brokers);
      UUID topic = constrained && random.nextInt(5) == 0
          ? world.cluster.topic("t" + number, replicas)
          : world.topic("t" + number, replicas);
      for (int partition = 0; partition < replicas.size(); partition++) {
        world.sizes.put(new TopicIdPartition(topic, partition), (long) random.nextInt(100));
      }
    }
    if (constrained && random.nextInt(2) == 0) {
      world.stop(1 + random.nextInt(brokers));
    }
    world.pass(2_000);
    return world;
  }

  private static List<List<Integer>> randomReplicas(SeededSource random, int brokers) {
    int factor = 1 + random.nextInt(3);
    int used = factor + random.nextInt(brokers - factor + 1);
    List<List<Integer>> all = new ArrayList<>();
    for (int left = 1 + random.nextInt(random.nextInt(3) == 0 ? 24 : 6); left > 0; left--) {
      List<Integer> replicas = new ArrayList<>();
      while (replicas.size() < factor) {
        int broker = 1 + random.nextInt(used);
        if (!replicas.contains(broker)) {
          replicas.add(broker);
        }
      }
      all.add(replicas);
    }
    return all;
  }

  private static Map<TopicIdPartition, List<Integer>> assignment(BalancingCluster world) {
    Map<TopicIdPartition, List<Integer>> all = new HashMap<>();
    world.image()
        .forEachPartition((topic, number, state) -> all.put(new TopicIdPartition(topic.id(), number), state.target()));
    return all;
  }

  /** Returns the measures of imbalance, from the highest priority to the lowest. */
  private static long[] imbalance(BalancingCluster world, BalanceInput input,
      Map<TopicIdPartition, List<Integer>> all) {
    long[] measures = new long[7];
    Map<Integer, Long> bytes = new HashMap<>();
    Map<List<Object>, Integer> counts = new HashMap<>();
    all.forEach((id, replicas) -> {
      for (int at = 0; at < replicas.size(); at++) {
        int broker = replicas.get(at);
        if (input.conditions().brokers().get(broker) == State.LOST) {
          measures[0]++;
          continue;
        }
        bytes.merge(broker, world.sizes.getOrDefault(id, 0L), Long::sum);
        List<List<Object>> groups = List.of(List.of(1, id, Objects.requireNonNull(world.cluster.broker(broker).rack())),
            List.of(3, id.topicId(), broker), List.of(4, broker), List.of(5, id.topicId(), broker), List.of(6, broker));
        groups.subList(0, at == 0 ? 5 : 3).forEach(group -> counts.merge(group, 1, Integer::sum));
      }
    });
    counts.forEach((group, count) -> measures[(Integer) group.getFirst()] += (long) count * count);
    bytes.forEach((broker, used) -> measures[2] += excess(world, broker, used));
    return measures;
  }

  private static long excess(BalancingCluster world, int broker, long used) {
    long capacity = world.capacities.getOrDefault(broker, 0L);
    return capacity == 0 ? 0 : Math.max(0, used - capacity * 8 / 10);
  }

  @Tag("simulation")
  @Test
  void everyStepReducesTheImbalanceAndASecondPlanIsEmpty() {
    Set<Reason> reasons = ConcurrentHashMap.newKeySet();
    SEEDS.forEach(seed -> {
      BalancingCluster world = randomCluster(new SeededSource(seed), true);
      BalancePlan plan = plan(world);
      Map<TopicIdPartition, List<Integer>> all = assignment(world);
      for (Step step : plan.steps()) {
        reasons.add(step.reason());
        long[] before = imbalance(world, plan.input(), all);
        assertThat(all.put(step.id(), step.to())).as("seed " + seed).isEqualTo(step.from());
        assertThat(Arrays.compare(imbalance(world, plan.input(), all), before)).as("seed " + seed + ": " + step)
            .isNegative();
        checkConstraints(world, step, all, "seed " + seed + ": " + step);
      }

      world.request(true);
      world.settle();

      assertThat(plan(world).steps()).as("seed " + seed).isEmpty();
      assertThat(world.plan().running()).as("seed " + seed).isFalse();
    }, _ -> {
      assertThat(reasons).contains(Reason.LOST_BROKER, Reason.RACK, Reason.FULL_DISK, Reason.TOPIC_REPLICAS,
          Reason.BROKER_REPLICAS, Reason.PREFERRED_LEADER);
    });
  }

  @Test
  void newTopicsNeedNoMovesToSpreadThem() {
    for (int brokers = 3; brokers <= 6; brokers++) {
      BalancingCluster world = new BalancingCluster(brokers);
      for (int number = 0; number < 36; number++) {
        world.topic("t" + number, 1 + number / 3, 1 + number % 3);
      }

      assertThat(plan(world).steps()).as(brokers + " brokers")
          .noneMatch(step -> step.reason() == Reason.TOPIC_REPLICAS);
    }
  }

  private static void checkConstraints(BalancingCluster world, Step step, Map<TopicIdPartition, List<Integer>> all,
      String what) {
    TopicImage topic = world.image().topic(step.id().topicId()).orElseThrow();
    assertThat(step.to()).as(what).doesNotHaveDuplicates().hasSameSizeAs(step.from());
    assertThat(topic.partitions().get(step.id().partition()).hasLeader()).as(what).isTrue();
    assertThat(step.repairs() || world.image().settings(topic).replicaBalanceEnabled()).as(what).isTrue();
    if (step.reason() != Reason.PREFERRED_LEADER) {
      long used = all.entrySet().stream().filter(one -> one.getValue().contains(step.target()))
          .mapToLong(one -> world.sizes.getOrDefault(one.getKey(), 0L)).sum();
      assertThat(excess(world, step.target(), used)).as(what).isZero();
    }
  }

  @Tag("simulation")
  @Test
  void withoutConstraintsOnePlanBringsEveryBrokerWithinTheThreshold() {
    SEEDS.forEach(seed -> {
      BalancingCluster world = randomCluster(new SeededSource(seed), false);
      Map<TopicIdPartition, List<Integer>> planned = assignment(world);
      plan(world).steps().forEach(step -> planned.put(step.id(), step.to()));

      world.request(true);
      world.settle();

      assertThat(assignment(world)).as("seed " + seed).isEqualTo(planned);
      double mean = world.counts().stream().mapToInt(count -> count).average().orElseThrow();
      assertThat(world.counts()).as("seed " + seed)
          .allMatch(count -> Math.abs(count - mean) < 1 || Math.abs(count - mean) <= mean / 10 + 1e-9);
    });
  }
}
