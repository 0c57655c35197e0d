package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.controller.control.AlterPartitionCommand.Member;
import io.ottla.controller.control.AlterPartitionCommand.Proposal;
import io.ottla.controller.control.AlterPartitionCommand.ProposalResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One controller with its log as a list: every decision is appended and committed at once, unless a test holds commits
 * back. Replays every entry, through its stored bytes, into a second image, which must stay equal.
 */
final class TestCluster {
  static final String CLUSTER = "test-cluster";
  static final long SESSION_MS = 3_000;

  final ControlSettings settings;
  final List<List<MetadataRecord>> log = new ArrayList<>();
  /** The cause of each entry of {@link #log}. */
  final List<Cause> causes = new ArrayList<>();
  ClusterControl control;
  long nowMs = 100_000;
  boolean holdCommits;
  /** Whether all brokers respond to the queries of automatic unclean elections, with equal logs. */
  boolean respondsToSurveys = true;
  private MetadataImage replayed = MetadataImage.EMPTY;
  private int incarnations;
  private int committedEntries;
  /** The index before the first entry of {@link #log}. */
  private long baseIndex;
  private long term = 1;

  TestCluster() {
    this(Map.of(ClusterConfigs.MIN_INSYNC_REPLICAS, "2", ClusterConfigs.DURABILITY, "sync"));
  }

  TestCluster(Map<String, String> configs) {
    this(configs, BoundedEntry.MAX_RECORDS);
  }

  TestCluster(Map<String, String> configs, int maxEntryRecords) {
    this.settings = ControlSettings.of(CLUSTER, new TreeMap<>(configs), SESSION_MS);
    this.control = new ClusterControl(settings, new SeededSource(1), maxEntryRecords);
    control.activate(nowMs);
    periodicTasks();
  }

  /** A cluster with unfenced brokers 1 to n. */
  static TestCluster withBrokers(int count) {
    TestCluster cluster = new TestCluster();
    for (int id = 1; id <= count; id++) {
      cluster.join(id);
    }
    return cluster;
  }

  /** Changes of settings by name; an empty value takes one back to its default. */
  static AlterTopicConfigsRequest alteration(String topic, Map<String, Optional<String>> changes,
      boolean validateOnly) {
    return new AlterTopicConfigsRequest(topic, changes.entrySet().stream()
        .map(change -> new AlterTopicConfigsRequest.Change(change.getKey(), change.getValue().orElse(null))).toList(),
        validateOnly);
  }

  /** Unclean elections in the log. */
  long uncleanElections() {
    return log.stream().flatMap(List::stream).filter(ClusterControl::isUncleanElection).count();
  }

  MetadataImage image() {
    return control.speculative();
  }

  <R> Decision<R> run(Decision<R> decision) {
    if (decision.hasRecords()) {
      append(decision.records(), decision.cause());
    }
    return decision;
  }

  void append(List<MetadataRecord> records) {
    append(records, Cause.of(Cause.Kind.ADMIN_REQUEST));
  }

  private void append(List<MetadataRecord> records, Cause cause) {
    causes.add(cause);
    log.add(records);
    control.appended(baseIndex + log.size(), term, records, nowMs);
    if (!holdCommits) {
      commitAll();
    }
  }

  void commitAll() {
    while (committedEntries < log.size()) {
      List<MetadataRecord> records = log.get(committedEntries);
      committedEntries++;
      control.applyCommitted(baseIndex + committedEntries, term, records);
      replayed = MetadataDelta.apply(replayed, baseIndex + committedEntries, term,
          MetadataJson.decode(MetadataJson.encode(records)));
    }
  }

  /** Replaces the controller by one that starts from a snapshot of this image. */
  void startFrom(MetadataImage image) {
    log.clear();
    committedEntries = 0;
    baseIndex = image.index();
    term = image.term();
    replayed = image;
    control = new ClusterControl(settings, new SeededSource(image.index()));
    control.load(image);
    control.activate(nowMs);
    periodicTasks();
  }

  /** What a standby that replayed the stored log has. */
  MetadataImage replayed() {
    return replayed;
  }

  /** Runs all due duties; returns how many there were. */
  int periodicTasks() {
    int count = 0;
    Optional<PeriodicChange> duty = control.nextPeriodicTask(nowMs).or(this::surveyedElections);
    while (duty.isPresent()) {
      append(duty.get().records(), duty.get().cause());
      count++;
      assertThat(count).as("duties must come to an end").isLessThan(1_000);
      duty = control.nextPeriodicTask(nowMs).or(this::surveyedElections);
    }
    return count;
  }

  private Optional<PeriodicChange> surveyedElections() {
    if (!respondsToSurveys || !control.active()) {
      return Optional.empty();
    }
    Decision<Integer> decision = control.electAutomatically(equalLogs(), nowMs);
    return PeriodicChange.unlessEmpty(decision.records(), decision.cause());
  }

  /** Handles an operator's request, for which all brokers report equal logs. */
  Decision<ElectLeadersResponse> elect(ElectLeadersRequest request) {
    return run(control.elect(request, equalLogs()));
  }

  private LogSurvey equalLogs() {
    return new LogSurvey(image(), image().brokers().values().stream()
        .map(one -> new ReportLogsRequest(CLUSTER, one.brokerId(), one.brokerEpoch(), List.of(), List.of())).toList());
  }

  /** Lets time pass in ticks, as the event loop does, while some brokers go on with their heartbeats. */
  void pass(long ms, int... alive) {
    long until = nowMs + ms;
    while (nowMs < until) {
      nowMs = Math.min(until, nowMs + 100);
      for (int id : alive) {
        control.contact(id, broker(id).brokerEpoch(), nowMs);
      }
      periodicTasks();
    }
  }

  static UUID directory(int brokerId) {
    return new UUID(77, brokerId);
  }

  RegisterBrokerCommand registration(int brokerId) {
    long previous = image().broker(brokerId).map(BrokerRegistration::brokerEpoch).orElse(-1L);
    return registration(brokerId, previous, RestartClass.CRASH_DURABLE, directory(brokerId));
  }

  RegisterBrokerCommand registration(int brokerId, long previousEpoch, RestartClass restartClass, UUID directory) {
    return registration(brokerId, previousEpoch, restartClass, directory, null);
  }

  RegisterBrokerCommand registration(int brokerId, long previousEpoch, RestartClass restartClass, UUID directory,
      @Nullable String rack) {
    incarnations++;
    return new RegisterBrokerCommand(CLUSTER, brokerId, new UUID(55, incarnations), List.of(directory),
        List.of(new Endpoint(Endpoint.INTERNAL, "h" + brokerId, 9_000 + brokerId)), rack, MetadataLevel.FEATURES,
        previousEpoch, restartClass, image().durability());
  }

  long register(RegisterBrokerCommand command) {
    Decision<RegisterBrokerCommand.Registered> decision = run(control.register(command, nowMs));
    return decision.value().orElseThrow(() -> new AssertionError(decision.result())).brokerEpoch();
  }

  /** Registers and unfences a broker; its old session, if any, must be over. */
  void join(int brokerId) {
    register(registration(brokerId));
    beat(brokerId);
    periodicTasks();
  }

  Decision<HeartbeatCommand.Acknowledged> beat(int brokerId) {
    return run(control.heartbeat(heartbeat(brokerId), nowMs));
  }

  HeartbeatCommand heartbeat(int brokerId) {
    return new HeartbeatCommand(brokerId, broker(brokerId).brokerEpoch(), control.committed().index(), false, false,
        List.of(), List.of(), List.of(), null);
  }

  /** Sends a heartbeat that reports a log directory as full. */
  void report(int brokerId, UUID fullDirectory) {
    run(control.heartbeat(new HeartbeatCommand(brokerId, broker(brokerId).brokerEpoch(), control.committed().index(),
        false, false, List.of(), List.of(), List.of(), null, null, true, Map.of(fullDirectory, "/data")), nowMs));
  }

  /** Reports the broker's only log directory as full, and runs the resulting tasks. */
  void fill(int brokerId) {
    report(brokerId, directory(brokerId));
    periodicTasks();
  }

  HeartbeatCommand shutdownWish(int brokerId) {
    return new HeartbeatCommand(brokerId, broker(brokerId).brokerEpoch(), control.committed().index(), false, true,
        List.of(), List.of(), List.of(), null);
  }

  BrokerRegistration broker(int brokerId) {
    return image().broker(brokerId).orElseThrow();
  }

  /** Fences a broker by silence, all others staying alive. */
  void kill(int brokerId) {
    int[] others = image().brokers().values().stream()
        .filter(broker -> !broker.fenced() && broker.brokerId() != brokerId).mapToInt(BrokerRegistration::brokerId)
        .toArray();
    pass(SESSION_MS + 200, others);
  }

  UUID topic(String name, List<List<Integer>> assignments) {
    TreeMap<Integer, List<Integer>> byNumber = new TreeMap<>();
    assignments.forEach(replicas -> byNumber.put(byNumber.size(), replicas));
    Decision<CreateTopicResponse> decision = run(
        control.administer(new CreateTopicRequest(name, null, null, byNumber, new TreeMap<>(), false)));
    UUID id = decision.value().orElseThrow(() -> new AssertionError(decision.result())).topicId();
    return id == null ? new UUID(0, 0) : id;
  }

  PartitionState partition(UUID topicId, int number) {
    return image().partition(topicId, number).orElseThrow();
  }

  /** The leader proposes an ISR under everybody's current epochs. */
  ProposalResult alter(UUID topicId, int number, Integer... isr) {
    PartitionState state = partition(topicId, number);
    List<Member> members = List.of(isr).stream().map(id -> new Member(id, broker(id).brokerEpoch())).toList();
    return alter(state.leader(), new Proposal(new TopicIdPartition(topicId, number), state.leaderEpoch(),
        state.partitionEpoch(), members, LeaderRecoveryState.RECOVERED));
  }

  ProposalResult alter(int sender, Proposal proposal) {
    Decision<List<ProposalResult>> decision = run(
        control.alterPartitions(new AlterPartitionCommand(sender, broker(sender).brokerEpoch(), List.of(proposal))));
    return decision.value().orElseThrow(() -> new AssertionError(decision.result())).getFirst();
  }
}
