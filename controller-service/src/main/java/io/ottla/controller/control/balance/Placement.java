package io.ottla.controller.control.balance;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.FullDirectories;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.ReplicaLimit;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.BalanceResponse.Reason;
import io.ottla.common.wire.admin.BalanceResponse.State;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.controller.control.balance.BalancePlan.Step;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The planner's mutable model of the cluster, like Cruise Control's {@code ClusterModel}. It starts from the targets of
 * the reassignments in progress, and records every change as a {@link Step}.
 *
 * <p>A broker's disk usage is the size of the partitions that are assigned to it, plus its files that are not logs.
 * A report that is older than a move, or a copy that is half done, therefore does not distort the model.
 */
final class Placement {
  /** A larger topic keeps its counts for each broker. A smaller one counts on demand, which saves memory. */
  private static final int SMALL_TOPIC_PARTITIONS = 16;

  /** What is counted for a broker: the first so many positions of the replica lists. */
  enum Count {
    REPLICAS,
    LEADERS;

    int positions(Partition partition) {
      return this == LEADERS ? 1 : partition.replicas.length;
    }
  }

  static final class Broker {
    final int id;
    final int index;
    final State state;
    final @Nullable String rack;
    final @Nullable DiskReport disk;
    final int replicaLimit;
    /** {@link Long#MAX_VALUE} if the size of the disk is unknown. */
    final long byteLimit;
    final Disks disks;
    private final boolean lacksSpace;
    int replicas;
    int leaders;
    long bytes;
    /** The load before the plan, including the replicas that are being removed. */
    int initialReplicas;
    long initialBytes;

    private Broker(int id, int index, BalanceInput input) {
      BrokerRegistration registration = input.image().brokers().get(id);
      DiskReport report = input.disks().get(id);
      this.id = id;
      this.index = index;
      this.state = input.conditions().brokers().getOrDefault(id, State.LOST);
      this.rack = registration == null ? null : registration.rack();
      this.disk = report;
      this.replicaLimit = registration == null ? 0 : ReplicaLimit.of(registration.features());
      int maxPercent = input.conditions().settings().diskMaxPercent();
      this.byteLimit = DiskReport.limit(report == null ? 0 : report.capacityBytes(), maxPercent);
      this.disks = new Disks(id, report, maxPercent);
      this.lacksSpace = input.image().fullDirectories().includesAllOf(id);
      this.bytes = report == null ? 0 : Math.max(0, report.usedBytes() - report.logBytes());
      this.initialBytes = bytes;
    }

    int count(Count kind) {
      return kind == Count.LEADERS ? leaders : replicas;
    }

    /** Returns whether the broker may get a replica of the partition. */
    boolean accepts(Partition partition) {
      return state == State.IN_SERVICE && disk != null && !lacksSpace && replicas < replicaLimit
          && partition.bytes <= byteLimit - bytes && !partition.isOn(this) && disks.fits(partition);
    }

    /** Returns whether one disk, or all disks together, are above the limit. */
    boolean isFull() {
      return bytes > byteLimit || disks.anyIsFull();
    }
  }

  static final class Topic {
    final TopicImage image;
    /** The value of {@code replica.balance.enable}. */
    final boolean enabled;
    final List<Partition> partitions;
    private final int @Nullable [] counts;

    private Topic(TopicImage image, boolean enabled, int brokers) {
      this.image = image;
      this.enabled = enabled;
      this.partitions = new ArrayList<>(image.partitions().size());
      this.counts = image.partitions().size() > SMALL_TOPIC_PARTITIONS ? new int[2 * brokers] : null;
    }

    int count(Count kind, Broker broker) {
      if (counts != null) {
        return counts[2 * broker.index + (kind == Count.LEADERS ? 1 : 0)];
      }
      int count = 0;
      for (Partition partition : partitions) {
        int at = partition.positionOf(broker);
        count += at >= 0 && at < kind.positions(partition) ? 1 : 0;
      }
      return count;
    }
  }

  static final class Partition {
    final Topic topic;
    final int number;
    final PartitionState state;
    final long bytes;
    Broker[] replicas;
    private final boolean settledAfterRepair;

    private Partition(Topic topic, int number, PartitionState state, long bytes, Broker[] replicas,
        FullDirectories full) {
      this.topic = topic;
      this.number = number;
      this.state = state;
      this.bytes = bytes;
      this.replicas = replicas;
      this.settledAfterRepair = hasUsableLeader() && !state.reassigning()
          && Arrays.stream(replicas).allMatch(
              broker -> broker.state == State.LOST || state.isr().contains(broker.id) || full.holds(broker.id, state));
    }

    TopicIdPartition id() {
      return new TopicIdPartition(topic.image.id(), number);
    }

    /** Returns whether the partition may move for another reason than a missing replica. */
    boolean isMovable() {
      return topic.enabled && settledAfterRepair && !hasReplicaThatIs(State.LOST);
    }

    boolean hasReplicaThatIs(State brokerState) {
      for (Broker broker : replicas) {
        if (broker.state == brokerState) {
          return true;
        }
      }
      return false;
    }

    boolean hasUsableLeader() {
      return state.hasLeader() && state.leaderRecoveryState() == LeaderRecoveryState.RECOVERED;
    }

    int positionOf(Broker broker) {
      for (int at = 0; at < replicas.length; at++) {
        if (replicas[at].index == broker.index) {
          return at;
        }
      }
      return -1;
    }

    boolean isOn(Broker broker) {
      return positionOf(broker) >= 0;
    }

    /** Counts the replicas in a broker's rack, except at one position. All brokers without a rack share one. */
    int inRackOf(Broker broker, int exceptPosition) {
      int count = 0;
      for (int at = 0; at < replicas.length; at++) {
        Broker other = replicas[at];
        count += at != exceptPosition && other.state != State.LOST && Objects.equals(other.rack, broker.rack) ? 1 : 0;
      }
      return count;
    }

    /** Returns whether the target can replace the replica at a position without reducing the spread over racks. */
    boolean mayMove(int position, Broker target) {
      return target.accepts(this) && inRackOf(target, position) <= inRackOf(replicas[position], position);
    }

    private List<Integer> ids() {
      Integer[] ids = new Integer[replicas.length];
      Arrays.setAll(ids, at -> replicas[at].id);
      return List.of(ids);
    }
  }

  final Map<Integer, Broker> brokers = new TreeMap<>();
  final List<Broker> inService;
  final List<Topic> topics = new ArrayList<>();
  final List<Partition> partitions = new ArrayList<>();
  final List<Step> steps = new ArrayList<>();
  private final FullDirectories full;

  Placement(BalanceInput input) {
    full = input.image().fullDirectories();
    List<TopicImage> images = input.image().topics();
    input.image().brokers().keySet().forEach(id -> brokers.put(id, new Broker(id, brokers.size(), input)));
    inService = brokers.values().stream().filter(broker -> broker.state == State.IN_SERVICE).toList();
    Map<TopicIdPartition, Long> sizes = reportedSizes(input);
    for (TopicImage image : images) {
      Topic topic = new Topic(image, input.image().settings(image).replicaBalanceEnabled(), brokers.size());
      topics.add(topic);
      for (int number = 0; number < image.partitions().size(); number++) {
        add(topic, number, sizes.get(new TopicIdPartition(image.id(), number)));
      }
    }
  }

  /** Returns the size of each partition's largest reported replica. */
  private static Map<TopicIdPartition, Long> reportedSizes(BalanceInput input) {
    Map<TopicIdPartition, Long> sizes = new HashMap<>();
    input.disks().values().forEach(disk -> disk.largestLogs()
        .forEach(log -> sizes.merge(new TopicIdPartition(log.topicId(), log.partition()), log.bytes(), Math::max)));
    return sizes;
  }

  private void add(Topic topic, int number, @Nullable Long reportedBytes) {
    PartitionState state = topic.image.partitions().get(number);
    DiskReport leader = state.hasLeader() ? broker(state.leader()).disk : null;
    long bytes = reportedBytes != null ? reportedBytes : leader == null ? 0 : leader.otherLogBytes();
    List<Integer> target = state.target();
    Broker[] replicas = new Broker[target.size()];
    Arrays.setAll(replicas, at -> broker(target.get(at)));
    Partition partition = new Partition(topic, number, state, bytes, replicas, full);
    topic.partitions.add(partition);
    partitions.add(partition);
    count(partition, 1);
    for (int id : state.replicas()) {
      Broker broker = broker(id);
      broker.initialReplicas++;
      broker.initialBytes += bytes;
      broker.disks.addInitial(partition);
    }
  }

  private Broker broker(int id) {
    return Objects.requireNonNull(brokers.get(id), "a replica is assigned to a broker that is not registered");
  }

  /** Puts a broker at a position of the replica list. The position after the last one adds a replica. */
  void assign(Partition partition, int position, Broker target, Reason reason) {
    Broker[] replicas = Arrays.copyOf(partition.replicas, Math.max(partition.replicas.length, position + 1));
    replicas[position] = target;
    change(partition, replicas, partition.state.isr().contains(target.id) ? 0 : partition.bytes, reason);
  }

  /** Swaps the preferred leader with another replica. */
  void prefer(Partition partition, Broker leader) {
    Broker[] replicas = partition.replicas.clone();
    replicas[partition.positionOf(leader)] = replicas[0];
    replicas[0] = leader;
    change(partition, replicas, 0, Reason.PREFERRED_LEADER);
  }

  private void change(Partition partition, Broker[] replicas, long bytes, Reason reason) {
    List<Integer> from = partition.ids();
    count(partition, -1);
    partition.replicas = replicas;
    count(partition, 1);
    steps.add(new Step(partition.id(), from, partition.ids(), bytes, reason));
  }

  private static void count(Partition partition, int sign) {
    int[] inTopic = partition.topic.counts;
    for (Broker broker : partition.replicas) {
      broker.replicas += sign;
      broker.bytes += sign * partition.bytes;
      broker.disks.count(partition, sign);
      if (inTopic != null) {
        inTopic[2 * broker.index] += sign;
      }
    }
    Broker leader = partition.replicas[0];
    leader.leaders += sign;
    if (inTopic != null) {
      inTopic[2 * leader.index + 1] += sign;
    }
  }
}
