package io.ottla.broker.transaction.sim;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.common.record.TransactionMarker;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of the transaction simulator: faults under load, then a quiet phase, and then the final checks. */
final class TransactionSim {
  private static final int FAULTS_MS = 800;
  /** Long enough for every paused client, delayed request, retry and transaction timeout. */
  private static final int QUIET_MS = 2_000;
  /** Retention keeps a record for longer than a client retries a batch and the network delays it. */
  private static final int RETENTION_MS = 450;

  private final World world;
  private final Cluster cluster;
  private final Consumers consumers;
  private final SimHangingResolver resolver;
  private final SimBackup backup;
  private final List<KafkaClient.Settings> kafkaClients =
      List.of(new KafkaClient.Settings("old", false, KafkaClient.NO_INPUT),
          new KafkaClient.Settings("new", true, KafkaClient.NO_INPUT),
          new KafkaClient.Settings("old-processor", false, 0), new KafkaClient.Settings("new-processor", true, 1));

  /** @param trace receives every step, if it is set */
  TransactionSim(long seed, Bug bug, @Nullable Consumer<String> trace) {
    world = new World(seed, bug, trace);
    cluster = new Cluster(world);
    consumers = new Consumers(cluster);
    resolver = new SimHangingResolver(cluster);
    backup = new SimBackup(cluster);
  }

  /** Runs the simulation, and returns the first anomaly of each kind. */
  Map<Anomaly, String> run() {
    try (var _ = new LoggedFailures(world)) {
      start();
      world.run(FAULTS_MS);
      world.endFaults();
      world.run(QUIET_MS);
      checkEnded();
      checkProgress();
      checkReplicas();
      checkEnded();
    } catch (RuntimeException e) {
      StringWriter stack = new StringWriter();
      e.printStackTrace(new PrintWriter(stack));
      world.report(Anomaly.FAILURE, stack.toString());
    }
    return world.anomalies();
  }

  long acknowledged() {
    return cluster.history.acknowledged();
  }

  long backupPoints() {
    return backup.points;
  }

  /** Returns how often the coordinators have confirmed that a transaction that a leader had seen open has ended. */
  long suspected() {
    return resolver.suspected;
  }

  /** Returns how many markers compaction has removed from the leader of the partition without deletions. */
  long removedMarkers() {
    PartitionLog log = cluster.leaders.partitions().get(2).leader().log;
    return cluster.history.log(2).entries().stream().filter(entry -> entry.status == ReferenceLog.Status.MARKER)
        .filter(entry -> TransactionMarker
            .read(log.reader().verified(log.reader().read(entry.offset, 1, Long.MAX_VALUE)), 0) == null)
        .count();
  }

  private void start() {
    kafkaClients.stream().filter(_ -> world.chance(20))
        .forEach(settings -> cluster.transactions.storeOldProducer(settings.id()));
    kafkaClients.forEach(settings -> new KafkaClient(cluster, settings).init());
    new AtomicWriter(cluster, "first", 2).begin();
    new AtomicWriter(cluster, "second", 2).begin();
    new PlainProducer(cluster).send();
    duringFaults(4, consumers::readAnywhere);
    duringFaults(world.plan.faultMs(), this::injectFault);
    duringFaults(25, this::maintain);
    duringFaults(world.plan.faultMs(), this::dropProducers);
    if (world.has(Bug.NONE) && world.chance(50)) { // it would end the hanging transactions that reveal some bugs
      duringFaults(10, this::resolveHanging);
    }
    if (world.chance(30)) { // in these runs, one partition forgets most markers before the producer's next batch
      duringFaults(3, () -> cluster.leaders.partitions().get(1).replicas().forEach(SimReplica::expireProducers));
    }
    if (world.has(Bug.BACKUP_TRUSTS_ITS_PAUSE) || world.has(Bug.BACKUP_ENDS_AT_STABLE_OFFSETS)
        || (world.has(Bug.NONE) && world.chance(70))) {
      duringFaults(25, backup::attempt);
    }
  }

  private void duringFaults(int meanMs, Runnable action) {
    world.after(world.about(meanMs), () -> {
      if (world.isFaulty()) {
        action.run();
        duringFaults(meanMs, action);
      }
    });
  }

  private void resolveHanging() {
    if (!resolver.resolve().equals(SimHangingResolver.NOTHING)) {
      world.report(Anomaly.ENDED_WITHOUT_COORDINATOR, "a leader has ended a transaction that was not hanging");
    }
  }

  private void injectFault() {
    SimPartition partition = world.anyOf(cluster.partitions());
    world.<Runnable>anyOf(List.of(partition::failOver, partition::failOver, partition::stall, partition::stall,
        partition::restart, partition::restart, partition::restart, partition::isolateLeader, partition::replaceDisk,
        cluster.transactions::replaceServer, this::abortAsOperator, this::loseMarkers, this::loseMarkers,
        this::repeatMarkers, partition::replaceLeader, cluster.transactions.partition::replaceLeader)).run();
  }

  private void abortAsOperator() {
    String id = world.anyOf(kafkaClients).id();
    cluster.network.call(() -> "an operator aborts " + id, 1,
        cluster.transactions.endpoint(new TransactionCall.Abort(id)), _ -> {});
  }

  private void maintain() {
    SimReplica replica = world.anyOf(world.anyOf(cluster.partitions()).replicas());
    if (world.chance(60)) {
      replica.compact();
    } else {
      replica.checkpoint();
    }
    if (world.chance(15)) {
      cluster.leaders.partitions().get(0).deleteBefore(cluster.history.log(0).endAt(world.nowMs() - RETENTION_MS));
    } else if (world.chance(8)) {
      cluster.leaders.partitions().get(1).purge();
    }
  }

  /** Producers never expire in the first partition, so that it must recognize every retry. */
  private void dropProducers() {
    int number = world.random.nextInt(DataLeaders.PARTITIONS);
    boolean expire = number > 0 && world.chance(50);
    for (SimReplica replica : cluster.leaders.partitions().get(number).replicas()) {
      if (world.chance(70)) {
        if (expire) {
          replica.expireProducers();
        } else {
          replica.evictProducers();
        }
      }
    }
  }

  /** Confronts a new leader, which has not opened the partition's transactions itself, with old markers. */
  private void repeatMarkers() {
    int number = world.random.nextInt(DataLeaders.PARTITIONS);
    cluster.leaders.partitions().get(number).failOver();
    cluster.leaders.repeatMarkers(number);
  }

  /** Makes a replica copy a log whose markers have just been deleted or compacted, and lets it lead soon. */
  private void loseMarkers() {
    boolean purge = world.chance(50);
    SimPartition partition = cluster.leaders.partitions().get(purge ? 1 : 2);
    if (purge) {
      partition.purge();
    } else {
      for (int pass = 0; pass < 3; pass++) { // the passes remove the records, stamp the marker, and remove it
        partition.replicas().forEach(SimReplica::compact);
      }
    }
    partition.replaceDisk();
    world.after(world.about(20), partition::failOver);
  }

  private void checkEnded() {
    int open = cluster.transactions.open();
    if (open > 0) {
      world.report(Anomaly.HANGING_TRANSACTION, "the coordinator has " + open + " open transactions");
    }
    cluster.history.check(cluster.groups.finalOffsets());
  }

  /** Checks that each transactional id and each input can be used again. */
  private void checkProgress() {
    List<KafkaClient> clients = kafkaClients.stream().map(settings -> new KafkaClient(cluster, settings)).toList();
    AtomicWriter http = new AtomicWriter(cluster, "last", 2);
    clients.forEach(KafkaClient::init);
    http.begin();
    world.run(500);
    if (!http.hasCommitted() || !clients.stream().allMatch(KafkaClient::hasCommitted)) {
      world.report(Anomaly.NO_PROGRESS, "a client cannot commit after the faults");
    }
  }

  /** Elects each replica in turn, and checks that it serves the same records. */
  private void checkReplicas() {
    for (int broker = 1; broker <= 3; broker++) {
      for (SimPartition partition : cluster.partitions()) {
        partition.elect(broker);
      }
      world.run(50);
      for (int number = 0; number < DataLeaders.PARTITIONS; number++) {
        SimPartition partition = cluster.leaders.partitions().get(number);
        if (!partition.isSettled()) {
          world.report(Anomaly.NO_PROGRESS, "the replicas of " + partition.name + " do not agree");
        }
        consumers.readToEnd(number, partition.leader());
        if (number == broker - 1) {
          consumers.readFromEveryOffset(number, partition.leader());
        }
      }
    }
  }
}
