package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.RegisterBroker;
import io.ottla.common.metadata.MetadataRecord.RemoveTopic;
import io.ottla.common.metadata.MetadataRecord.UnregisterBroker;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.random.RandomSource;
import io.ottla.common.time.TimeInterval;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.UnregisterBrokerRequest;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import io.ottla.controller.control.AlterPartitionCommand.Answer;
import io.ottla.controller.control.HeartbeatCommand.Acknowledged;
import io.ottla.controller.control.RegisterBrokerCommand.Registered;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The metadata side of a controller. On every controller it applies committed entries; on the active one it also
 * decides: each command is judged against the <em>speculative</em> image, that is the committed one plus all entries
 * appended and not yet committed, and yields a {@link Decision}. The caller appends its records as one entry, reports
 * that with {@link #appended} before asking for the next decision, and replies once the entry, and whatever the
 * decision rests on, is committed. Others only ever see {@link #committed}.
 *
 * <p> Nothing here is durable: resigning drops the speculative image and the sessions, and a successor derives
 * everything that is due from the image. All methods belong to one thread.
 */
public class ClusterControl {
  private final ControlSettings settings;
  private final BrokerControl brokers;
  private final TopicControl topics;
  private final PartitionControl partitions;
  private final int maxEntryRecords;
  private MetadataImage committed = MetadataImage.EMPTY;
  private @Nullable Activity activity;
  private long lastRemovalIndex;
  private long lookedThroughIndex;

  /** What only the active controller has. */
  private static final class Activity {
    private final BrokerSessions sessions;
    private final PeriodicTasks periodicTasks;
    private final Deque<MetadataDelta> uncommitted = new ArrayDeque<>();
    private MetadataImage speculative;
    private long lastRemovalIndex;

    private Activity(BrokerSessions sessions, PeriodicTasks periodicTasks, MetadataImage image, long lastRemovalIndex) {
      this.sessions = sessions;
      this.periodicTasks = periodicTasks;
      this.speculative = image;
      this.lastRemovalIndex = lastRemovalIndex;
    }
  }

  /** A controller that has applied nothing yet and is not active. */
  public ClusterControl(ControlSettings settings, RandomSource random) {
    this(settings, random, BoundedEntry.MAX_RECORDS);
  }

  /** With another limit of records for one entry, which tests make small. */
  ClusterControl(ControlSettings settings, RandomSource random, int maxEntryRecords) {
    this.settings = settings;
    this.brokers = new BrokerControl(settings, maxEntryRecords);
    this.topics = new TopicControl(random);
    this.partitions = new PartitionControl(maxEntryRecords);
    this.maxEntryRecords = maxEntryRecords;
  }

  /** The image of all committed entries applied so far; the only one to be shown to others. */
  public MetadataImage committed() {
    return committed;
  }

  /** The image decisions are made from: the committed one when this controller is not active. */
  public MetadataImage speculative() {
    Activity active = activity;
    return active == null ? committed : active.speculative;
  }

  /**
   * Takes the state of a snapshot over, which is ahead of all entries applied. Not while active: a leader has every
   * committed entry.
   */
  public void load(MetadataImage image) {
    if (activity != null || image.index() <= committed.index()) {
      throw new IllegalStateException(image + " cannot replace " + committed + ", active=" + active());
    }
    committed = image;
  }

  /** Whether this controller decides. */
  public boolean active() {
    return activity != null;
  }

  /**
   * Starts deciding. To be called once this controller's first entry of the term is committed and applied.
   *
   * @param nowMs monotonic time
   */
  public void activate(long nowMs) {
    BrokerSessions sessions = BrokerSessions.takeOver(settings, committed, nowMs);
    activity = new Activity(sessions, new PeriodicTasks(settings, sessions, brokers, maxEntryRecords, nowMs), committed,
        lastRemovalIndex());
  }

  /**
   * The newest committed entry that deleted a topic, as far as entries were looked at: what a snapshot stands for may
   * hide some.
   */
  private long lastRemovalIndex() {
    return lookedThroughIndex == committed.index() ? lastRemovalIndex : committed.index();
  }

  /** Stops deciding and drops all that is not committed. Harmless when not active. */
  public void resign() {
    activity = null;
  }

  /** A broker asks to be registered. */
  public Decision<Registered> register(RegisterBrokerCommand command, long nowMs) {
    Activity active = requireActive();
    return brokers.register(active.speculative, active.sessions, command, nowMs);
  }

  /**
   * Notes that something was heard of a broker, before its request waits for other work.
   *
   * @param arrivedMs monotonic time when the request arrived
   */
  public void contact(int brokerId, long brokerEpoch, long arrivedMs) {
    Activity active = activity;
    if (active != null) {
      active.sessions.contact(brokerId, brokerEpoch, arrivedMs);
    }
  }

  /**
   * A heartbeat.
   *
   * @param arrivedMs monotonic time when the request arrived
   */
  public Decision<Acknowledged> heartbeat(HeartbeatCommand command, long arrivedMs) {
    Activity active = requireActive();
    boolean saidGoodbye = command.wantShutdown()
        && active.speculative.broker(command.brokerId()).map(BrokerRegistration::fenced).orElse(true);
    if (!saidGoodbye) {
      active.sessions.contact(command.brokerId(), command.brokerEpoch(), arrivedMs);
    }
    active.sessions.applied(command.brokerId(), command.brokerEpoch(), command.appliedMetadataIndex());
    if (command.clockMs() != null) {
      active.sessions.clock(command.brokerId(), command.brokerEpoch(), command.clockMs() - arrivedMs);
    }
    TimeInterval clocks = active.sessions.clocks(arrivedMs);
    return brokers.heartbeat(active.speculative, committed, active.sessions, command, arrivedMs)
        .map(beat -> beat.with(clocks));
  }

  /**
   * A hint that a broker's process has ended: its address refused connections. Ends its session, so that it is fenced
   * as after a timeout and a new process may register. The hint is ignored when it is about another registration, when
   * the broker was heard of since the observation, or when its address has refused before while heartbeats went on,
   * unless two of them are missing. A live broker comes back with its next heartbeat. Harmless when not active.
   *
   * @param observedMs monotonic time at which the address was first seen to refuse
   * @return whether the session has ended by this
   */
  public boolean brokerGone(int brokerId, long brokerEpoch, long observedMs) {
    Activity active = activity;
    return active != null && active.speculative.broker(brokerId).map(broker -> !broker.fenced()).orElse(false)
        && active.sessions.processGone(brokerId, brokerEpoch, observedMs);
  }

  /** Leaders propose ISR changes. */
  public Decision<List<Answer>> alterPartitions(AlterPartitionCommand command) {
    return partitions.alter(requireActive().speculative, command);
  }

  /** A broker asks for producer ids. */
  public Decision<AllocateProducerIdsResponse> allocateProducerIds(AllocateProducerIdsRequest request) {
    return ProducerIdControl.allocate(requireActive().speculative, request);
  }

  /** Decides an administrator's request from the metadata alone. */
  @SuppressWarnings("unchecked") // each case answers with the type that its request declares
  public <R extends AdminResponse> Decision<R> administer(AdminRequest<R> request) {
    Activity active = requireActive();
    MetadataImage image = active.speculative;
    try {
      return (Decision<R>) switch (request) {
        case CreateTopicRequest create -> topics.create(image, active.lastRemovalIndex, create);
        case CreateOffsetsTopicRequest _ -> topics.createOffsetsTopic(image);
        case DeleteTopicRequest delete -> topics.delete(image, delete);
        case CreatePartitionsRequest create -> topics.createPartitions(image, create);
        case AlterTopicConfigsRequest alter -> TopicConfigControl.alter(image, alter);
        case AlterClusterConfigsRequest alter -> ClusterConfigControl.alter(image, alter);
        case ElectLeadersRequest elect -> new ElectLeaders(image, new BoundedEntry(maxEntryRecords), elect).decide();
        case ReassignPartitionsRequest reassign ->
            ReassignPartitions.decide(image, new BoundedEntry(maxEntryRecords), reassign);
        case DecommissionBrokerRequest decommission -> Decommissioning.decide(image, decommission);
        case UnregisterBrokerRequest unregister -> Decommissioning.decide(image, unregister);
        case AlterSecurityRequest alter -> SecurityControl.alter(image, alter);
        case UpdateFeaturesRequest update -> FeatureControl.update(image, update);
      };
    } catch (OttlaException refusal) {
      return Decision.reject(refusal.code(), refusal.getMessage(), image.index());
    }
  }

  /**
   * What the active controller does by itself: write missing cluster settings, fence a broker not heard of, elect where
   * it is due, complete reassignments, decommission brokers, move leaderships back. To be called at every tick until it
   * returns nothing; each call sees the effect of the one before. After a large entry it returns nothing for some
   * milliseconds, so that the thread gets to heartbeats.
   *
   * @param nowMs monotonic time
   * @return records to append as one entry, or empty when nothing is due; what is not appended is due again
   */
  public Optional<List<MetadataRecord>> nextPeriodicTask(long nowMs) {
    Activity active = activity;
    return active == null ? Optional.empty() : active.periodicTasks.next(active.speculative, nowMs);
  }

  /**
   * An entry was appended to the log, be it of a command, of a periodic task, or of the quorum itself (then without
   * records).
   *
   * @param index the entry's index: the next one, since only this controller appends
   * @param term the entry's term
   * @param nowMs monotonic time
   */
  public void appended(long index, long term, List<MetadataRecord> records, long nowMs) {
    Activity active = requireActive();
    if (index != active.speculative.index() + 1) {
      throw new IllegalStateException("entry " + index + " was appended after " + active.speculative);
    }
    MetadataDelta delta = MetadataDelta.of(active.speculative, index, term, records);
    active.uncommitted.addLast(delta);
    active.speculative = delta.image();
    records.forEach(change -> follow(active, change, index, nowMs));
    followShutdowns(active, delta);
    active.periodicTasks.appended(delta, records, nowMs);
  }

  /**
   * A committed entry, in index order without gaps, each once.
   *
   * @return what it changed
   */
  public MetadataDelta applyCommitted(long index, long term, List<MetadataRecord> records) {
    if (index != committed.index() + 1) {
      throw new IllegalStateException("entry " + index + " cannot follow " + committed);
    }
    Activity active = activity;
    MetadataDelta delta = active == null || active.uncommitted.isEmpty()
        ? MetadataDelta.of(committed, index, term, records)
        : ownEntry(active.uncommitted.removeFirst(), index, term);
    lastRemovalIndex = records.stream().anyMatch(RemoveTopic.class::isInstance) ? index : lastRemovalIndex();
    lookedThroughIndex = index;
    committed = delta.image();
    if (active != null && active.uncommitted.isEmpty()) {
      active.speculative = committed;
    }
    return delta;
  }

  private static MetadataDelta ownEntry(MetadataDelta delta, long index, long term) {
    if (delta.image().index() != index || delta.image().term() != term) {
      throw new IllegalStateException(
          "entry " + index + " of term " + term + " was committed where " + delta.image() + " was appended");
    }
    return delta;
  }

  /** Whether a record is the result of an unclean election. */
  public static boolean isUncleanElection(MetadataRecord change) {
    return change instanceof PartitionChange partition
        && partition.leaderRecoveryState() == LeaderRecoveryState.RECOVERING;
  }

  /** Soft state follows what is appended, so that an append that failed leaves no trace in it. */
  private static void follow(Activity active, MetadataRecord change, long index, long nowMs) {
    if (change instanceof RegisterBroker register) {
      active.sessions.start(register.brokerId(), index, nowMs);
    } else if (change instanceof UnregisterBroker unregister) {
      active.sessions.forget(unregister.brokerId());
    } else if (change instanceof RemoveTopic) {
      active.lastRemovalIndex = index;
    } else if (change instanceof ConfigRecord) {
      active.periodicTasks.electionsMayBeDue(); // an unclean election may be allowed from now on
    } else if (change instanceof BrokerChange broker && broker.fenced() != null) {
      followFencing(active, broker, broker.fenced(), nowMs);
    }
  }

  private static void followFencing(Activity active, BrokerChange change, boolean fenced, long nowMs) {
    if (!fenced) {
      active.sessions.unfenced(change.brokerId(), nowMs);
      active.periodicTasks.electionsMayBeDue();
    } else if (active.speculative.broker(change.brokerId()).map(BrokerRegistration::inControlledShutdown)
        .orElse(false)) {
      active.sessions.endSession(change.brokerId());
    }
  }

  /**
   * Remembers the last entry that moved something away from a broker that is shutting down, and whether it may have
   * more to give.
   */
  private static void followShutdowns(Activity active, MetadataDelta delta) {
    for (BrokerRegistration broker : delta.image().brokers().values()) {
      if (broker.inControlledShutdown() && !broker.fenced()) {
        followShutdown(active.sessions, delta, broker.brokerId());
      }
    }
  }

  private static void followShutdown(BrokerSessions sessions, MetadataDelta delta, int brokerId) {
    boolean mustBeSeen = delta.changedBrokers().contains(brokerId);
    boolean mayHandOver = !delta.changedBrokers().isEmpty();
    for (Map.Entry<TopicIdPartition, PartitionState> changed : delta.changedPartitions().entrySet()) {
      boolean member = changed.getValue().isr().contains(brokerId);
      mayHandOver |= member;
      mustBeSeen = mustBeSeen || (!member && wasMember(delta.before(), changed.getKey(), brokerId));
    }
    if (mustBeSeen) {
      sessions.shutdownMustBeSeen(brokerId, delta.image().index());
    }
    if (mayHandOver) {
      sessions.handOverMayBeDue(brokerId);
    }
  }

  private static boolean wasMember(MetadataImage before, TopicIdPartition id, int brokerId) {
    return before.partition(id.topicId(), id.partition()).map(state -> state.isr().contains(brokerId)).orElse(false);
  }

  private Activity requireActive() {
    Activity active = activity;
    if (active == null) {
      throw new OttlaException(ErrorCode.NOT_CONTROLLER, "This controller is not the active one.");
    }
    return active;
  }
}
