package io.ottla.broker.admin.monitor;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.BrokerLoad.Decommission;
import io.ottla.broker.admin.TopicAdmin.Reassignment;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.ThrottleRate;
import io.ottla.common.wire.replica.UsageMessages.CopyUsage;
import io.ottla.common.wire.replica.UsageMessages.Detail;
import io.ottla.common.wire.replica.UsageMessages.MoveUsage;
import io.ottla.common.wire.replica.UsageMessages.Moves;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Queries the partitions' leaders for the progress of reassignments in bytes. The arguments come from operations that
 * have already authorized the caller. An instance serves one request.
 */
public final class MoveMonitor {
  private final AuthorizedAdmin cluster;
  private final NodeQueries nodes;

  /** The numbers are null if a leader has not reported them. */
  public record Progress(@Nullable Long bytesTotal, @Nullable Long bytesRemaining, @Nullable Long bytesPerSecond,
      @Nullable String stalledReason) {}

  /** The reports by leader. A leader that did not respond, or whose version reports no progress, is absent. */
  private record Reports(Map<Integer, Map<TopicIdPartition, MoveUsage>> byLeader) {
    @Nullable
    MoveUsage of(UUID topicId, int partition, PartitionState state) {
      return byLeader.getOrDefault(state.leader(), Map.of()).get(new TopicIdPartition(topicId, partition));
    }
  }

  private record Leaving(String topic, UUID topicId, int partition, PartitionState state) {}

  public MoveMonitor(AuthorizedAdmin cluster, NodeQueries nodes) {
    this.cluster = cluster;
    this.nodes = nodes;
  }

  /** Queries the leaders once, and returns a function from each of the reassignments to its progress. */
  public Function<Reassignment, Progress> of(List<Reassignment> reassignments) {
    Set<UUID> topics = reassignments.stream().map(Reassignment::topicId).collect(Collectors.toSet());
    Reports reports = query(reassignments.stream().map(Reassignment::state).filter(PartitionState::reassigning)
        .map(PartitionState::leader).collect(Collectors.toSet()), new Moves(null), topics.size() == 1 ? topics : null);
    return one -> {
      Sum sum = new Sum(one.blocked() ? one.status() : null);
      MoveUsage usage = reports.of(one.topicId(), one.partition(), one.state());
      if (usage != null) {
        sum.addCopies(usage, one.state(), "");
      }
      return sum.progress(usage != null);
    };
  }

  /** Returns the sums over the replicas that are still on the broker, including those whose move is queued. */
  public Progress of(Decommission decommission) {
    int broker = decommission.broker().brokerId();
    List<Leaving> leaving = new ArrayList<>();
    cluster.image().forEachPartition((topic, number, state) -> {
      if (state.isReplica(broker) && state.hasLeader()) {
        leaving.add(new Leaving(topic.name(), topic.id(), number, state));
      }
    });
    Set<Integer> leaders = leaving.stream().map(one -> one.state().leader()).collect(Collectors.toSet());
    Reports reports = query(leaders, new Moves(broker), null);
    Sum sum = new Sum(decommission.blocked().stream()
        .map(one -> label(one.topicName(), one.partitionId()) + one.reason()).findFirst().orElse(null));
    for (Leaving one : leaving) {
      MoveUsage usage = reports.of(one.topicId(), one.partition(), one.state());
      if (usage != null) {
        sum.addCopies(usage, one.state(), label(one.topic(), one.partition()));
        if (!one.state().removing().contains(broker)) {
          sum.addNotStarted(usage);
        }
      }
    }
    return sum.progress(reports.byLeader().keySet().containsAll(leaders));
  }

  private static String label(String topic, int partition) {
    return topic + ":" + partition + ": ";
  }

  private Reports query(Set<Integer> leaders, Moves wanted, @Nullable Set<UUID> topics) {
    Map<Integer, Map<TopicIdPartition, MoveUsage>> byLeader = new HashMap<>();
    UsageCollector.collect(nodes, leaders.stream().flatMap(id -> cluster.image().broker(id).stream()),
        id -> new UsageRequest(cluster.clusterId(), id, Detail.NONE, topics, wanted)).forEach((leader, report) -> {
          List<MoveUsage> moves = report.moves();
          if (moves != null) {
            byLeader.put(leader, moves.stream()
                .collect(Collectors.toMap(one -> new TopicIdPartition(one.topicId(), one.partition()), one -> one)));
          }
        });
    return new Reports(byLeader);
  }

  /** Adds up copies, and keeps the first reason for a stall. */
  private final class Sum {
    private long total;
    private long remaining;
    private long perSecond;
    private @Nullable String reason;

    Sum(@Nullable String reason) {
      this.reason = reason;
    }

    void addNotStarted(MoveUsage usage) {
      total += usage.bytes();
      remaining += usage.bytes();
    }

    void addCopies(MoveUsage usage, PartitionState state, String label) {
      for (int follower : state.adding()) {
        usage.copies().stream().filter(copy -> copy.follower() == follower).findFirst().ifPresentOrElse(copy -> {
          String stall = stall(copy, state.leader());
          total += usage.bytes();
          remaining += Math.min(usage.bytes(), copy.bytesRemaining());
          perSecond += stall == null ? copy.bytesPerSecond() : 0;
          reason = reason == null && stall != null ? label + stall : reason;
        }, () -> addNotStarted(usage));
      }
    }

    Progress progress(boolean reported) {
      return reported ? new Progress(total, remaining, perSecond, reason) : new Progress(null, null, null, reason);
    }
  }

  private @Nullable String stall(CopyUsage copy, int leader) {
    MetadataImage image = cluster.image();
    ThrottleRate sending = ThrottleRate.sending(image, leader);
    ThrottleRate receiving = ThrottleRate.receiving(image, copy.follower());
    if (copy.throttled() && (sending.bytesPerSecond() == 0 || receiving.bytesPerSecond() == 0)) {
      boolean bySender = sending.bytesPerSecond() == 0;
      return "The copy is paused, because " + (bySender ? sending : receiving).setting() + " is 0 for broker "
          + (bySender ? leader : copy.follower()) + "; raise the setting.";
    }
    return copy.stalledMs() == 0 ? null
        : "Broker " + copy.follower() + " has copied no records for " + copy.stalledMs() / 1000
            + " s; check its disk space and its connection to broker " + leader + ".";
  }
}
