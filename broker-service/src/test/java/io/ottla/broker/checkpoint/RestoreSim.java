package io.ottla.broker.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.checkpoint.Pipeline.Log;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Restores at random moments of a two-stage consume-transform-produce workload and of a queue with dead letters. Two
 * brokers write checkpoints, with late metadata, restarts, unavailable nodes, failed requests, late PUTs and lost
 * checkpoints. Other events, including the other broker's writes, also happen between the requests of one write.
 */
final class RestoreSim {
  private static final int STEPS = 400;
  private static final List<String> FAILING =
      List.of(Pipeline.COORDINATORS, Pipeline.CONTROLLERS, "fees", "totals", "dead");

  enum Bug {
    NONE,
    GROUPS_GET_THE_NEWEST_OFFSETS,
    QUEUES_GET_THE_NEWEST_POSITIONS,
    CUTS_END_AT_THE_LAST_STABLE_OFFSET,
    CUTS_USE_OUTDATED_METADATA
  }

  private final Pipeline pipeline = new Pipeline();
  private final MemoryBucket bucket = pipeline.cluster.bucket;
  private final List<Pipeline.View> views = List.of(pipeline.view(1), pipeline.view(2));
  private final List<CheckpointWriter> writers = new ArrayList<>();
  private final Set<Integer> writing = new HashSet<>();
  private final Random random;
  private final Bug bug;
  private final long maxBytes;
  private boolean faults;
  private int rewinds;

  RestoreSim(long seed, Bug bug) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.bug = bug;
    this.maxBytes = random.nextInt(4) == 0 ? 1_000 : 1 << 20;
    pipeline.reportsStableOffsets = bug == Bug.CUTS_END_AT_THE_LAST_STABLE_OFFSET;
    pipeline.skipsCatchUp = bug == Bug.CUTS_USE_OUTDATED_METADATA;
    views.forEach(view -> writers.add(pipeline.writer(view, maxBytes)));
  }

  /** Returns the number of restores whose positions were neither the first nor the newest. */
  int run() {
    write(0);
    pipeline.createQueue(0);
    bucket.before(this::duringRequest);
    bucket.delayPuts(_ -> faults && random.nextInt(15) == 0);
    faults = true;
    for (int step = 0; step < STEPS; step++) {
      event();
    }
    converge();
    return rewinds;
  }

  private void duringRequest(MemoryBucket.Request request) {
    while (faults && random.nextInt(3) == 0) {
      event();
    }
    if (faults && random.nextInt(30) == 0) {
      throw new BucketException(BucketException.Reason.UNAVAILABLE, "Injected failure of " + request);
    }
  }

  private void event() {
    pipeline.cluster.nowMs += random.nextInt(3) * 5_000L;
    int broker = random.nextInt(2);
    Log log = any(List.copyOf(pipeline.logs.values()));
    switch (random.nextInt(28)) {
      case 0, 1 -> pipeline.log(random.nextBoolean() ? "credits" : "jobs").append(1 + random.nextInt(4));
      case 2 -> pipeline.transform("credits", "fees", 1 + random.nextInt(4));
      case 3 -> pipeline.transform("fees", "totals", 1 + random.nextInt(4));
      case 4, 5, 6 -> work();
      case 7, 8, 9 -> log.upload();
      case 10 -> log.upload(random.nextInt(log.uploaded, log.stable() + 1));
      case 11 -> pipeline.logs.values().stream().filter(other -> !other.equals(log)).forEach(Log::upload);
      case 12 -> log.open = log.stable();
      case 13 -> pipeline.logs.values().forEach(one -> one.open = -1);
      case 14 -> pipeline.unavailable.add(any(FAILING));
      case 15 -> pipeline.unavailable.clear();
      case 16 -> bucket.completeLatePuts();
      case 17, 18 -> views.get(broker).freeze();
      case 19 -> writers.set(broker, pipeline.writer(views.get(broker), maxBytes));
      case 20 -> {
        if (bucket.keys().size() > 1) {
          bucket.remove(any(bucket.keys()));
        }
      }
      case 21, 22, 23 -> restore();
      default -> write(broker);
    }
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  private void work() {
    pipeline.receive(random.nextInt(4));
    if (!pipeline.unsettled.isEmpty()) {
      pipeline.settle(any(List.copyOf(pipeline.unsettled)), random.nextBoolean() ? "dead" : "results");
    }
  }

  private void write(int broker) {
    if (!writing.add(broker)) {
      return;
    }
    try {
      writers.get(broker).write(random.nextBoolean());
    } catch (BucketException | OttlaException e) {
      // The next write retries. An error that persists fails the convergence.
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    } finally {
      writing.remove(broker);
    }
  }

  /** Each processed input is either delivered again, or has its output among the restored records. */
  private void restore() {
    boolean hadFaults = faults;
    faults = false;
    ObjectNode checkpoint = (ObjectNode) pipeline.cluster.newest();
    faults = hadFaults;
    if (bug == Bug.GROUPS_GET_THE_NEWEST_OFFSETS) {
      checkpoint.remove(CheckpointJson.COVERED_GROUPS);
    } else if (bug == Bug.QUEUES_GET_THE_NEWEST_POSITIONS) {
      checkpoint.remove(CheckpointJson.COVERED_QUEUES);
    }
    checkGroup(checkpoint, "credits", "fees");
    checkGroup(checkpoint, "fees", "totals");
    Set<Long> done = new HashSet<>(restored(checkpoint, "dead"));
    done.addAll(restored(checkpoint, "results"));
    JsonNode queue = Pipeline.restoredQueue(checkpoint);
    int jobs = restored(checkpoint, "jobs").size();
    for (long job = 0; job < jobs; job++) {
      assertThat(done.contains(job) || Pipeline.delivers(queue, job)).as("the restore skips job %d", job).isTrue();
    }
    rewinds += checkpoint.at("/covered_groups/0/offsets/0/offset").asLong() > 0 ? 1 : 0;
  }

  private void checkGroup(JsonNode checkpoint, String input, String output) {
    int offset = Pipeline.restoredCommit(checkpoint, input).path("offset").asInt();
    assertThat(Math.min(offset, restored(checkpoint, input).size())).as("the restore skips records of %s", input)
        .isLessThanOrEqualTo(restored(checkpoint, output).size());
  }

  /** A restore creates only the checkpoint's topics, but with their newest uploads. */
  private List<Long> restored(JsonNode checkpoint, String topic) {
    Log log = pipeline.logs.get(topic);
    return log != null && checkpoint.path("topics").findValuesAsString("name").contains(topic)
        ? log.records.subList(0, log.uploaded)
        : List.of();
  }

  /** When all records are uploaded, a restore repeats nothing, and the bucket keeps no additional checkpoint. */
  private void converge() {
    faults = false;
    pipeline.unavailable.clear();
    bucket.completeLatePuts();
    pipeline.log("credits").append(1);
    for (Log log : pipeline.logs.values()) {
      log.open = -1;
      log.upload();
    }
    views.getFirst().freeze();
    write(0);
    restore();
    JsonNode checkpoint = pipeline.cluster.newest();
    assertThat(checkpoint.has(CheckpointJson.COVERED_QUEUES)).isFalse();
    pipeline.offsets.forEach(
        (group, offset) -> assertThat(Pipeline.restoredCommit(checkpoint, group).path("offset").asLong())
            .isEqualTo(offset));
    assertThat(bucket.keys()).hasSizeLessThanOrEqualTo(CheckpointStore.KEPT);
  }
}
