package io.ottla.broker.replica;

import io.ottla.broker.log.AppendResult;
import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.broker.replica.port.ReplicaAlarms;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Bugs that replication has really had somewhere, each injected alone into a replica that is otherwise the production
 * one.
 */
public enum ReplicaBug {
  /** The high watermark goes one record beyond what the slowest member has (P18). */
  HIGH_WATERMARK_ONE_TOO_FAR {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        long replicationOffset(FollowerProgress progress) {
          return Math.min(context.log().logEndOffset(), super.replicationOffset(progress) + 1);
        }
      };
    }
  },

  /** The high watermark waits for the committed ISR only, not for members that a proposal may have made (P18, P24). */
  HIGH_WATERMARK_OVER_COMMITTED_ISR {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        Collection<Integer> countedForHighWatermark() {
          return isrState().committed();
        }
      };
    }
  },

  /** The high watermark leaves out a member that has not fetched yet in this epoch. */
  HIGH_WATERMARK_IGNORES_MEMBER_WITHOUT_FETCH {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        Collection<Integer> countedForHighWatermark() {
          List<Integer> counted = new ArrayList<>(super.countedForHighWatermark());
          // Called while the base class is being made too, before the fields are set.
          counted.removeIf(member -> member != context.brokerId() && leaderEpochStart() > 0
              && progressOf(member) == null);
          return counted;
        }
      };
    }
  },

  /** The high watermark moves below min ISR (P18). */
  COMMITS_BELOW_MIN_ISR {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        boolean ignoresMinIsr() {
          return true;
        }
      };
    }
  },

  /** The leader counts its own log before it is forced (P18, P33). */
  LEADER_COUNTS_ITSELF_BEFORE_FLUSH {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        long ownOffset() {
          return context.log().logEndOffset();
        }
      };
    }
  },

  /** A proposal without an answer is taken for one that was refused (P24). */
  NO_RESPONSE_IS_A_REJECTION {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        public void onProposalResult(IsrProposal proposal, IsrProposalResult answer) {
          super.onProposalResult(proposal, answer instanceof IsrProposalResult.Unknown
              ? new IsrProposalResult.Refused(ErrorCode.CONTROLLER_NOT_AVAILABLE)
              : answer);
        }
      };
    }
  },

  /** NOT_CONTROLLER is taken for proof that no controller has applied the proposal (P24). */
  NOT_CONTROLLER_IS_A_REJECTION {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        boolean provesNotApplied(ErrorCode code) {
          return code == ErrorCode.NOT_CONTROLLER || super.provesNotApplied(code);
        }
      };
    }
  },

  /** A refusal ends the proposal under way, also a late one of an earlier proposal (P24). */
  LATE_REJECTION_COUNTS {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        boolean isAwaited(IsrState.Pending pending, IsrProposal answered) {
          return true;
        }

        @Override
        public void onProposalResult(IsrProposal proposal, IsrProposalResult answer) {
          boolean late = isrState() instanceof IsrState.Pending pending && !pending.proposal().equals(proposal);
          super.onProposalResult(proposal, late && answer instanceof IsrProposalResult.Refused
              ? new IsrProposalResult.Refused(ErrorCode.CONTROLLER_NOT_AVAILABLE)
              : answer);
        }
      };
    }
  },

  /**
   * The answer ends the proposal, also that it was accepted, before the metadata says what came of it (KAFKA-12686).
   */
  RESPONSE_ENDS_THE_PROPOSAL {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        IsrState afterAcceptance(IsrState.Pending pending) {
          return new IsrState.Committed(pending.committed());
        }
      };
    }
  },

  /** An accepted ISR is in force at once, whatever else the metadata says that has not arrived yet (M27). */
  ISR_FROM_THE_RESPONSE {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        IsrState afterAcceptance(IsrState.Pending pending) {
          return new IsrState.Committed(pending.proposal().memberIds());
        }
      };
    }
  },

  /** The least number of in-sync replicas stays as it was when the leadership began (P18, P21). */
  MIN_ISR_OF_THE_ELECTION {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        void update(PartitionView newer) {
          super.update(new PartitionView(newer.state(), view().minIsr()));
        }
      };
    }
  },

  /** Replicas are known by their brokers' ids alone, whichever of their processes fetched (M26, P11, KAFKA-14139). */
  LEADERS_IGNORE_BROKER_EPOCHS {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        boolean mayJoin(int replica, BrokerStates brokers) {
          FollowerProgress progress = progressOf(replica);
          return progress != null && replicationOffset(progress) >= context.highWatermark().value()
              && replicationOffset(progress) >= leaderEpochStart() && brokers.active(replica);
        }

        @Override
        long memberEpoch(int member, @Nullable FollowerProgress progress, BrokerStates brokers) {
          return brokers.brokerEpoch(member);
        }
      };
    }
  },

  /** The local high watermark is told to be the end before this leadership has proven it (P20). */
  REPORTS_UNCONFIRMED_END_OFFSET {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        public OptionalLong latestOffset() {
          return OptionalLong.of(context.highWatermark().value());
        }
      };
    }
  },

  /**
   * A replica that has the local high watermark may join, though the true one may be up to the start of the epoch (P20,
   * P23).
   */
  JOINS_BEFORE_LEADER_EPOCH_START {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        boolean mayJoin(int replica, BrokerStates brokers) {
          FollowerProgress progress = progressOf(replica);
          return progress != null && replicationOffset(progress) >= context.highWatermark().value()
              && brokers.active(replica) && brokers.brokerEpoch(replica) == progress.brokerEpoch();
        }
      };
    }
  },

  /** Any replica that fetches may join. */
  JOINS_WITHOUT_BEING_CAUGHT_UP {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        boolean mayJoin(int replica, BrokerStates brokers) {
          FollowerProgress progress = progressOf(replica);
          return progress != null && brokers.active(replica)
              && brokers.brokerEpoch(replica) == progress.brokerEpoch();
        }
      };
    }
  },

  /** Records are served from the offset asked for, whatever the follower has before it (P12). */
  DIVERGENCE_IS_NOT_CHECKED {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        boolean diverges(FollowerFetch fetch, EpochEnd end) {
          return false;
        }
      };
    }
  },

  /** A follower's offsets count before it has truncated what is not the leader's (P12). */
  DIVERGING_PROGRESS_COUNTS {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        public FetchDecision onFetch(FollowerFetch fetch, BrokerStates brokers, long now) {
          if (validateFetch(fetch, brokers) == null && fetch.fetchOffset() <= context.log().logEndOffset()) {
            recordProgress(fetch, now);
          }
          return super.onFetch(fetch, brokers, now);
        }
      };
    }
  },

  /** A report counts for whichever fetch of its follower is the newest (P51). */
  REPORTS_OF_OTHER_FETCHES_COUNT {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        boolean continuesFetch(FollowerReport report, FollowerProgress progress) {
          return true;
        }
      };
    }
  },

  /** A report confirms all pushes, also those that the follower has not flushed (P18). */
  REPORTS_CONFIRM_ALL_PUSHES {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        public boolean onReport(FollowerReport report, BrokerStates brokers, long now) {
          return super.onReport(new FollowerReport(report.brokerId(), report.brokerEpoch(), report.fetchSeq(),
              context.log().logEndOffset(), report.logStartOffset()), brokers, now);
        }
      };
    }
  },

  /** A follower appends every push that continues its log, also one of a deposed leader (P50). */
  PUSHES_OF_OTHER_FETCHES_ARE_APPENDED {
    @Override
    FollowerReplica follower(ReplicaContext context, PartitionView view) {
      return new FollowerReplica(context, view) {
        @Override
        boolean isAwaited(long fetchSeq, LeaderResponse push) {
          return true;
        }
      };
    }
  },

  /** A follower counts as in sync while it is sent all records, although its flush hangs (P53). */
  PUSHED_RECORDS_COUNT_AS_CAUGHT_UP {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LagCheckedLeader(context, view, nowMs) {
        private final Map<Integer, Boolean> getsPushes = new HashMap<>();

        @Override
        public boolean mayPush(FollowerFetch fetch) {
          return getsPushes.compute(fetch.brokerId(), (_, _) -> super.mayPush(fetch));
        }

        @Override
        boolean lagsUnchecked(int member, long now) {
          return !getsPushes.getOrDefault(member, false) && super.lagsUnchecked(member, now);
        }
      };
    }
  },

  /** A new leader cuts its log to the high watermark it happens to know (KIP-101). */
  LEADER_TRUNCATES_TO_HIGH_WATERMARK {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      if (context.log().logEndOffset() > context.highWatermark().value()) {
        context.log().truncation().truncateTo(context.highWatermark().value());
        context.log().startEpoch(view.leaderEpoch());
      }
      return new LeaderReplica(context, view, nowMs);
    }
  },

  /** A new follower cuts its log to its high watermark (KIP-101). */
  FOLLOWER_TRUNCATES_TO_HIGH_WATERMARK {
    @Override
    FollowerReplica follower(ReplicaContext context, PartitionView view) {
      if (context.log().logEndOffset() > context.highWatermark().value()) {
        context.log().truncation().truncateTo(context.highWatermark().value());
      }
      return new FollowerReplica(context, view);
    }
  },

  /** A diverging follower keeps what it has instead of cutting it. */
  FOLLOWER_TRUNCATES_TOO_LITTLE {
    @Override
    FollowerReplica follower(ReplicaContext context, PartitionView view) {
      return new FollowerReplica(context, view) {
        @Override
        long truncationPoint(EpochEnd leaderEnd) {
          return leaderEnd.endOffset();
        }
      };
    }
  },

  /** The leader's high watermark is taken over before what is not the leader's is cut (KAFKA-14704). */
  HIGH_WATERMARK_BEFORE_TRUNCATION {
    @Override
    FollowerReplica follower(ReplicaContext context, PartitionView view) {
      return new FollowerReplica(context, view) {
        @Override
        public FollowerStep onFetchResponse(LeaderResponse answer) {
          if (answer.leaderEpoch() == leaderEpoch()) {
            adoptHighWatermark(answer.highWatermark());
          }
          return super.onFetchResponse(answer);
        }
      };
    }
  },

  /** A follower says that everything it has is forced (P10, P33). */
  FOLLOWER_ACKNOWLEDGES_BEFORE_FLUSH {
    @Override
    FollowerReplica follower(ReplicaContext context, PartitionView view) {
      return new FollowerReplica(context, view) {
        @Override
        public Position position() {
          Position at = super.position();
          return new Position(at.incarnation(), at.leaderEpoch(), at.fetchOffset(), at.lastFetchedEpoch(),
              at.fetchOffset(), at.highWatermark(), at.logStartOffset(), at.leaderHorizon(), at.producers());
        }
      };
    }
  },

  /** A follower writes its own leader epoch into what it copies (P3). */
  FOLLOWER_STAMPS_ITS_EPOCH {
    @Override
    ReplicaLog log(ReplicaLog log) {
      return new DelegatingLog(log) {
        @Override
        public AppendResult appendAsFollower(ByteBuffer batches, int leaderEpoch) {
          for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
            BatchFormat.stamp(batches, at, BatchFormat.baseOffset(batches, at), leaderEpoch);
          }
          return super.appendAsFollower(batches, leaderEpoch);
        }
      };
    }
  },

  /** An epoch is taken to end where the next number begins, though no leader here may have written under that (P12). */
  EPOCHS_WITHOUT_RECORDS_ARE_SKIPPED {
    @Override
    ReplicaLog log(ReplicaLog log) {
      return new DelegatingLog(log) {
        @Override
        public EpochEnd endOffsetForEpoch(int epoch) {
          EpochEnd end = super.endOffsetForEpoch(epoch);
          boolean nextIsKnown = super.endOffsetForEpoch(epoch + 1).epoch() == epoch + 1;
          return end.epoch() == epoch && !nextIsKnown ? new EpochEnd(epoch, logEndOffset()) : end;
        }
      };
    }
  },

  /** A leader that took over does not know what producers have written before (P38). */
  PRODUCERS_FORGOTTEN_BY_NEW_LEADERS {
    @Override
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs) {
        @Override
        public AppendDecision append(ByteBuffer batch, int acks, long nowMs) {
          ProducerBatch known = duplicateOf(batch);
          if (known != null && known.firstOffset() < leaderEpochStart()) {
            BatchFormat.stampProducer(batch, batch.position(), -1, (short) -1, -1);
          }
          return super.append(batch, acks, nowMs);
        }
      };
    }
  },

  /** A start takes everything in the log for committed. */
  STARTS_WITH_EVERYTHING_COMMITTED {
    @Override
    long highWatermark(ReplicaLog log, long checkpointed) {
      return log.logEndOffset();
    }
  };

  LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
    return new LeaderReplica(context, view, nowMs);
  }

  FollowerReplica follower(ReplicaContext context, PartitionView view) {
    return new FollowerReplica(context, view);
  }

  ReplicaLog log(ReplicaLog log) {
    return log;
  }

  long highWatermark(ReplicaLog log, long checkpointed) {
    return checkpointed;
  }

  /** A replica with this bug. */
  public final PartitionReplica make(int brokerId, ReplicaLog log, long highWatermark, ReplicationSettings settings,
      ReplicaAlarms alarms) {
    return new PartitionReplica(brokerId, log(log), highWatermark(log, highWatermark), settings, alarms,
        new PartitionReplica.Roles() {
          @Override
          public LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
            return ReplicaBug.this.leader(context, view, nowMs);
          }

          @Override
          public FollowerReplica follower(ReplicaContext context, PartitionView view) {
            return ReplicaBug.this.follower(context, view);
          }
        });
  }

  /** A log that is another one. */
  private static class DelegatingLog implements ReplicaLog, ReplicaLog.Appender {
    private final ReplicaLog log;

    DelegatingLog(ReplicaLog log) {
      this.log = log;
    }

    @Override
    public UUID incarnation() {
      return log.incarnation();
    }

    @Override
    public long logStartOffset() {
      return log.logStartOffset();
    }

    @Override
    public long logEndOffset() {
      return log.logEndOffset();
    }

    @Override
    public long durableOffset() {
      return log.durableOffset();
    }

    @Override
    public int lastEpoch() {
      return log.lastEpoch();
    }

    @Override
    public EpochEnd endOffsetForEpoch(int epoch) {
      return log.endOffsetForEpoch(epoch);
    }

    @Override
    public void startEpoch(int epoch) {
      log.startEpoch(epoch);
    }

    @Override
    public @Nullable ProducerBatch duplicateOf(ByteBuffer batch) {
      return log.appender().duplicateOf(batch);
    }

    @Override
    public AppendResult appendAsLeader(ByteBuffer batch, int leaderEpoch, long nowMs) {
      return log.appender().appendAsLeader(batch, leaderEpoch, nowMs);
    }

    @Override
    public AppendResult appendAsFollower(ByteBuffer batches, int leaderEpoch) {
      return log.appender().appendAsFollower(batches, leaderEpoch);
    }

    @Override
    public Appender appender() {
      return this;
    }

    @Override
    public Producers producers() {
      return log.producers();
    }

    @Override
    public Truncation truncation() {
      return log.truncation();
    }

    @Override
    public Deletion deletion() {
      return log.deletion();
    }
  }
}
