package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.fault.StorageFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A follower that is slow, hangs or has no room delays the partitions that it holds, and no other of the same leader.
 */
@Tag("slow")
class SickFollowerIT {
  private static final String BESIDE = "beside";
  private static final String SHARED = "shared";
  private static final String JSON = "application/vnd.kafka.json.v2+json";
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int PHASE_MS = Integer.getInteger("ottla.sick.seconds", 10) * 1_000;
  private static final long MOST_MS = 500;

  @RegisterExtension
  private final ClusterHarness cluster = ClusterHarness.of(3, 3).asOttlaUpDoes()
      .with("spring.profiles.active", "test").with("faults.enabled", "true");

  /** Writes one record after the other to a topic until it is told to stop. */
  private final class Writer extends Thread {
    private final String url;
    private final List<Long> tookMs = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();
    private volatile boolean stopping;

    private Writer(String topic) {
      url = cluster.brokers().getFirst().clientUrl() + "/topics/" + topic + "/partitions/0";
      start();
    }

    @Override
    public void run() {
      while (!stopping) {
        long start = System.nanoTime();
        Result result = cluster.http().post(url, JSON, "{\"records\":[{\"value\":1}]}", LIMIT);
        tookMs.add(Duration.ofNanos(System.nanoTime() - start).toMillis());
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
    String id = cluster.http().getJson(clusters, LIMIT).path("data").path(0).path("cluster_id").asText();
    Result result = cluster.http().post(clusters + "/" + id + "/topics", "application/json",
        "{\"topic_name\":\"" + topic + "\",\"replicas_assignments\":{\"0\":[" + brokers + "]}}", LIMIT);
    assertThat(result).isInstanceOfSatisfying(Result.Responded.class,
        answered -> assertThat(answered.reply().status()).as(answered.reply().text()).isEqualTo(201));
  }

  /** Returns the worst write to the partition that the last broker holds. */
  private long writesGoOnWhile(String what, Runnable hurt, Runnable heal) throws InterruptedException {
    Writer beside = new Writer(BESIDE);
    Writer shared = new Writer(SHARED);
    hurt.run();
    Waiting.pause(PHASE_MS);
    heal.run();
    long worst = beside.worst();
    long felt = shared.worst();
    System.out.println(what + ": " + BESIDE + " " + beside.summary() + "; " + SHARED + " " + shared.summary());
    assertThat(beside.refusals).isEmpty();
    assertThat(shared.refusals).isEmpty();
    assertThat(worst).as(what).isLessThan(MOST_MS);
    Waiting.until("all is in sync", LIMIT, () -> cluster.isInSync(SHARED));
    return felt;
  }

  @Test
  void aSickFollowerDelaysOnlyWhoNeedsIt() throws InterruptedException {
    Node sick = cluster.brokers().getLast();
    create(BESIDE, "101,102");
    create(SHARED, "101,102,103");
    List<Writer> warmUp = List.of(new Writer(BESIDE), new Writer(SHARED));
    Waiting.pause(PHASE_MS);
    for (Writer writer : warmUp) {
      writer.worst();
    }
    assertThat(writesGoOnWhile("healthy", () -> {}, () -> {})).isLessThan(MOST_MS);
    List<Long> felt = List.of(
        writesGoOnWhile("its forces take 700 ms more",
            () -> faults(sick, new StorageFaults(false, 0, 700, false, false)),
            () -> faults(sick, StorageFaults.NONE)),
        writesGoOnWhile("it hangs", sick::pause, sick::resume),
        writesGoOnWhile("its disk is full", () -> faults(sick, new StorageFaults(false, 0, 0, false, true)),
            () -> faults(sick, StorageFaults.NONE)));
    assertThat(felt).as("who needs it waits, or nothing was tried").allMatch(ms -> ms > MOST_MS);
  }

  private void faults(Node node, StorageFaults faults) {
    cluster.internal().storageFaults(node, faults);
  }
}
