package io.ottla.controller.control;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntPredicate;

/**
 * Chooses replacements for the replicas of brokers that are being decommissioned. Among the brokers with disk space, it
 * prefers a rack that the other replicas do not use, then the broker with the fewest replicas of the topic, then the
 * broker with the fewest replicas overall. The counts include this instance's earlier choices. A replacement takes the
 * old broker's position in the assignment, so that preferred leaderships are spread in the same way. An instance is
 * used for one entry and is not thread-safe.
 */
final class Replacements {
  /** A position in a replica list that has no broker yet. */
  private static final int VACANT = -1;

  private final MetadataImage image;
  private final DiskBudget budget;
  private final boolean overcommits;
  private final List<BrokerRegistration> candidates;
  private final Map<Integer, Integer> replicas = new HashMap<>();
  private final Map<UUID, Map<Integer, Integer>> givenByTopic = new HashMap<>();

  /** Creates an instance for the copies that start now. */
  static Replacements withinBudget(MetadataImage image, DiskBudget budget) {
    return new Replacements(image, budget, false);
  }

  /** Creates an instance that also uses brokers without space, so that the budget can report the missing bytes. */
  static Replacements forValidation(MetadataImage image, DiskBudget budget) {
    return new Replacements(image, budget, true);
  }

  private Replacements(MetadataImage image, DiskBudget budget, boolean overcommits) {
    this.image = image;
    this.budget = budget;
    this.overcommits = overcommits;
    this.candidates = image.brokers().values().stream()
        .filter(broker -> broker.active() && ReplicaPlacer.mayTakeReplicas(image, broker)).toList();
    image.topics().forEach(topic -> topic.shares()
        .forEach((broker, share) -> replicas.merge(broker, share.replicas(), Integer::sum)));
  }

  /** Returns the replica list with the leaving brokers replaced, or empty if too few brokers can take a replica. */
  Optional<List<Integer>> replace(TopicImage topic, int number, List<Integer> target, Set<Integer> leaving) {
    PartitionState state = topic.partitions().get(number);
    long bytes = budget.sizeOf(topic, number);
    IntPredicate fits = id -> state.isReplica(id) || budget.admits(id, bytes);
    List<Integer> replaced = new ArrayList<>(target);
    Map<Integer, Integer> given = givenByTopic.computeIfAbsent(topic.id(), id -> new HashMap<>());
    for (int at = 0; at < replaced.size(); at++) {
      if (leaving.contains(replaced.get(at))) {
        Optional<BrokerRegistration> chosen = choose(topic, given, replaced, leaving, fits);
        if (chosen.isEmpty()) {
          candidates.stream().map(BrokerRegistration::brokerId).filter(id -> !replaced.contains(id))
              .forEach(id -> budget.recordShortage(id, bytes));
          return Optional.empty();
        }
        replaced.set(at, chosen.get().brokerId());
      }
    }
    replaced.stream().filter(id -> !target.contains(id)).forEach(id -> {
      replicas.merge(id, 1, Integer::sum);
      given.merge(id, 1, Integer::sum);
      if (!state.isReplica(id)) {
        budget.add(id, bytes);
      }
    });
    return Optional.of(List.copyOf(replaced));
  }

  /** Returns the replica list with brokers appended up to a size, or empty if too few brokers can take a replica. */
  Optional<List<Integer>> extend(TopicImage topic, int number, int size) {
    List<Integer> target = topic.partitions().get(number).target();
    List<Integer> extended = new ArrayList<>(target);
    extended.addAll(Collections.nCopies(size - target.size(), VACANT));
    return replace(topic, number, extended, Set.of(VACANT));
  }

  private Optional<BrokerRegistration> choose(TopicImage topic, Map<Integer, Integer> given, List<Integer> taken,
      Set<Integer> leaving, IntPredicate fits) {
    List<BrokerRegistration> unused = candidates.stream().filter(one -> !taken.contains(one.brokerId())).toList();
    List<BrokerRegistration> withSpace = unused.stream().filter(one -> fits.test(one.brokerId())).toList();
    return (withSpace.isEmpty() && overcommits ? unused : withSpace).stream()
        .min(Comparator.comparing((BrokerRegistration broker) -> image.isAvoided(broker.brokerId()))
            .thenComparingLong(broker -> inItsRack(broker, taken, leaving))
            .thenComparingInt(broker -> topic.shares().of(broker.brokerId()).replicas()
                + given.getOrDefault(broker.brokerId(), 0))
            .thenComparingInt(broker -> replicas.getOrDefault(broker.brokerId(), 0))
            .thenComparingInt(BrokerRegistration::brokerId));
  }

  private long inItsRack(BrokerRegistration broker, List<Integer> taken, Set<Integer> leaving) {
    return taken.stream().filter(id -> !leaving.contains(id)).flatMap(id -> image.broker(id).stream())
        .filter(other -> Objects.equals(other.rack(), broker.rack())).count();
  }
}
