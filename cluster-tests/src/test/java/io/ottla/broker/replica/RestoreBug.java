package io.ottla.broker.replica;

import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.broker.replica.port.ReplicaAlarms;

/** Injected bugs that have an effect only after a broker's disk has returned to an earlier state (P48, P49). */
public enum RestoreBug implements PartitionReplica.Roles {
  NONE,

  FOLLOWER_DISCARDS_COMMITTED_RECORDS {
    @Override
    public FollowerReplica follower(ReplicaContext context, PartitionView view) {
      return new FollowerReplica(context, view) {
        @Override
        boolean mustKeepRecords(long fromOffset) {
          return false;
        }
      };
    }
  },

  LEADER_RESIGNS_AFTER_ITS_OWN_COMMITS {
    @Override
    public LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        public void onMissingRecords(FollowerFetch fetch, long matchingEnd, BrokerStates brokers) {
          super.onMissingRecords(fetch, Long.MAX_VALUE, brokers);
        }
      };
    }
  };

  @Override
  public LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
    return new LeaderReplica(context, view, nowMs);
  }

  @Override
  public FollowerReplica follower(ReplicaContext context, PartitionView view) {
    return new FollowerReplica(context, view);
  }

  /** Creates a replica that has this bug. */
  public PartitionReplica create(int brokerId, ReplicaLog log, long highWatermark, ReplicationSettings settings,
      ReplicaAlarms alarms) {
    return new PartitionReplica(brokerId, log, highWatermark, settings, alarms, this);
  }
}
