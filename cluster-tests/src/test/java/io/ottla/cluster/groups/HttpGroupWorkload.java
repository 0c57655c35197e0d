package io.ottla.cluster.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cluster.faults.ClientThreads;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicView;
import io.ottla.cluster.kit.UnansweredException;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The members of a group poll through random brokers and commit automatically. Some members leave, some are killed, and
 * some stall beyond their session. Every record must be delivered, no partition may have two owners, and no poll may
 * fail while only one broker is down.
 *
 * <p>On a saturated machine, a second broker can fall so far behind that it leaves the ISR. The coordinator then has
 * fewer than {@code min.insync.replicas} and must reject polls, so such polls are only counted. So are the polls that
 * have spent their time in a paused broker, or in a download from the bucket, for which the manual specifies a 503. The
 * group must still make progress during each failover, and receive those records.
 */
@Workload.Requires(settings = "group.consumer.session.timeout.ms=" + HttpGroupWorkload.SESSION_MS)
final class HttpGroupWorkload implements Workload {
  static final int SESSION_MS = 6_000;
  private static final String TOPIC = "events";
  private static final String GROUP = "readers";
  private static final int PARTITIONS = 16;
  private static final int MEMBERS = 4;
  private static final int POLL_MS = 500;
  /** How long the watcher can take to see an ISR: its pause and its request timeout. */
  private static final Duration WATCH_DELAY = Duration.ofSeconds(6);
  /** The messages of a download that is still running. A failed download has the same error code. */
  private static final List<String> PENDING_DOWNLOAD =
      List.of("is downloading the records from tiered storage", "the bucket has not delivered them in time");

  private final WorkloadContext context;
  private final ClientThreads threads;
  private final HttpTransport transport;
  private final GroupHistory history = new GroupHistory(Duration.ofMillis(SESSION_MS).toNanos());
  private final Queue<String> unexpected = new ConcurrentLinkedQueue<>();
  private final Queue<FailedPoll> unavailable = new ConcurrentLinkedQueue<>();
  private final AtomicInteger paused = new AtomicInteger();
  private final AtomicInteger downloading = new AtomicInteger();
  private final AtomicInteger names = new AtomicInteger();
  private final AtomicInteger values = new AtomicInteger();
  private final AtomicLong delivered = new AtomicLong();
  /** When brokers reported a single in-sync replica for the partition of the group's coordinator. */
  private final NavigableSet<Long> singleReplicaAt = new ConcurrentSkipListSet<>();

  private record FailedPoll(long start, long end, String description) {}

  HttpGroupWorkload(WorkloadContext context) {
    this.context = context;
    threads = context.threads();
    transport = context.account().transport();
    context.createTopic(TOPIC, PARTITIONS);
    context.allow("GROUP", GROUP, "READ");
  }

  @Override
  public void start() {
    threads.startProducer("group-producer", this::produce);
    for (int i = 0; i < MEMBERS; i++) {
      threads.start("group-member-" + i, this::runMember);
    }
    threads.start("group-offsets", this::queryOffsets);
    context.run().cluster().brokers()
        .forEach(broker -> threads.start("group-replicas-" + broker.id(), _ -> watchReplicas(broker)));
  }

  private GroupMember member(String name, Random random) {
    return new GroupMember(transport, () -> context.run().broker(random), history, GROUP, name);
  }

  private void produce(Random random) {
    String value = "r" + values.getAndIncrement();
    if (context.api(random)
        .produce(TOPIC, List.of(KeyedValue.text(value, value)), context.run().options().requestTimeout())
        .getFirst() instanceof WriteOutcome.Acknowledged) {
      history.acknowledged(value);
    }
    threads.pace(random, 150);
  }

  private void runMember(Random random) {
    GroupMember member = member("m" + names.incrementAndGet(), random);
    member.join(TOPIC);
    for (int polls = 20 + random.nextInt(60); threads.isRunning() && (polls > 0 || !threads.isProducing()); polls--) {
      long start = System.nanoTime();
      GroupMember.Polled polled = member.poll(POLL_MS);
      delivered.addAndGet(polled.records());
      if (polled.refusal() != null) {
        onFailedPoll(polled.broker(), polled.refusal(), start);
      }
      threads.pace(random, 500);
      if (threads.isProducing() && random.nextInt(100) == 0) {
        Waiting.pause(SESSION_MS + 2_000);
      }
    }
    if (random.nextBoolean()) {
      member.leave();
    }
  }

  private void onFailedPoll(Node broker, String error, long start) {
    if (error.startsWith("503 ") && !context.run().mustHaveServedSince(start)) {
      return;
    }
    long end = System.nanoTime();
    String description =
        Instant.now() + " " + broker + " after " + Duration.ofNanos(end - start).toMillis() + " ms: " + error;
    if (!error.startsWith("503 ")) {
      unexpected.add(description);
    } else if (broker.wasPausedAfter(start)) {
      paused.incrementAndGet();
    } else if (PENDING_DOWNLOAD.stream().anyMatch(error::contains)) {
      downloading.incrementAndGet();
    } else {
      unavailable.add(new FailedPoll(start, end, description));
    }
  }

  private void watchReplicas(Node broker) {
    Waiting.pause(POLL_MS);
    if (!context.run().mustHaveServedSince(System.nanoTime())) {
      return;
    }
    try {
      List<TopicView.Partition> partitions =
          context.run().cluster().api(broker).describe("__consumer_offsets").partitions();
      if (partitions.get(StatePartition.partitionOf(GROUP, partitions.size())).inSync().size() < 2) {
        singleReplicaAt.add(System.nanoTime());
      }
    } catch (UnansweredException e) {
      // The other brokers report the ISR while this one is down.
    }
  }

  private void queryOffsets(Random random) {
    long start = System.nanoTime();
    Map<Integer, Long> committed = member("", random).committed();
    if (committed != null) {
      history.committed(committed, start, System.nanoTime());
    }
    threads.pace(random, 500);
  }

  @Override
  public BooleanSupplier progress() {
    return Workload.growth(delivered::get, 10);
  }

  @Override
  public void drain() {
    context.run().await(() -> "the group receives " + history.missing(), () -> history.missing().isEmpty());
  }

  @Override
  public String check() {
    assertThat(history.count()).as("acknowledged records").isGreaterThan(100);
    assertThat(history.sharedPartitions()).as("partitions with two owners").isEmpty();
    assertThat(history.lostCommits()).as("lost commits").isEmpty();
    assertThat(unexpected).as("failed polls").isEmpty();
    assertThat(unavailable).as("polls that failed with enough in-sync replicas")
        .noneMatch(poll -> singleReplicaAt.subSet(poll.start(), poll.end() + WATCH_DELAY.toNanos()).isEmpty());
    return history + "; " + paused + " polls failed in a paused broker, " + downloading + " during a download, and "
        + unavailable.size() + " with one in-sync replica";
  }
}
