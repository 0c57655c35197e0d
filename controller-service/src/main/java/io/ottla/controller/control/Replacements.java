package io.ottla.controller.control;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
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

/**
 * Chooses replacements for the replicas of brokers that are being decommissioned. It prefers a rack that the other
 * replicas do not use, then the broker with the fewest replicas of the topic, then the broker with the fewest replicas
 * overall. The counts include this instance's earlier choices. A replacement takes the old broker's position in the
 * assignment, so that preferred leaderships are spread in the same way. An instance is used for one entry and is not
 * thread-safe.
 */
final class Replacements {
  /** A position in a replica list that has no broker yet. */
  private static final int VACANT = -1;

  private final MetadataImage image;
  private final List<BrokerRegistration> candidates;
  private final Map<Integer, Integer> replicas = new HashMap<>();
  private final Map<UUID, Map<Integer, Integer>> givenByTopic = new HashMap<>();

  Replacements(MetadataImage image) {
    this.image = image;
    this.candidates = image.brokers().values().stream()
        .filter(broker -> broker.active() && ReplicaPlacer.mayTakeReplicas(image, broker)).toList();
    image.topics().forEach(topic -> topic.shares()
        .forEach((broker, share) -> replicas.merge(broker, share.replicas(), Integer::sum)));
  }

  /** Returns the replica list with the leaving brokers replaced, or empty if there are too few active brokers. */
  Optional<List<Integer>> replace(TopicImage topic, List<Integer> target, Set<Integer> leaving) {
    List<Integer> replaced = new ArrayList<>(target);
    Map<Integer, Integer> given = givenByTopic.computeIfAbsent(topic.id(), id -> new HashMap<>());
    for (int at = 0; at < replaced.size(); at++) {
      if (leaving.contains(replaced.get(at))) {
        Optional<BrokerRegistration> chosen = choose(topic, given, replaced, leaving);
        if (chosen.isEmpty()) {
          return Optional.empty();
        }
        replaced.set(at, chosen.get().brokerId());
      }
    }
    replaced.stream().filter(id -> !target.contains(id)).forEach(id -> {
      replicas.merge(id, 1, Integer::sum);
      given.merge(id, 1, Integer::sum);
    });
    return Optional.of(List.copyOf(replaced));
  }

  /** Returns the replica list with brokers appended up to a size, or empty if there are too few active brokers. */
  Optional<List<Integer>> extend(TopicImage topic, List<Integer> target, int size) {
    List<Integer> extended = new ArrayList<>(target);
    extended.addAll(Collections.nCopies(size - target.size(), VACANT));
    return replace(topic, extended, Set.of(VACANT));
  }

  private Optional<BrokerRegistration> choose(TopicImage topic, Map<Integer, Integer> given, List<Integer> taken,
      Set<Integer> leaving) {
    return candidates.stream().filter(broker -> !taken.contains(broker.brokerId()))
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
