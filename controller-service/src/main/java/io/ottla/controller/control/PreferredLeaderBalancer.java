package io.ottla.controller.control;

import io.ottla.common.metadata.FullDirectories;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * Automatic leader rebalancing: moves leaderships back to the preferred replicas when the imbalance exceeds a
 * threshold, for example after restarts. This class is stateless.
 */
final class PreferredLeaderBalancer {
  private static final int MAX_MOVES = 1_000;

  private PreferredLeaderBalancer() {
  }

  /**
   * The elections for one entry of the metadata log.
   *
   * @param unfinished the brokers that may need another batch
   */
  record Batch(List<MetadataRecord> moves, Set<Integer> unfinished) {
    static final Batch NONE = new Batch(List.of(), Set.of());
  }

  /**
   * Returns the next preferred leader elections that are due.
   *
   * @param imbalancePercent the percentage of a broker's preferred partitions that other brokers may lead
   * @param unfinished the result of the previous batch; these brokers stay due below the percentage
   * @param settled matches the brokers that have been unfenced for long enough to get their leaderships back
   */
  static Batch next(MetadataImage image, int imbalancePercent, Set<Integer> unfinished, IntPredicate settled) {
    Set<Integer> due = dueBrokers(image, imbalancePercent);
    due.addAll(unfinished);
    due.removeIf(broker -> !image.isActive(broker) || image.isAvoided(broker) || !settled.test(broker));
    List<MetadataRecord> moves = new ArrayList<>();
    if (!due.isEmpty()) {
      for (TopicImage topic : image.topics()) {
        if (due.stream().anyMatch(broker -> topic.shares().of(broker).preferredElsewhere() > 0)) {
          addMoves(moves, topic, due, image.fullDirectories());
        }
      }
    }
    return new Batch(moves, moves.size() < MAX_MOVES ? Set.of() : due);
  }

  /** Returns the brokers that have lost more than the allowed percentage of their preferred leaderships. */
  private static Set<Integer> dueBrokers(MetadataImage image, int imbalancePercent) {
    Map<Integer, Balance> balances = new HashMap<>();
    for (TopicImage topic : image.topics()) {
      topic.shares().forEach((broker, share) -> {
        Balance balance = balances.computeIfAbsent(broker, id -> new Balance());
        balance.preferred += share.preferred();
        balance.elsewhere += share.preferredElsewhere();
      });
    }
    Set<Integer> due = new TreeSet<>();
    balances.forEach((broker, balance) -> {
      if (balance.elsewhere * 100L > (long) imbalancePercent * balance.preferred) {
        due.add(broker);
      }
    });
    return due;
  }

  private static void addMoves(List<MetadataRecord> moves, TopicImage topic, Set<Integer> due,
      FullDirectories full) {
    for (int number = 0; number < topic.partitions().size() && moves.size() < MAX_MOVES; number++) {
      PartitionState state = topic.partitions().get(number);
      int preferred = state.preferredLeader();
      if (state.leader() != preferred && due.contains(preferred) && state.isr().contains(preferred)
          && !full.holds(preferred, state)) {
        moves.add(new PartitionChange(topic.id(), number, null, null, null, null, null, null, preferred, null, null));
      }
    }
  }

  private static final class Balance {
    private int preferred;
    private int elsewhere;
  }
}
