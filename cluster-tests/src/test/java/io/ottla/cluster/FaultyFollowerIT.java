package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Latency;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.fault.StorageFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A follower that is slow, hangs or has no room delays the partitions that it holds, and no other of the same leader.
 */
@Tag("replication")
class FaultyFollowerIT {
  private static final String BESIDE = "beside";
  private static final String SHARED = "shared";
  private static final String LATENCY = "produce-without-faulty-follower";
  private static final String JSON = "application/vnd.kafka.json.v2+json";
  private static final Duration LIMIT = Duration.ofSeconds(60);
  /** The minimum duration of each phase. */
  private static final int PHASE_MS = Integer.getInteger("ottla.sick.seconds", Latency.BENCHMARK ? 10 : 2) * 1_000;
  /** Each fault delays a write that needs the follower by more than this. */
  private static final long DELAYED_MS = 500;
  /** The default of {@code replica.lag.time.max.ms}. */
  private static final long LAG_TIME_MS = 10_000;
  /** If both partitions waited for the follower, their writes would complete at about the same rate. */
  private static final int OVERTAKING_WRITES = 10;

  @RegisterExtension
  private final ClusterHarness cluster =
      (Latency.BENCHMARK ? ClusterHarness.of(3, 3).asOttlaUpDoes() : ClusterHarness.of(1, 3))
          .with("spring.profiles.active", "test").with("faults.enabled", "true");
  private final AtomicInteger completedWrites = new AtomicInteger();

  /** Writes one record after the other to a topic until it is told to stop. */
  private final class Writer extends Thread {
    private final String url;
    private final List<Long> tookMs = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();
    private volatile boolean stopping;
    /** Whether the other writer has completed many writes during one delayed write of this writer. */
    private volatile boolean overtaken;

    private Writer(String topic) {
      url = cluster.brokers().getFirst().clientUrl() + "/topics/" + topic + "/partitions/0";
      start();
    }

    @Override
    public void run() {
      while (!stopping) {
        int completedBefore = completedWrites.get();
        long start = System.nanoTime();
        Result result = cluster.http().post(url, JSON, "{\"records\":[{\"value\":1}]}", LIMIT);
        tookMs.add(Duration.ofNanos(System.nanoTime() - start).toMillis());
        int overtaking = completedWrites.getAndIncrement() - completedBefore;
        if (tookMs.getLast() > DELAYED_MS && overtaking >= OVERTAKING_WRITES) {
          overtaken = true;
        }
        if (!(result instanceof Result.Responded(var reply) && reply.ok())) {
          refusals.add(result.toString());
        }
      }
    }

    private long worst() throws InterruptedException {
      stopping = true;
      join();
      tookMs.sort(null);
      return tookMs.getLast();
    }

    private String summary() {
      return "%d writes, p50 %d ms, p99 %d ms, worst %d ms".formatted(tookMs.size(), tookMs.get(tookMs.size() / 2),
          tookMs.get(tookMs.size() * 99 / 100), tookMs.getLast());
    }
  }

  /** The first broker leads both topics; the last holds only one of them. */
  private void create(String topic, String brokers) {
    String clusters = cluster.brokers().getFirst().clientUrl() + "/v3/clusters";
    String id = cluster.http().getJson(clusters, LIMIT).path("data").path(0).path("cluster_id").asString();
    Result result = cluster.http().post(clusters + "/" + id + "/topics", "application/json",
        "{\"topic_name\":\"" + topic + "\",\"replicas_assignments\":{\"0\":[" + brokers + "]}}", LIMIT);
    assertThat(result).isInstanceOfSatisfying(Result.Responded.class,
        answered -> assertThat(answered.reply().status()).as(answered.reply().text()).isEqualTo(201));
  }

  /** Keeps a fault until it has delayed a write to the shared partition while the other partition made progress. */
  private void writesContinueWhile(String fault, Runnable inject, Runnable heal) throws InterruptedException {
    Waiting.until("all replicas are in sync", LIMIT, () -> cluster.isInSync(SHARED));
    Writer beside = new Writer(BESIDE);
    Writer shared = new Writer(SHARED);
    inject.run();
    Waiting.pause(PHASE_MS);
    boolean overtaken = Waiting.holdsWithin(LIMIT, () -> shared.overtaken);
    heal.run();
    finish(fault, beside, shared);
    assertThat(overtaken).as("only the shared partition waits while %s", fault).isTrue();
  }

  /** The controller removes a full follower from the ISR, so no write waits for the leader to notice its lag. */
  private void writesContinueWithFullDisk(Node follower) throws InterruptedException {
    Waiting.until("all replicas are in sync", LIMIT, () -> cluster.isInSync(SHARED));
    Writer beside = new Writer(BESIDE);
    Writer shared = new Writer(SHARED);
    faults(follower, new StorageFaults(false, 0, 0, false, true));
    Waiting.until("the full follower has left the ISR", LIMIT, () -> !cluster.isInSync(SHARED));
    Waiting.pause(PHASE_MS);
    long longest = finish("the disk is full", beside, shared); // the last writes must complete before the disk heals
    faults(follower, StorageFaults.NONE);
    assertThat(longest).as("the longest write while the disk is full").isLessThan(LAG_TIME_MS);
  }

  /** Stops the writers, and returns the longest write to the shared partition. */
  private static long finish(String phase, Writer beside, Writer shared) throws InterruptedException {
    Latency.report(LATENCY, beside.worst());
    long longest = shared.worst();
    System.out.println(phase + ": " + BESIDE + " " + beside.summary() + "; " + SHARED + " " + shared.summary());
    assertThat(beside.refusals).isEmpty();
    assertThat(shared.refusals).isEmpty();
    return longest;
  }

  @Test
  void aFaultyFollowerDelaysOnlyItsOwnPartitions() throws InterruptedException {
    Node sick = cluster.brokers().getLast();
    create(BESIDE, "101,102");
    create(SHARED, "101,102,103");
    List<Writer> warmUp = List.of(new Writer(BESIDE), new Writer(SHARED));
    Waiting.pause(PHASE_MS);
    for (Writer writer : warmUp) {
      writer.worst();
    }
    Writer beside = new Writer(BESIDE);
    Writer shared = new Writer(SHARED);
    Waiting.pause(PHASE_MS);
    Latency.report(LATENCY, finish("no fault", beside, shared));

    Runnable healDisk = () -> faults(sick, StorageFaults.NONE);
    writesContinueWhile("each fsync takes 700 ms longer",
        () -> faults(sick, new StorageFaults(false, 0, 700, false, false)), healDisk);
    writesContinueWhile("the process hangs", sick::pause, sick::resume);
    writesContinueWithFullDisk(sick);
    Waiting.until("all replicas are in sync", LIMIT, () -> cluster.isInSync(SHARED));
  }

  private void faults(Node node, StorageFaults faults) {
    cluster.internal().storageFaults(node, faults);
  }
}
