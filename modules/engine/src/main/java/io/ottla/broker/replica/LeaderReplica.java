package io.ottla.broker.replica;

import io.ottla.broker.log.AppendResult;
import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.replica.FetchDecision.Diverged;
import io.ottla.broker.replica.FetchDecision.Rejected;
import io.ottla.broker.replica.FetchDecision.Serve;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.broker.replica.port.ReplicaAlarms.Kind;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.Degradation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The leader role, which accepts the partition's writes in one leader epoch. It validates follower fetches, advances
 * the high watermark and proposes ISR changes. The committed ISR comes only from the metadata.
 *
 * <p>A leader on a restored disk can lack committed records. If a follower has them, and also all records that this
 * leader may have committed, the leader stops committing, makes that <i>successor</i> electable, and resigns.
 */
public non-sealed class LeaderReplica implements ReplicaRole {
  private final ReplicaContext context;
  private final long leaderEpochStart;
  private final long electedAtMs;
  private final Map<Integer, FollowerProgress> followers = new TreeMap<>();
  private final FollowerCopies copies = new FollowerCopies();
  private final TailLeases leases = new TailLeases();
  private long lastStallEndMs = Long.MIN_VALUE;
  private PartitionView view;
  private IsrState isr;
  /** The fetch with which the successor has reported its log, or null. */
  private @Nullable FollowerFetch successor;

  LeaderReplica(ReplicaContext context, PartitionView view, long nowMs) {
    this.context = context;
    this.view = view;
    this.isr = new IsrState.Committed(view.isr());
    this.electedAtMs = nowMs;
    this.leaderEpochStart = context.log().logEndOffset();
    context.highWatermark().limitTo(leaderEpochStart);
    advanceHighWatermark();
  }

  @Override
  public int leaderEpoch() {
    return view.leaderEpoch();
  }

  @Override
  public PartitionView view() {
    return view;
  }

  /** Returns the log end offset at the start of this leader epoch. */
  public long leaderEpochStart() {
    return leaderEpochStart;
  }

  /**
   * Returns the high watermark, or empty until it has reached the start of this leader epoch. Before that, the previous
   * leader may have exposed a higher value.
   */
  public OptionalLong latestOffset() {
    long value = context.highWatermark().value();
    return value >= leaderEpochStart ? OptionalLong.of(value) : OptionalLong.empty();
  }

  /**
   * Returns whether no replica that can be elected cleanly holds records that this leader lacks. A follower truncates
   * such records before the leader accepts its first fetch.
   */
  public boolean hasReconciledFollowers() {
    return !belowMinIsr()
        && isr.maximal().stream().allMatch(member -> member == context.brokerId() || followers.containsKey(member));
  }

  /**
   * Returns the lowest log start offset of the replicas that can be elected cleanly: the maximal ISR and the eligible
   * leader replicas. No such election brings back a record below it. A follower that has not fetched counts as 0.
   */
  public long lowWatermark() {
    long lowest = sharedStart();
    for (Collection<Integer> replicas : List.of(isr.maximal(), view.state().elr())) {
      for (int replica : replicas) {
        if (replica != context.brokerId()) {
          FollowerProgress progress = followers.get(replica);
          lowest = Math.min(lowest, progress == null ? 0 : progress.logStartOffset());
        }
      }
    }
    return lowest;
  }

  /** Returns the highest local start that a follower has reported in this leader epoch, or 0. */
  public long highestFollowerStart() {
    return followers.values().stream().mapToLong(FollowerProgress::logStartOffset).max().orElse(0);
  }

  /** Returns the log start offset that the followers must adopt. See {@link PartitionView#sharedStart}. */
  public long sharedStart() {
    return view.sharedStart(context.log().logStartOffset());
  }

  /** Returns the committed ISR plus any replicas that a pending proposal may have added. */
  public SortedSet<Integer> maximalIsr() {
    return isr.maximal();
  }

  /**
   * Applies newer metadata of the same leader epoch. A higher partition epoch replaces the committed ISR and ends any
   * pending proposal; nothing else changes the committed ISR.
   */
  void update(PartitionView newer) {
    boolean moved = newer.partitionEpoch() > view.partitionEpoch();
    view = newer;
    if (moved) {
      isr = new IsrState.Committed(newer.isr());
      copies.onMetadata(newer);
    }
    advanceHighWatermark();
  }

  /**
   * Appends a producer's batch, unless it is a duplicate of a batch in the log.
   *
   * @param acks 0, 1 or -1 (all)
   * @param nowMs the current time for record timestamps
   * @throws OttlaException if the batch is invalid
   */
  public AppendDecision append(ByteBuffer batch, int acks, long nowMs) {
    return append(batch, acks, epoch -> context.log().appender().appendAsLeader(batch, epoch, nowMs));
  }

  /** Like {@link #append(ByteBuffer, int, long)}, but {@code write} appends the batch in the given leader epoch. */
  public AppendDecision append(ByteBuffer batch, int acks, IntFunction<AppendResult> write) {
    ProducerBatch known = duplicateOf(batch);
    if (known != null) {
      return new AppendDecision.Duplicate(known.firstOffset(), known.lastOffset() + 1, leaderEpoch());
    }
    return switch (view.writer()) {
      case CLIENTS -> append(acks, write);
      case NONE -> new AppendDecision.Rejected(ErrorCode.TOPIC_READ_ONLY,
          "The topic has the setting read.only=true, so it accepts no records.");
      case MIRROR -> new AppendDecision.Rejected(ErrorCode.TOPIC_READ_ONLY,
          "The topic is a mirror topic, so it accepts no records until it is promoted.");
    };
  }

  /**
   * Runs an append that needs no check for duplicates, such as that of a transaction marker. If {@code write} appends
   * nothing, the result still ends at the log end offset.
   */
  public AppendDecision append(int acks, IntFunction<AppendResult> write) {
    if (acks == -1 && belowMinIsr()) {
      return new AppendDecision.Rejected(ErrorCode.NOT_ENOUGH_REPLICAS,
          "in-sync replicas " + isr.committed() + " are fewer than min.insync.replicas=" + view.minIsr());
    }
    AppendResult appended;
    try {
      appended = write.apply(leaderEpoch());
    } catch (OttlaException e) {
      // The log's message names the topic and the partition.
      throw e.code() != ErrorCode.STORAGE_FULL ? e
          : new OttlaException(e.code(), "broker " + context.brokerId() + " cannot write to " + e.getMessage());
    }
    advanceHighWatermark();
    return new AppendDecision.Appended(appended.baseOffset(), appended.nextOffset(), leaderEpoch());
  }

  /** Returns the log's earlier copy of a retried batch, or null. Tests override this method to inject a bug. */
  @Nullable
  ProducerBatch duplicateOf(ByteBuffer batch) {
    return context.log().appender().duplicateOf(batch);
  }

  /** Returns the acknowledgement state of an append, which the caller has checked belongs to this leader epoch. */
  AckState ackState(long endOffset, int acks) {
    if (acks == 0 || (acks == 1 ? ownOffset() : context.highWatermark().value()) >= endOffset) {
      return AckState.DONE;
    }
    return acks == -1 && belowMinIsr() ? AckState.BELOW_MIN_ISR : AckState.WAITING;
  }

  /** Advances the high watermark after a flush has moved the durable offset. */
  public void onFlushed() {
    advanceHighWatermark();
  }

  /** Validates a follower's fetch and records the follower's progress, which may advance the high watermark. */
  public FetchDecision onFetch(FollowerFetch fetch, BrokerStates brokers, long nowMs) {
    Rejected rejection = validateFetch(fetch, brokers);
    if (rejection != null) {
      return rejection;
    }
    EpochEnd end = context.log().endOffsetForEpoch(fetch.lastFetchedEpoch());
    if (diverges(fetch, end)) {
      return new Diverged(end);
    }
    if (fetch.fetchOffset() < context.log().logStartOffset()) {
      return new Rejected(ErrorCode.OFFSET_TRIMMED, "offset " + fetch.fetchOffset() + " is below log start "
          + context.log().logStartOffset());
    }
    if (successor != null && successor.brokerId() == fetch.brokerId()) {
      successor = null; // its log has been replaced
    }
    recordProgress(fetch, nowMs);
    leases.onFetch(fetch.brokerId(), fetch.fetchOffset(), context.log().logEndOffset() - fetch.fetchOffset(), nowMs);
    return new Serve(fetch.fetchOffset());
  }

  /**
   * Returns whether the records after an accepted fetch may be pushed. A follower outside the ISR also gets pushes once
   * it keeps up, because it could not reach the high watermark of a busy partition otherwise. A follower with unflushed
   * records gets none, which bounds those records.
   */
  public boolean mayPush(FollowerFetch fetch) {
    FollowerProgress progress = followers.get(fetch.brokerId());
    return progress != null && progress.isAtFetch(fetch.brokerEpoch(), fetch.requestSeq())
        && fetch.durableOffset() >= fetch.fetchOffset() && fetch.logStartOffset() >= sharedStart()
        && (progress.keepsUp() || isr.maximal().contains(fetch.brokerId()));
  }

  /**
   * Records a follower's progress in its pushes, which may advance the high watermark.
   *
   * @return false if the report was ignored, because it does not continue the follower's newest accepted fetch
   */
  public boolean onReport(FollowerReport report, BrokerStates brokers, long nowMs) {
    int follower = report.brokerId();
    FollowerProgress progress = followers.get(follower);
    long end = context.log().logEndOffset();
    if (progress == null || !continuesFetch(report, progress) || !view.isReplica(follower)
        || report.brokerEpoch() < brokers.brokerEpoch(follower) || report.durableOffset() > end) {
      return false;
    }
    progress.update(report, end, nowMs);
    leases.onFetch(follower, progress.fetchOffset(), end - progress.fetchOffset(), nowMs);
    copies.onReport(follower, progress.fetchOffset(), nowMs);
    advanceHighWatermark();
    return true;
  }

  /** Only that fetch has shown that the follower's log is a prefix of this one. Tests override this to inject a bug. */
  boolean continuesFetch(FollowerReport report, FollowerProgress progress) {
    return progress.isAtFetch(report.brokerEpoch(), report.fetchSeq());
  }

  /**
   * Handles the diverging fetch of a follower that has committed records which this log lacks. An earlier leader may
   * have committed any record before this leader epoch, whatever the high watermark is.
   *
   * @param matchingEnd see {@link FollowerReplica#matchingEnd}
   */
  public void onMissingRecords(FollowerFetch fetch, long matchingEnd, BrokerStates brokers) {
    if (matchingEnd < Math.max(context.highWatermark().value(), leaderEpochStart)) {
      return;
    }
    if (successor == null) {
      context.alarms().raise(Kind.LEADER_LOST_RECORDS, "broker " + fetch.brokerId() + " has committed records from "
          + "offset " + matchingEnd + " on that this leader lacks, so the leader resigns in epoch " + leaderEpoch());
    }
    if (successor == null || !isElectable(successor, brokers) || fetch.fetchOffset() > successor.fetchOffset()) {
      successor = fetch;
    }
  }

  /** Returns the broker that has the committed records which this leader lacks, or null if there is none. */
  public @Nullable Integer successor() {
    return successor == null ? null : successor.brokerId();
  }

  /** Returns whether this leader lacks committed records, and the controller can elect a better replica. */
  public boolean mustResign(BrokerStates brokers) {
    return successor != null && isr instanceof IsrState.Committed && (electsFromElr(brokers)
        || (isr.committed().size() == 2 && isr.committed().contains(successor.brokerId())));
  }

  /** The controller would prefer another ISR member, which has only copied this leader's log. */
  private boolean electsFromElr(BrokerStates brokers) {
    return isr.committed().size() == 1 && view.state().elr().stream().anyMatch(brokers::active);
  }

  private static boolean isElectable(FollowerFetch fetch, BrokerStates brokers) {
    return brokers.active(fetch.brokerId()) && brokers.brokerEpoch(fetch.brokerId()) == fetch.brokerEpoch();
  }

  /** Records that a follower copies the producer state in order to reset its log to the offset. */
  public void onProducerFetch(int follower, long startOffset, long nowMs) {
    leases.onReset(follower, startOffset, nowMs);
  }

  /** See {@link TailLeases#lowestOffset}. */
  long leasedOffset(long nowMs) {
    return leases.lowestOffset(nowMs);
  }

  /**
   * Returns whether the follower's log diverges from the leader's. A follower without an epoch has no records, so it
   * does not diverge unless its offset is beyond the leader's log end. Retention may have emptied its log at an offset
   * above the leader's log start, and moving it back would restore deleted records.
   */
  boolean diverges(FollowerFetch fetch, EpochEnd end) {
    boolean hasNothing = fetch.lastFetchedEpoch() < 0 && fetch.fetchOffset() <= context.log().logEndOffset();
    return !hasNothing && (end.epoch() < fetch.lastFetchedEpoch() || end.endOffset() < fetch.fetchOffset()
        || isForgotten(fetch.lastFetchedEpoch(), end));
  }

  /**
   * Returns whether retention has deleted all of the leader's information about an epoch. A follower's log that ends in
   * such an epoch cannot be compared with the leader's.
   */
  private boolean isForgotten(int epoch, EpochEnd end) {
    ReplicaLog log = context.log();
    long start = log.logStartOffset();
    return start > 0 && end.endOffset() <= start && (log.logEndOffset() > start || log.lastEpoch() > epoch);
  }

  /** Returns why a fetch must be rejected regardless of its offsets, or null. */
  public @Nullable Rejected validateFetch(FollowerFetch fetch, BrokerStates brokers) {
    if (!view.isReplica(fetch.brokerId())) {
      return new Rejected(ErrorCode.INELIGIBLE_REPLICA, "broker " + fetch.brokerId() + " is not a replica");
    }
    if (fetch.leaderEpoch() < leaderEpoch()) {
      return new Rejected(ErrorCode.FENCED_LEADER_EPOCH,
          "leader epoch " + fetch.leaderEpoch() + " is older than the current epoch " + leaderEpoch());
    }
    if (fetch.leaderEpoch() > leaderEpoch()) {
      return new Rejected(ErrorCode.UNKNOWN_LEADER_EPOCH,
          "leader epoch " + fetch.leaderEpoch() + " is newer than this broker's epoch " + leaderEpoch());
    }
    if (fetch.brokerEpoch() < brokers.brokerEpoch(fetch.brokerId())) {
      return new Rejected(ErrorCode.STALE_BROKER_EPOCH,
          "broker " + fetch.brokerId() + " has registered again with epoch "
              + brokers.brokerEpoch(fetch.brokerId()) + ", but the fetch has epoch " + fetch.brokerEpoch());
    }
    return null;
  }

  final void recordProgress(FollowerFetch fetch, long nowMs) {
    FollowerProgress progress = followers.get(fetch.brokerId());
    if (progress != null && progress.isNewerThan(fetch)) {
      return;
    }
    if (progress == null || !progress.isOf(fetch)) {
      // A re-created log counts as lagging from its first fetch. For a follower's first fetch in this epoch, the lag
      // time is measured from the election.
      progress = new FollowerProgress(fetch,
          progress == null ? electedAtMs : nowMs - context.settings().lagMaxMs() - 1);
      progress.markCaughtUpAt(lastStallEndMs);
      followers.put(fetch.brokerId(), progress);
    }
    boolean mayHaveReset = progress.fetchOffset() < context.log().deletion().removalHorizon();
    if (!progress.update(fetch, context.log().logEndOffset(), nowMs) && !mayHaveReset) {
      context.alarms().raise(Kind.FOLLOWER_WENT_BACK, "follower " + fetch.brokerId() + " now at " + fetch);
    }
    advanceHighWatermark();
  }

  /**
   * Records that a follower's fetch was still waiting at {@code atMs}. If the follower has the whole log, it counts as
   * caught up at that time, regardless of when it last reported its offset.
   */
  public void onFetchWaited(int follower, long atMs) {
    FollowerProgress progress = followers.get(follower);
    if (progress != null && progress.durableOffset() >= context.log().logEndOffset()) {
      progress.markCaughtUpAt(atMs);
    }
  }

  public FollowerCopies copies() {
    return copies;
  }

  /**
   * Returns the end offset for a copy that a follower starts with this fetch. An added replica that restarts does not
   * know that it has been in the ISR. Unless its log is empty, it has nothing left to copy and only catches up.
   */
  public long newCopyEnd(FollowerFetch fetch) {
    boolean complete = context.copy().hasJoined(fetch.brokerId()) && fetch.fetchOffset() > fetch.logStartOffset();
    return complete ? fetch.fetchOffset() : context.log().logEndOffset();
  }

  /**
   * Returns whether the replication throttle applies to a follower's fetch from this offset. A follower below the high
   * watermark cannot be proposed for the ISR, so producers never wait for a fetch that the throttle delays.
   */
  public boolean isThrottled(int follower, long offset) {
    return copies.includes(follower, offset) && offset < context.highWatermark().value() && !belowMinIsr()
        && !isr.maximal().contains(follower);
  }

  /** Returns how a follower outside the ISR is catching up. */
  public FollowerCopies.Progress copyProgress(int follower, long nowMs) {
    return copies.progress(follower, this, nowMs);
  }

  /** Returns whether all replicas are in the ISR and have the whole log, so that time alone cannot change the ISR. */
  public boolean isIdle() {
    List<Integer> replicas = view.state().replicas();
    return isr instanceof IsrState.Committed && !view.recovering() && successor == null
        && isr.committed().size() == replicas.size()
        && replicas.stream().allMatch(replica -> replica == context.brokerId() || followers.containsKey(replica))
        && followerLag() == 0;
  }

  /** Resets the followers' lag timers after this broker was paused, because they could not fetch meanwhile. */
  public void onOwnStall(long nowMs) {
    lastStallEndMs = nowMs;
    followers.values().forEach(progress -> progress.markCaughtUpAt(nowMs));
  }

  /** Returns the ISR change to propose, if any. The caller must send it and then call {@link #onProposalResult}. */
  public Optional<IsrProposal> propose(BrokerStates brokers, long nowMs) {
    return switch (isr) {
      case IsrState.Committed committed -> successor == null
          ? proposeNew(committed, brokers, nowMs)
          : proposeSuccessor(committed, successor, brokers);
      case IsrState.Pending pending -> pending.sending() || pending.accepted()
          ? Optional.empty()
          : resend(pending, pending.proposal());
    };
  }

  private Optional<IsrProposal> proposeNew(IsrState.Committed now, BrokerStates brokers, long nowMs) {
    List<Integer> next = new ArrayList<>(now.committed());
    next.removeIf(member -> member != context.brokerId() && lags(member, nowMs));
    if (next.size() == now.committed().size() && !view.recovering()) {
      for (int replica : view.state().replicas()) {
        if (!next.contains(replica) && !staysOut(replica, next, brokers, nowMs) && mayJoin(replica, brokers)) {
          next.add(replica);
        }
      }
    }
    if (next.equals(now.committed()) && !view.recovering()) {
      return Optional.empty();
    }
    return send(now, next, brokers);
  }

  /**
   * Makes the successor the only other ISR member. An election from the ELR takes precedence, because the successor may
   * have left the ISR before the last commit.
   */
  private Optional<IsrProposal> proposeSuccessor(IsrState.Committed now, FollowerFetch next, BrokerStates brokers) {
    return mustResign(brokers) || !isElectable(next, brokers)
        ? Optional.empty()
        : send(now, List.of(context.brokerId(), next.brokerId()), brokers);
  }

  private Optional<IsrProposal> send(IsrState.Committed now, List<Integer> next, BrokerStates brokers) {
    IsrProposal proposal = proposal(next, brokers);
    isr = new IsrState.Pending(now.committed(), next, proposal, true, false, false);
    return Optional.of(proposal);
  }

  /**
   * Returns whether a follower may join only as a last resort, and the ISR does not need it. A full follower that lags
   * has reached the high watermark only because nothing is committed, and would leave the ISR again immediately.
   */
  private boolean staysOut(int replica, List<Integer> members, BrokerStates brokers, long nowMs) {
    if (brokers.isFull(replica, view.state())) {
      return members.size() >= view.minIsr() || lags(replica, nowMs);
    }
    return brokers.isAvoided(replica) && Degradation.isDispensable(replica,
        members.stream().filter(member -> !brokers.isFull(member, view.state())).toList(), view.state(), view.minIsr());
  }

  private Optional<IsrProposal> resend(IsrState.Pending pending, IsrProposal proposal) {
    isr = pending.sent(proposal);
    return Optional.of(proposal);
  }

  private IsrProposal proposal(List<Integer> members, BrokerStates brokers) {
    List<IsrProposal.Member> newIsr = new ArrayList<>();
    for (int member : members) {
      FollowerProgress progress = followers.get(member);
      newIsr.add(new IsrProposal.Member(member, memberEpoch(member, progress, brokers)));
    }
    return new IsrProposal(leaderEpoch(), view.partitionEpoch(), List.copyOf(newIsr), true);
  }

  /**
   * Returns the broker epoch to propose for an ISR member: the epoch in its fetches, if it has fetched. A broker that
   * has re-registered since its last fetch must therefore catch up again under its new epoch.
   */
  long memberEpoch(int member, @Nullable FollowerProgress progress, BrokerStates brokers) {
    return progress == null ? brokers.brokerEpoch(member) : progress.brokerEpoch();
  }

  /** Tests override this method to check it, and to inject a bug. */
  boolean lags(int member, long nowMs) {
    FollowerProgress progress = followers.get(member);
    if (progress == null) {
      return nowMs - Math.max(electedAtMs, lastStallEndMs) > context.settings().lagMaxMs();
    }
    return !progress.isCaughtUp(context.log().logEndOffset(), nowMs, context.settings().lagMaxMs());
  }

  /**
   * Returns whether a follower may join the ISR. It must have reached both the high watermark and the start of this
   * leader epoch. The second condition replaces waiting for the high watermark to reach the epoch's start, which would
   * never happen while the ISR is below its minimum size. It must also have adopted the log start offset, or it could
   * become the leader and bring deleted records back.
   */
  boolean mayJoin(int replica, BrokerStates brokers) {
    FollowerProgress progress = followers.get(replica);
    return progress != null && replicationOffset(progress) >= context.highWatermark().value()
        && replicationOffset(progress) >= leaderEpochStart
        && progress.logStartOffset() >= sharedStart() && brokers.active(replica)
        && brokers.brokerEpoch(replica) == progress.brokerEpoch();
  }

  /** Returns whether a follower is in sync and holds the offset, so that a consumer may be sent to it (KIP-392). */
  public boolean canServeReads(int follower, long offset, BrokerStates brokers, long nowMs) {
    FollowerProgress progress = followers.get(follower);
    return progress != null && view.isr().contains(follower) && !lags(follower, nowMs) && brokers.isFetching(follower)
        && brokers.brokerEpoch(follower) == progress.brokerEpoch() && progress.logStartOffset() <= offset
        && offset <= progress.fetchOffset();
  }

  /**
   * Returns the lag of the slowest follower in records. A follower that has not fetched yet is assumed to be at the
   * start of this leader epoch.
   */
  public long followerLag() {
    long end = context.log().logEndOffset();
    long slowest = end;
    for (int replica : view.state().replicas()) {
      if (replica != context.brokerId()) {
        FollowerProgress progress = followers.get(replica);
        slowest = Math.min(slowest, progress == null ? leaderEpochStart : progress.durableOffset());
      }
    }
    return end - slowest;
  }

  /**
   * Advances the log's removal horizon towards the offset that all assigned replicas have reached, and returns whether
   * it has advanced.
   *
   * @param absenceMs how long to wait for a replica outside the ISR that does not fetch; such a replica resets its log
   *     when it returns
   */
  public boolean advanceRemovalHorizon(long nowMs, long absenceMs) {
    long reached = context.highWatermark().value();
    for (int replica : view.state().replicas()) {
      FollowerProgress progress = followers.get(replica);
      boolean absent = !isr.maximal().contains(replica)
          && nowMs - (progress == null ? electedAtMs : progress.fetchedAtMs()) > absenceMs;
      if (replica != context.brokerId() && !absent) {
        reached = Math.min(reached, progress == null ? 0 : progress.durableOffset());
      }
    }
    return context.log().deletion().advanceRemovalHorizon(reached);
  }

  /** Applies the result of a proposal. Ignores the result unless it belongs to the in-flight proposal. */
  public void onProposalResult(IsrProposal proposal, IsrProposalResult result) {
    if (!(isr instanceof IsrState.Pending pending) || !isAwaited(pending, proposal)) {
      return;
    }
    isr = switch (result) {
      case IsrProposalResult.Accepted(int epoch) -> epoch > proposal.partitionEpoch()
          ? afterAcceptance(pending)
          : afterNoChange(pending);
      case IsrProposalResult.Refused(ErrorCode code) -> afterRejection(pending, code);
      case IsrProposalResult.Unknown() -> pending.wentUnknown();
    };
    advanceHighWatermark();
  }

  /** Returns whether this proposal is in flight. A late response to any other refers to an outdated partition state. */
  boolean isAwaited(IsrState.Pending pending, IsrProposal proposal) {
    return pending.sending() && pending.proposal().equals(proposal);
  }

  /**
   * Returns the state after the controller has accepted the proposal. The proposal stays pending: the leader adopts the
   * new ISR only from the metadata, together with the rest of the partition's state.
   */
  IsrState afterAcceptance(IsrState.Pending pending) {
    return pending.wasAccepted();
  }

  /** Returns the state after the controller found that the proposal changes nothing, so no metadata will follow. */
  private static IsrState afterNoChange(IsrState.Pending pending) {
    return pending.uncertain() ? pending.wentUnknown() : new IsrState.Committed(pending.committed());
  }

  private IsrState afterRejection(IsrState.Pending pending, ErrorCode code) {
    if (code == ErrorCode.INELIGIBLE_REPLICA) {
      return confirming(pending);
    }
    return !provesNotApplied(code) || pending.uncertain()
        ? pending.wentUnknown()
        : new IsrState.Committed(pending.committed());
  }

  /**
   * Replaces a rejected proposal with one that contains only committed ISR members. Another attempt or a duplicate of
   * the rejected request may still be in flight, and its new member may be eligible when it arrives. Confirming the
   * committed ISR increments the partition epoch, which invalidates any such request.
   */
  private static IsrState confirming(IsrState.Pending pending) {
    IsrProposal rejected = pending.proposal();
    List<IsrProposal.Member> members = rejected.newIsr().stream()
        .filter(member -> pending.committed().contains(member.brokerId())).toList();
    return new IsrState.Pending(pending.committed(), pending.counted(),
        new IsrProposal(rejected.leaderEpoch(), rejected.partitionEpoch(), members, rejected.recovered()), false, false,
        true);
  }

  /**
   * Returns whether the error proves that no controller has applied the proposal or ever will. A controller that is
   * inactive, is busy or rejects the request proves this only for the copy that it received. If the network duplicated
   * the request, the other copy may have been accepted, or may be accepted later.
   */
  boolean provesNotApplied(ErrorCode code) {
    return code == ErrorCode.CONTROLLER_NOT_AVAILABLE;
  }

  private boolean belowMinIsr() {
    return isr.committed().size() < view.minIsr();
  }

  private void advanceHighWatermark() {
    if (successor != null || (belowMinIsr() && !ignoresMinIsr())) {
      return;
    }
    long candidate = ownOffset();
    for (int member : countedForHighWatermark()) {
      if (member != context.brokerId()) {
        FollowerProgress progress = followers.get(member);
        if (progress == null) {
          return;
        }
        candidate = Math.min(candidate, replicationOffset(progress));
      }
    }
    context.highWatermark().advanceTo(candidate);
    context.log().onCommitted(context.highWatermark().value());
    if (context.highWatermark().value() > context.log().logEndOffset()) {
      throw new ReplicaInvariantException("high watermark " + context.highWatermark().value() + " beyond log end "
          + context.log().logEndOffset());
    }
  }

  /** Returns the replicas that must have a record before it is committed. */
  Collection<Integer> countedForHighWatermark() {
    return isr.maximal();
  }

  /** Always false: the high watermark must not advance below min ISR. Tests override this method to inject a bug. */
  boolean ignoresMinIsr() {
    return false;
  }

  /** Returns the offset up to which a follower's log counts as replicated. */
  long replicationOffset(FollowerProgress progress) {
    return context.settings().flushBeforeAck() ? progress.durableOffset() : progress.fetchOffset();
  }

  final IsrState isrState() {
    return isr;
  }

  final @Nullable FollowerProgress progressOf(int follower) {
    return followers.get(follower);
  }

  /** Returns the offset up to which the leader's own log counts towards the high watermark. */
  long ownOffset() {
    return context.settings().flushBeforeAck() ? context.log().durableOffset() : context.log().logEndOffset();
  }
}
