package io.ottla.broker.replica;

import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.replica.port.ReplicaAlarms;
import io.ottla.sim.InvariantViolation;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A production leader whose view of its followers' lag is checked against the history of its own log end (P53). */
public class LagCheckedLeader extends LeaderReplica {
  private final ReplicaContext replica;
  private final NavigableMap<Long, Long> logEndsByTime = new TreeMap<>();

  LagCheckedLeader(ReplicaContext context, PartitionView view, long nowMs) {
    super(context, view, nowMs);
    this.replica = context;
  }

  /** Returns a production replica that leads as this class. */
  public static PartitionReplica replica(int brokerId, ReplicaLog log, long highWatermark,
      ReplicationSettings settings, ReplicaAlarms alarms) {
    return new PartitionReplica(brokerId, log, highWatermark, settings, alarms, new PartitionReplica.Roles() {
      @Override
      public LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
        return new LagCheckedLeader(context, view, nowMs);
      }

      @Override
      public FollowerReplica follower(ReplicaContext context, PartitionView view) {
        return new FollowerReplica(context, view);
      }
    });
  }

  @Override
  public void onOwnStall(long nowMs) {
    logEndsByTime.clear();
    super.onOwnStall(nowMs);
  }

  @Override
  final boolean lags(int member, long nowMs) {
    logEndsByTime.put(nowMs, replica.log().logEndOffset());
    Map.Entry<Long, Long> due = logEndsByTime.lowerEntry(nowMs - replica.settings().lagMaxMs());
    FollowerProgress progress = progressOf(member);
    long durable = progress == null ? 0 : progress.durableOffset();
    boolean lags = lagsUnchecked(member, nowMs);
    if (!lags && due != null && durable < due.getValue()) {
      throw new InvariantViolation("P53", "broker " + member + " counts as in sync at offset " + durable
          + ", but the leader's log ended at " + due.getValue() + " already " + (nowMs - due.getKey()) + " ms ago");
    }
    return lags;
  }

  boolean lagsUnchecked(int member, long nowMs) {
    return super.lags(member, nowMs);
  }
}
