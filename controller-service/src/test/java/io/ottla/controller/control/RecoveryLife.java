package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionRecord;
import io.ottla.common.metadata.MetadataRecord.ProducerIds;
import io.ottla.common.metadata.MetadataRecord.RegisterBroker;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.ReportLogsRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One seeded simulation of a quorum recovery: the production controller with a model of the brokers' logs. The cluster
 * runs on after a copy of its metadata was taken, loses its controllers, and is recovered from that copy.
 */
final class RecoveryLife {
  private static final List<Integer> BROKERS = List.of(1, 2, 3, 4, 5);
  private static final int MIN_ISR = 2;
  private static final String RETENTION = "retention.ms";
  private static final String UNLIMITED = "-1";
  private static final long NOW_SECONDS = 1_800_000_000;

  /** An injected bug, and the start of the violation that must detect it. */
  enum Bug {
    INDEX_NOT_RAISED("reused broker epoch"),
    TERM_NOT_RAISED("reused term"),
    ISRS_KEPT("lost record"),
    ELECTION_BEFORE_ALL_REPORTS("lost record"),
    LONGEST_LOG_WINS("lost record"),
    LEADER_EPOCH_NOT_RAISED("reused leader epoch"),
    UNASSIGNED_LOGS_IGNORED("lost record"),
    UNKNOWN_LOGS_NOT_REPORTED("unreported log"),
    PRODUCER_IDS_NOT_SKIPPED("reused producer id"),
    SCHEMA_VERSIONS_NOT_SKIPPED("reused schema version"),
    REPLICA_REMOVAL_NOT_PAUSED("deleted log"),
    RETENTION_NOT_PAUSED("deleted record");

    final String violation;

    Bug(String violation) {
      this.violation = violation;
    }
  }

  private record Entry(int id, int leaderEpoch) {}

  private static final class Log {
    final String topic;
    List<Entry> entries = new ArrayList<>();
    int latestEpoch = -1;
    boolean stray;

    Log(String topic) {
      this.topic = topic;
    }
  }

  final TestCluster cluster = new TestCluster();
  /** The partitions that had acknowledged records and got a leader without an operator. */
  int elected;
  int adopted;
  int keptTopics;

  private final Random random;
  private final @Nullable Bug bug;
  private final Map<Integer, Map<TopicIdPartition, Log>> disks = new TreeMap<>();
  private final Set<Integer> running = new TreeSet<>();
  private final Map<TopicIdPartition, List<Entry>> acknowledged = new TreeMap<>();
  private final Map<Integer, List<Integer>> knownBrokers = new TreeMap<>();
  private int records;

  RecoveryLife(long seed, @Nullable Bug bug) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.bug = bug;
    BROKERS.forEach(id -> disks.put(id, new TreeMap<>()));
  }

  void live() {
    BROKERS.subList(0, 4).forEach(this::start);
    createTopic("a");
    createTopic("b");
    run(random.nextInt(30));
    MetadataImage copy = cluster.image();
    start(5); // the copy does not know this broker
    run(10 + random.nextInt(120));
    extendRetention();
    cluster.image().topics().forEach(topic -> setSchema(topic, "true"));
    MetadataImage lost = cluster.image();
    running.clear();
    cluster.startFrom(recovered(copy));
    require(cluster.image().term() > lost.term(), "reused term " + cluster.image().term());
    cluster.pass(TestCluster.SESSION_MS + 200);
    List<Integer> order = new ArrayList<>(BROKERS);
    Collections.shuffle(order, random);
    for (int broker : order) {
      rejoin(broker, lost);
    }
    checkOutcome(copy, lost);
  }

  // ---- before the loss

  private void run(int steps) {
    for (int step = 0; step < steps; step++) {
      List<TopicIdPartition> ids = new ArrayList<>();
      cluster.image().forEachPartition((topic, number, _) -> ids.add(new TopicIdPartition(topic.id(), number)));
      if (ids.isEmpty()) {
        createTopic("a");
        continue;
      }
      TopicIdPartition id = pick(ids);
      TopicImage topic = cluster.image().topic(id.topicId()).orElseThrow();
      int choice = random.nextInt(100);
      if (choice < 45) {
        produce(id);
      } else if (choice < 70) {
        catchUp(id);
      } else if (choice < 86) {
        toggle(pick(List.copyOf(cluster.image().brokers().keySet())));
      } else if (choice < 93) {
        cluster.run(cluster.control.administer(new ReassignPartitionsRequest(
            List.of(new ReassignPartitionsRequest.Target(topic.name(), id.partition(), threeBrokers())))));
      } else if (choice < 95) {
        cluster.run(cluster.control.administer(
            new CreatePartitionsRequest(topic.name(), topic.partitions().size() + 1, false, List.of(threeBrokers()))));
      } else if (choice < 97) {
        allocateProducerIds();
      } else if (choice < 99) {
        createTopic("t" + step);
      } else {
        cluster.run(cluster.control.administer(new DeleteTopicRequest(topic.name())));
        createTopic(topic.name());
      }
      settle();
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private List<Integer> threeBrokers() {
    List<Integer> brokers = new ArrayList<>(cluster.image().brokers().keySet());
    Collections.shuffle(brokers, random);
    return List.copyOf(brokers.subList(0, 3));
  }

  private void createTopic(String name) {
    cluster.run(cluster.control
        .administer(new CreateTopicRequest(name, null, null, Map.of(0, threeBrokers()), Map.of(), false)));
    settle();
  }

  private long allocateProducerIds() {
    return cluster.run(cluster.control.allocateProducerIds(
        new AllocateProducerIdsRequest(TestCluster.CLUSTER, 1, cluster.broker(1).brokerEpoch()))).value().orElseThrow()
        .firstProducerId();
  }

  private int setSchema(TopicImage topic, String document) {
    return cluster.run(cluster.control.administer(new AlterTopicSchemaRequest(topic.name(), document))).value()
        .orElseThrow().version();
  }

  private void extendRetention() {
    cluster.image().topics().forEach(topic -> cluster.run(cluster.control
        .administer(TestCluster.alteration(topic.name(), Map.of(RETENTION, Optional.of(UNLIMITED)), false))));
  }

  private void start(int broker) {
    cluster.join(broker);
    running.add(broker);
    settle();
  }

  private void toggle(int broker) {
    if (!running.contains(broker)) {
      start(broker);
    } else if (running.size() > 2) {
      running.remove(broker);
      cluster.kill(broker);
    }
  }

  /** Appends records, which stay unacknowledged if a follower in the ISR does not fetch them. */
  private void produce(TopicIdPartition id) {
    PartitionState state = cluster.partition(id.topicId(), id.partition());
    if (!state.hasLeader()) {
      return;
    }
    Log leader = log(state.leader(), id);
    for (int count = 1 + random.nextInt(4); count > 0; count--) {
      leader.entries.add(new Entry(++records, state.leaderEpoch()));
    }
    boolean replicated = true;
    for (int follower : state.isr()) {
      if (follower != state.leader() && random.nextInt(5) == 0) {
        replicated = false;
      } else if (follower != state.leader()) {
        fetch(leader, log(follower, id));
      }
    }
    if (replicated && state.isr().size() >= MIN_ISR) {
      acknowledged.put(id, List.copyOf(leader.entries));
    }
  }

  private void catchUp(TopicIdPartition id) {
    PartitionState state = cluster.partition(id.topicId(), id.partition());
    if (state.hasLeader()) {
      List<Integer> isr = state.replicas().stream().filter(running::contains).toList();
      isr.stream().filter(broker -> broker != state.leader())
          .forEach(follower -> fetch(log(state.leader(), id), log(follower, id)));
      cluster.alter(id.topicId(), id.partition(), isr.toArray(Integer[]::new));
      if (isr.size() >= MIN_ISR) {
        acknowledged.put(id, List.copyOf(log(state.leader(), id).entries));
      }
    }
  }

  private static void fetch(Log leader, Log follower) {
    follower.entries = new ArrayList<>(leader.entries);
    follower.latestEpoch = leader.entries.isEmpty() ? -1 : leader.entries.getLast().leaderEpoch();
  }

  private Log log(int broker, TopicIdPartition id) {
    Log log = disk(broker).get(id);
    if (log == null) {
      throw new AssertionError("lost record: broker " + broker + " has no log of " + id);
    }
    return log;
  }

  private Map<TopicIdPartition, Log> disk(int broker) {
    return disks.computeIfAbsent(broker, _ -> new TreeMap<>());
  }

  /** Runs the controller's tasks, and lets the running brokers create, lead and delete logs. */
  private void settle() {
    cluster.periodicTasks();
    MetadataImage image = cluster.image();
    for (int broker : running) {
      if (!QuorumRecovery.inProgress(image)) {
        knownBrokers.put(broker, List.copyOf(image.brokers().keySet()));
      }
      for (var entry : List.copyOf(disk(broker).entrySet())) {
        if (!entry.getValue().stray && !isAssigned(image, broker, entry.getKey())) {
          require(!QuorumRecovery.inProgress(image), "deleted log: " + entry.getKey() + " on broker " + broker);
          disk(broker).remove(entry.getKey());
        }
      }
      image.forEachPartition((topic, number, state) -> {
        if (state.isReplica(broker) && !state.awaitsReports()) {
          Log log = disk(broker).compute(new TopicIdPartition(topic.id(), number),
              (_, old) -> old == null || old.stray ? new Log(topic.name()) : old);
          log.latestEpoch = state.leader() == broker ? state.leaderEpoch() : log.latestEpoch;
        }
      });
    }
  }

  private static boolean isAssigned(MetadataImage image, int broker, TopicIdPartition id) {
    return image.partition(id.topicId(), id.partition()).filter(state -> state.isReplica(broker)).isPresent();
  }

  // ---- the recovery

  private MetadataImage recovered(MetadataImage copy) {
    if (bug == null) {
      return RecoveredImage.of(copy, NOW_SECONDS);
    }
    MetadataImage correct = RecoveredImage.of(copy, NOW_SECONDS);
    long index = bug == Bug.INDEX_NOT_RAISED ? copy.index() + 1 : correct.index();
    List<MetadataRecord> changes = new ArrayList<>(RecoveredImage.records(copy, NOW_SECONDS, index));
    if (bug == Bug.ISRS_KEPT) {
      changes.removeIf(one -> one instanceof PartitionRecord || one instanceof RegisterBroker);
      changes.replaceAll(one -> one instanceof ProducerIds ids
          ? new ProducerIds(1, copy.broker(1).orElseThrow().brokerEpoch(), ids.nextProducerId())
          : one);
    } else if (bug == Bug.LEADER_EPOCH_NOT_RAISED) {
      changes.replaceAll(one -> one instanceof PartitionRecord(UUID topicId, int number, PartitionState state)
          ? new PartitionRecord(topicId, number,
              RecoveredImage.awaitingReports(state, state.leaderEpoch() + 1 - 2 * RecoveredImage.EPOCH_MARGIN))
          : one);
    }
    changes.removeIf(one -> (bug == Bug.PRODUCER_IDS_NOT_SKIPPED && one instanceof ProducerIds)
        || (bug == Bug.SCHEMA_VERSIONS_NOT_SKIPPED && one instanceof SchemaRecord));
    return MetadataDelta.apply(copy, index, bug == Bug.TERM_NOT_RAISED ? copy.term() : correct.term(), changes);
  }

  /** Starts a broker: it registers, reports, moves unassigned logs aside, and is unfenced. */
  private void rejoin(int broker, MetadataImage lost) {
    long epoch = cluster.register(cluster.registration(broker));
    require(epoch > lost.index(), "reused broker epoch " + epoch);
    report(broker);
    disk(broker).forEach((id, log) -> log.stray = !isAssigned(cluster.image(), broker, id));
    running.add(broker);
    cluster.beat(broker);
    if (random.nextInt(3) == 0) {
      cluster.startFrom(cluster.image());
      for (int other : running) {
        require(cluster.beat(other).value().orElseThrow().reportLogs(), "a new controller requests no report");
        report(other);
      }
    }
    if (bug == Bug.ELECTION_BEFORE_ALL_REPORTS) {
      electUncleanly();
    }
    cluster.periodicTasks();
    checkLeaders(lost);
    settle();
  }

  private void report(int broker) {
    MetadataImage image = cluster.image();
    List<ReportLogsRequest.Log> logs = new ArrayList<>();
    disk(broker).forEach((id, log) -> {
      if (bug != Bug.UNKNOWN_LOGS_NOT_REPORTED || image.topic(id.topicId()).isPresent()) {
        logs.add(new ReportLogsRequest.Log(id.topicId(), log.topic, id.partition(),
            bug == Bug.LONGEST_LOG_WINS ? 0 : log.latestEpoch, log.entries.size(),
            log.stray || (bug == Bug.UNASSIGNED_LOGS_IGNORED && !isAssigned(image, broker, id))));
      }
    });
    var request = new ReportLogsRequest(TestCluster.CLUSTER, broker, cluster.broker(broker).brokerEpoch(), logs,
        knownBrokers.getOrDefault(broker, List.of()));
    for (int attempt = 0; cluster.run(cluster.control.reportLogs(request)).error()
        .filter(ErrorCode.BUSY::equals).isPresent(); attempt++) {
      require(attempt < 4, "the report of broker " + broker + " is never accepted");
      adopted++;
    }
  }

  private void electUncleanly() {
    for (TopicImage topic : cluster.image().topics()) {
      cluster.elect(new ElectLeadersRequest(ElectLeadersRequest.Type.UNCLEAN, topic.name(), null));
    }
  }

  /** Checks every leader against the acknowledged records of the partitions that still existed at the loss. */
  private void checkLeaders(MetadataImage lost) {
    cluster.image().forEachPartition((topic, number, state) -> lost.partition(topic.id(), number)
        .filter(_ -> state.hasLeader()).ifPresent(before -> {
          TopicIdPartition id = new TopicIdPartition(topic.id(), number);
          Log log = disk(state.leader()).get(id);
          List<Entry> expected = acknowledged.getOrDefault(id, List.of());
          List<Entry> present = log == null || log.stray ? List.of() : log.entries;
          require(Collections.indexOfSubList(present, expected) == 0,
              "lost record: leader " + state.leader() + " of " + id + " has " + present + ", not " + expected);
          require(bug == Bug.ISRS_KEPT || state.leaderEpoch() > before.leaderEpoch(), "reused leader epoch in " + id);
        }));
  }

  private void checkOutcome(MetadataImage copy, MetadataImage lost) {
    for (TopicIdPartition id : acknowledged.keySet()) {
      if (lost.topic(id.topicId()).isPresent() && copy.topic(id.topicId()).isPresent()) {
        require(cluster.image().partition(id.topicId(), id.partition()).isPresent(), "lost record: no " + id);
        elected += cluster.partition(id.topicId(), id.partition()).hasLeader() ? 1 : 0;
      }
    }
    var kept = cluster.control.recoveryStatus().value().orElseThrow().keptLogs();
    disks.forEach((broker, logs) -> logs.forEach((id, log) -> {
      if (copy.topic(id.topicId()).isEmpty()) {
        require(kept.stream().anyMatch(one -> one.brokerId() == broker && one.topic().equals(log.topic)
            && one.partitions().contains(id.partition())), "unreported log: " + id + " on broker " + broker);
        keptTopics++;
      }
    }));
    // All brokers have reported, so even the operator's election finds every acknowledged record.
    electUncleanly();
    checkLeaders(lost);
    settle();
    cluster.image().forEachPartition((topic, number, _) -> catchUp(new TopicIdPartition(topic.id(), number)));
    if (bug == Bug.REPLICA_REMOVAL_NOT_PAUSED) {
      cluster.append(new ReassignmentTasks(BoundedEntry.MAX_RECORDS).completions(cluster.image()));
    }
    settle();
    require(allocateProducerIds() >= lost.nextProducerId(), "reused producer id");
    for (TopicImage topic : cluster.image().topics()) {
      int version = setSchema(topic, "false");
      lost.topic(topic.id()).ifPresent(before -> require(version > before.schema().version(),
          "reused schema version " + version + " of " + topic.name()));
    }
    if (bug == Bug.RETENTION_NOT_PAUSED) {
      cluster.append(List.of(QuorumRecovery.recordOfFinish())); // as if the last election ended the recovery
    }
    checkRetention(lost);
    extendRetention(); // the operator repeats the lost change
    require(cluster.run(cluster.control.finishRecovery()).error().isEmpty(), "the recovery cannot finish");
    checkRetention(lost);
    settle();
    checkLeaders(lost);
    cluster.image().forEachPartition((topic, number, state) -> require(state.isr().size() == 3
        && state.replicas().size() == 3, "no return to three replicas in " + topic.name() + ": " + state));
    require(cluster.replayed().digest().equals(cluster.image().digest()), "a standby has other metadata");
  }

  /** Models the brokers' retention, for which every record is older than the limit from before the lost change. */
  private void checkRetention(MetadataImage lost) {
    MetadataImage image = cluster.image();
    for (TopicIdPartition id : acknowledged.keySet()) {
      image.topic(id.topicId()).filter(topic -> lost.topic(topic.id()).isPresent())
          .ifPresent(topic -> require(QuorumRecovery.inProgress(image)
              || UNLIMITED.equals(image.configs(ConfigResource.topic(topic.name())).get(RETENTION)),
              "deleted record: the outdated retention applies to " + id));
    }
  }

  private static void require(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
