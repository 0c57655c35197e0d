package io.ottla.controller.control;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.FullDirectories;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.random.RandomSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Rack-aware replica placement for new partitions, similar to Kafka's {@code StripedReplicaPlacer}. Leaders are striped
 * over the brokers in rack-alternating order. The second replica goes to another rack, on the broker that has least
 * often been paired with this leader, so that a failed leader's partitions spread over all other brokers. Further
 * replicas go to the least loaded broker in an unused rack.
 *
 * <p>Brokers are compared by their load within the topic, then by their total load; ties are broken randomly. An
 * instance is used for one topic and is not thread-safe.
 */
final class ReplicaPlacer {
  private static final int FOLLOWER_SLACK = 1;

  private final List<Candidate> brokers;
  private final RandomSource random;
  private final Map<String, Integer> rackReplicas = new HashMap<>();

  private ReplicaPlacer(List<Candidate> brokers, RandomSource random) {
    this.brokers = brokers;
    this.random = random;
  }

  /**
   * Returns whether a broker may be assigned replicas, which is true unless it is being decommissioned. A broker that
   * is temporarily offline catches up when it returns.
   */
  static boolean mayTakeReplicas(MetadataImage image, BrokerRegistration broker) {
    return !image.isDecommissioning(broker.brokerId());
  }

  /** Creates a placer for a new topic, initialized with the current load of each eligible broker. */
  static ReplicaPlacer of(MetadataImage image, RandomSource random) {
    return new ReplicaPlacer(interleaved(candidates(image).values()), random);
  }

  /** Creates a placer that adds partitions to an existing topic, taking the topic's current placement into account. */
  static ReplicaPlacer growing(MetadataImage image, TopicImage topic, RandomSource random) {
    Map<Integer, Candidate> candidates = candidates(image);
    ReplicaPlacer placer = new ReplicaPlacer(interleaved(candidates.values()), random);
    topic.partitions().forEach(state -> placer.count(state.target(), candidates));
    return placer;
  }

  private void count(List<Integer> replicas, Map<Integer, Candidate> candidates) {
    Candidate leader = candidates.get(replicas.getFirst());
    if (leader != null) {
      leader.leaders++;
    }
    if (leader != null && replicas.size() > 1) {
      leader.followedBy.merge(replicas.get(1), 1, Integer::sum);
    }
    for (Integer replica : replicas) {
      Candidate broker = candidates.get(replica);
      if (broker != null) {
        broker.replicas++;
        rackReplicas.merge(broker.rack, 1, Integer::sum);
      }
    }
  }

  private static Map<Integer, Candidate> candidates(MetadataImage image) {
    Map<Integer, Candidate> candidates = new TreeMap<>();
    FullDirectories full = image.fullDirectories();
    boolean anyHasSpace = image.brokers().values().stream()
        .anyMatch(
            broker -> broker.active() && mayTakeReplicas(image, broker) && !full.includesAllOf(broker.brokerId()));
    for (BrokerRegistration broker : image.brokers().values()) {
      if (mayTakeReplicas(image, broker)) {
        boolean inactive = !broker.active() || (anyHasSpace && full.includesAllOf(broker.brokerId()));
        candidates.put(broker.brokerId(), new Candidate(broker, inactive, image.isAvoided(broker.brokerId())));
      }
    }
    for (TopicImage topic : image.topics()) {
      topic.shares().forEach((broker, share) -> {
        Candidate candidate = candidates.get(broker);
        if (candidate != null) {
          candidate.allReplicas += share.replicas();
          candidate.allLeaders += share.preferred();
        }
      });
    }
    return candidates;
  }

  /**
   * Returns the replica list of each new partition, preferred leader first.
   *
   * @param partitions the number of partitions, at least 1
   * @param replicationFactor the number of replicas per partition, at most the number of candidate brokers
   */
  List<List<Integer>> place(int partitions, int replicationFactor) {
    long active = brokers.stream().filter(broker -> !broker.inactive).count();
    if (active == 0 || replicationFactor > brokers.size()) {
      throw new IllegalArgumentException(
          "cannot place " + replicationFactor + " replicas on " + brokers.size() + " brokers, " + active
              + " active");
    }
    List<Candidate> usable = active < replicationFactor ? withInactive(replicationFactor)
        : matching(broker -> !broker.inactive && (!broker.degraded || active == replicationFactor));
    rotate(usable);
    List<List<Integer>> assignments = new ArrayList<>(partitions);
    for (int number = 0; number < partitions; number++) {
      assignments.add(placeOne(usable, replicationFactor).stream().map(broker -> broker.id).toList());
    }
    return assignments;
  }

  /**
   * Returns the brokers to use if too few are active. An inactive broker without replicas is probably a lost one whose
   * replicas were replaced, so as few as possible of these are used, and the most recently registered ones first. With
   * replicas, they would also count as fenced again, which can pause all repairs.
   */
  private List<Candidate> withInactive(int replicationFactor) {
    List<Candidate> empty = matching(broker -> broker.inactive && broker.allReplicas == 0);
    List<Candidate> unused = empty.stream().sorted(Comparator.comparingLong(broker -> broker.epoch))
        .limit(brokers.size() - replicationFactor).toList();
    return matching(broker -> !unused.contains(broker));
  }

  private List<Candidate> matching(Predicate<Candidate> test) {
    return brokers.stream().filter(test).toList();
  }

  private List<Candidate> placeOne(List<Candidate> usable, int replicationFactor) {
    List<Candidate> chosen = new ArrayList<>(replicationFactor);
    Candidate leader =
        pick(usable, broker -> !broker.inactive, List.of(b -> b.leaders, b -> b.allLeaders, b -> b.order));
    leader.leaders++;
    leader.allLeaders++;
    take(chosen, leader);
    if (replicationFactor > 1) {
      Candidate follower = firstFollower(usable, leader);
      leader.followedBy.merge(follower.id, 1, Integer::sum);
      take(chosen, follower);
    }
    while (chosen.size() < replicationFactor) {
      take(chosen, furtherFollower(usable, chosen));
    }
    return chosen;
  }

  private Candidate firstFollower(List<Candidate> usable, Candidate leader) {
    boolean otherRack = usable.stream().anyMatch(broker -> !broker.rack.equals(leader.rack));
    List<Candidate> eligible = usable.stream()
        .filter(broker -> broker != leader && (!otherRack || !broker.rack.equals(leader.rack))).toList();
    boolean present = eligible.stream().anyMatch(broker -> !broker.inactive);
    List<Candidate> preferred = eligible.stream().filter(broker -> !present || !broker.inactive).toList();
    int least = preferred.stream().mapToInt(broker -> broker.replicas).min().orElse(0);
    return pick(preferred, broker -> broker.replicas <= least + FOLLOWER_SLACK,
        List.of(b -> leader.followedBy.getOrDefault(b.id, 0), b -> b.replicas, b -> b.allReplicas,
            b -> rackReplicas.getOrDefault(b.rack, 0)));
  }

  private Candidate furtherFollower(List<Candidate> usable, List<Candidate> chosen) {
    return pick(usable, broker -> !chosen.contains(broker),
        List.of(b -> chosen.stream().filter(c -> c.rack.equals(b.rack)).count(), b -> b.inactive ? 1 : 0,
            b -> b.replicas,
            b -> b.allReplicas, b -> rackReplicas.getOrDefault(b.rack, 0)));
  }

  /** Returns the smallest eligible candidate, comparing by the given keys in order. Ties are broken randomly. */
  private Candidate pick(List<Candidate> from, Predicate<Candidate> eligible, List<ToLongFunction<Candidate>> keys) {
    Comparator<Candidate> order = Comparator.comparingLong(keys.getFirst());
    for (ToLongFunction<Candidate> key : keys.subList(1, keys.size())) {
      order = order.thenComparingLong(key);
    }
    Candidate best = null;
    int equals = 0;
    for (Candidate candidate : from) {
      if (eligible.test(candidate)) {
        int comparison = best == null ? -1 : order.compare(candidate, best);
        equals = comparison < 0 ? 1 : comparison == 0 ? equals + 1 : equals;
        boolean takes = comparison < 0 || (comparison == 0 && random.nextInt(equals) == 0);
        best = takes ? candidate : best;
      }
    }
    if (best == null) {
      throw new IllegalStateException("no broker left to choose among " + from.size());
    }
    return best;
  }

  private void take(List<Candidate> chosen, Candidate broker) {
    broker.replicas++;
    broker.allReplicas++;
    rackReplicas.merge(broker.rack, 1, Integer::sum);
    chosen.add(broker);
  }

  /** Rotates the broker order by a random amount, so that topics do not all start their leaders on the same broker. */
  private void rotate(List<Candidate> usable) {
    int start = random.nextInt(usable.size());
    for (int i = 0; i < usable.size(); i++) {
      usable.get(i).order = Math.floorMod(i - start, usable.size());
    }
  }

  /** Returns the brokers in an order that alternates between racks for as long as possible. */
  private static List<Candidate> interleaved(Collection<Candidate> candidates) {
    Map<String, List<Candidate>> byRack = new TreeMap<>();
    for (Candidate candidate : candidates) {
      byRack.computeIfAbsent(candidate.rack, rack -> new ArrayList<>()).add(candidate);
    }
    List<Candidate> order = new ArrayList<>(candidates.size());
    for (int round = 0; order.size() < candidates.size(); round++) {
      for (List<Candidate> rack : byRack.values()) {
        if (round < rack.size()) {
          order.add(rack.get(round));
        }
      }
    }
    return order;
  }

  /** A broker with its load within the topic and its total load. All brokers without a rack count as one rack. */
  private static final class Candidate {
    private final int id;
    private final long epoch;
    private final String rack;
    /** Whether the broker is out of service, or lacks the disk space that another broker has. */
    private final boolean inactive;
    private final boolean degraded;
    private final Map<Integer, Integer> followedBy = new HashMap<>();
    private int order;
    private int leaders;
    private int replicas;
    private int allLeaders;
    private int allReplicas;

    private Candidate(BrokerRegistration broker, boolean inactive, boolean degraded) {
      this.degraded = degraded;
      this.id = broker.brokerId();
      this.epoch = broker.brokerEpoch();
      this.rack = Objects.requireNonNullElse(broker.rack(), "");
      this.inactive = inactive;
    }
  }
}
