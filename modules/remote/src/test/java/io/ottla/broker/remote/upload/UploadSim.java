package io.ottla.broker.remote.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.RemoteCommits.Kind;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.broker.remote.upload.SimCluster.Broker;
import io.ottla.broker.remote.upload.SimCluster.State;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

/**
 * A random schedule of elections, restarts, quorum recoveries, lost and delayed commits, failed requests and late PUTs.
 * Other events also happen between the requests of one step.
 */
final class UploadSim {
  private static final int STEPS = 250;
  private static final int STEPS_AFTER_RECOVERY = 20;
  private static final int PRODUCERS = 2;
  private static final int LAST_APPENDING_EVENT = 6;
  private static final Outcome UNKNOWN = new Outcome(Kind.UNKNOWN, "");

  private final Random random;
  private final SimCluster cluster;
  private final long retentionBytes;
  private final List<Commit> delayed = new ArrayList<>();
  private final Set<Broker> running = new HashSet<>();
  private boolean faults = true;
  /** The highest start that a client has requested. */
  private long deletedEnd;
  /** The highest start that was ever committed, even if a quorum recovery has lost it. */
  private long highestStart;
  private List<Object> checked = List.of();

  UploadSim(long seed, SimCluster.Bug bug) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    cluster = new SimCluster(seed, bug);
    retentionBytes = random.nextBoolean() ? 1_000 + random.nextInt(3_000) : -1;
    cluster.retain(-1, retentionBytes);
    cluster.settings = new Tiering.Settings(false, random.nextBoolean() ? 0 : 3_600_000, SimCluster.SEGMENT_BYTES,
        SimCluster.DELAY_MS, random.nextBoolean());
  }

  /** Returns the number of metadata changes. */
  int run() {
    cluster.bucket.before(this::duringRequest);
    cluster.bucket.delayPuts(_ -> faults && random.nextInt(25) == 0);
    runAndConverge(STEPS);
    recoverQuorum(); // all records are uploaded now, which is rare during the random steps
    runAndConverge(STEPS_AFTER_RECOVERY);
    recoverWithUnreadableManifest();
    return cluster.history.size();
  }

  private void runAndConverge(int steps) {
    faults = true;
    for (int step = 0; step < steps; step++) {
      event();
      check();
    }
    converge();
  }

  private void duringRequest(MemoryBucket.Request request) {
    if (faults && random.nextInt(8) == 0) {
      event();
    }
    if (faults && random.nextInt(30) == 0) {
      throw new BucketException(BucketException.Reason.UNAVAILABLE, "Injected failure of " + request);
    }
  }

  private void event() {
    Broker broker = cluster.brokers.get(random.nextInt(2));
    int kind = random.nextInt(32);
    if (kind <= LAST_APPENDING_EVENT && !cluster.acceptsAppends()) {
      return;
    }
    switch (kind) {
      case 0, 1, 2, 3 -> cluster.produce(1 + random.nextInt(4));
      case 4 -> cluster.produceInTransaction(random.nextInt(PRODUCERS));
      case 5, 6 -> cluster.endTransaction(random.nextInt(PRODUCERS), random.nextBoolean());
      case 7 -> elect();
      case 8, 9, 10 -> broker.applyMetadata();
      case 11 -> broker.role = cluster.state();
      case 12, 13 -> broker.retainLocally();
      case 14 -> cluster.bucket.completeLatePuts();
      case 15 -> {
        if (!delayed.isEmpty()) {
          cluster.decide(delayed.remove(random.nextInt(delayed.size())));
        }
      }
      case 16, 17, 18 -> cluster.nowMs += random.nextInt(5) == 0 ? SimCluster.DAY_MS + 1 : SimCluster.DELAY_MS;
      case 19 -> rareEvent(broker);
      default -> step(broker);
    }
    highestStart = Math.max(highestStart, cluster.remote().startOffset());
  }

  private void elect() {
    cluster.elect(random.nextInt(2));
    if (random.nextBoolean()) {
      // The new leader runs before its broker has published the image.
      cluster.leader().role = cluster.state();
      cluster.leader().retainLocally();
      step(cluster.leader());
    }
  }

  private void rareEvent(Broker broker) {
    switch (random.nextInt(5)) {
      case 0 -> {
        if (!cluster.batches.containsKey(cluster.end())) { // the leader's log is not behind the bucket
          deletedEnd = Math.max(deletedEnd, Math.max(0, cluster.end() - random.nextInt(40)));
          cluster.setRemote(cluster.remote().startingAt(deletedEnd));
        }
      }
      case 1 -> {
        if (running.isEmpty()) {
          recoverQuorum();
        }
      }
      case 2 -> {
        if (running.isEmpty()) {
          cluster.elect(cluster.state().leader());
          broker.restart();
        }
      }
      default -> {
        if (broker.log.reader().activeSegmentOffset() < broker.log.logEndOffset()) {
          broker.log.appender().roll();
        }
      }
    }
  }

  private void recoverQuorum() {
    delayed.clear();
    State copy = cluster.history.get(Math.max(0, cluster.history.size() - 1 - random.nextInt(6)));
    RemoteLog remote = cluster.remote();
    // If the bucket has all records, the loss of the disks must lose none of them.
    if (!cluster.settings.lossAccepted() && !remote.isEmpty() && remote.endOffset() == cluster.end()
        && remote.generation() == cluster.state().generation()) {
      cluster.recoverWithEmptyDisks(copy);
    } else {
      cluster.recoverQuorum(copy);
    }
  }

  private void step(Broker broker) {
    if (!running.add(broker)) {
      return;
    }
    try {
      Commit commit = broker.uploader.prepare();
      if (commit != null) {
        broker.receive(send(commit));
      }
      broker.uploader.collectGarbage();
    } catch (BucketException | SliceGoneException | OttlaException | IllegalStateException e) {
      // The next step retries. An error that persists fails the convergence.
    } finally {
      running.remove(broker);
    }
  }

  private Outcome send(Commit commit) {
    int fate = random.nextInt(7);
    if (fate == 0) {
      delayed.add(commit);
    }
    if (fate <= 1) {
      return UNKNOWN;
    }
    Outcome outcome = cluster.decide(commit);
    return fate == 2 ? UNKNOWN : outcome;
  }

  private void check() {
    RemoteLog remote = cluster.remote();
    if (remote.startOffset() > deletedEnd) {
      assertThat(retentionBytes).as("the start has moved without retention").isPositive();
      assertThat(cluster.bytesFrom(remote.startOffset())).as("the retained bytes")
          .isGreaterThanOrEqualTo(retentionBytes);
    }
    if (remote.generation() != cluster.state().generation()) {
      return;
    }
    cluster.brokers.forEach(broker -> assertThat(broker.log.logStartOffset()).as("the local start")
        .isLessThanOrEqualTo(Math.max(highestStart, remote.endOffset())));
    List<Object> current = List.of(remote, cluster.bucket.keys(), cluster.aborted.size());
    if (remote.manifest() != null && !current.equals(checked)) {
      checked = current;
      Manifests manifests = cluster.inspector();
      Manifest manifest = manifests.load(remote.manifest());
      cluster.verify(manifests, manifest);
      assertThat(manifest.startOffset()).isLessThanOrEqualTo(remote.startOffset());
      if (!remote.isEmpty()) {
        assertThat(manifest.endOffset()).isEqualTo(remote.endOffset());
        Manifest restored = Objects.requireNonNull(manifests.findNewest(SimCluster.DIRECTORY, _ -> true)).manifest();
        assertThat(restored.endOffset()).as("the end after a restore").isGreaterThanOrEqualTo(remote.endOffset());
      }
    }
  }

  /** Without faults, all records are uploaded, and the bucket keeps only the committed objects. */
  private void converge() {
    faults = false;
    cluster.bucket.completeLatePuts();
    delayed.forEach(cluster::decide);
    cluster.settle();
    for (int producer = 0; producer < PRODUCERS; producer++) {
      cluster.endTransaction(producer, false);
    }
    cluster.sync();
    // The operator releases the objects whose deletion a quorum recovery has lost.
    cluster.detachedManifests().forEach(cluster.bucket::remove);
    for (int day = 0; day < 3; day++) {
      cluster.pass(SimCluster.DAY_MS);
      cluster.pass(SimCluster.DELAY_MS);
    }
    check();
    assertThat(cluster.remote().endOffset()).as("the remote end").isEqualTo(cluster.end());
    assertThat(cluster.bucket.keys()).containsExactlyElementsOf(cluster.committedKeys());
    cluster.brokers.forEach(broker -> assertThat(broker.capacity.availablePermits()).isEqualTo(1_000));
    assertThat(cluster.batches.tailMap(cluster.end())).as("the lost batches").isEmpty();
  }

  /** Even after the operator has accepted the loss, no object of a corrupt manifest or page is deleted. */
  private void recoverWithUnreadableManifest() {
    List<String> keys = cluster.bucket.keys();
    List<String> lists = keys.stream().filter(key -> key.endsWith(".json")).toList();
    if (lists.isEmpty()) {
      return;
    }
    cluster.retain(-1, -1);
    cluster.bucket.corrupt(lists.get(random.nextInt(lists.size())), 50);
    cluster.recoverQuorum(cluster.history.getFirst());
    cluster.acceptLoss();
    cluster.settle();
    cluster.passSweep();
    assertThat(cluster.bucket.keys()).containsAll(keys);
  }
}
