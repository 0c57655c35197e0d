package io.ottla.broker.queue.core;

import static io.ottla.broker.queue.ShareFixture.ACCEPT;
import static io.ottla.broker.queue.ShareFixture.GAP;
import static io.ottla.broker.queue.ShareFixture.LEASE_MS;
import static io.ottla.broker.queue.ShareFixture.RELEASE;
import static io.ottla.broker.queue.ShareFixture.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.ShareFixture;
import io.ottla.broker.queue.ShareFixture.Item;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Simulates share consumers on the production handlers, sessions and coordinator, with lost and slow responses,
 * failovers that lose uncommitted records, and lost connections. Odd seeds use an ordered queue. It checks that
 * <ul>
 * <li>no record is delivered after a successful ACCEPT,
 * <li>no record is settled unless an ACCEPT has succeeded or has had an unknown outcome, and
 * <li>no record, and in an ordered queue no key, has two unexpired leases.
 * </ul>
 */
final class ShareSim {
  private static final int STEPS = 150;
  private static final int KEYS = 6;
  private static final List<Integer> PARTITIONS = List.of(0, 1);
  private static final List<Byte> TYPES = List.of(ACCEPT, ACCEPT, ACCEPT, RELEASE, RENEW, GAP);

  enum Bug {
    NONE,
    ANY_HOLDER_SETTLES,
    SETTLES_PARTLY,
    GAP_SETTLES,
    LOST_SESSION_RELEASES_KEY
  }

  private static final class Job {
    final int partition;
    final long offset;
    final int key;
    boolean accepted;
    boolean possiblyAccepted;
    /** The worker that may rely on its lease until {@link #untilMs}. */
    @Nullable
    Worker holder;
    long untilMs;

    Job(int partition, long offset, int key) {
      this.partition = partition;
      this.offset = offset;
      this.key = key;
    }
  }

  private final class Worker {
    ShareFixture.Consumer connection = fixture.connect();
    final List<Job> held = new ArrayList<>();
  }

  private final Random random;
  private final boolean ordered;
  private final ShareFixture fixture;
  private final List<Job> jobs = new ArrayList<>();
  private int outageCalls;

  ShareSim(long seed, Bug bug) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    ordered = seed % 2 != 0;
    fixture =
        new ShareFixture(rules(bug), new QueueSettings(LEASE_MS, 1_000, List.of(0L), null, 20).withOrdering(ordered));
  }

  private static QueueRules rules(Bug bug) {
    return new QueueRules() {
      @Override
      boolean isLeasedTo(Entry entry, long holder) {
        return bug == Bug.ANY_HOLDER_SETTLES ? entry.state == Entry.State.LEASED : super.isLeasedTo(entry, holder);
      }

      @Override
      boolean settlesAtomically() {
        return bug != Bug.SETTLES_PARTLY;
      }

      @Override
      boolean settlesGap() {
        return bug == Bug.GAP_SETTLES;
      }

      @Override
      boolean outlivesSession(QueueSettings settings) {
        return bug != Bug.LOST_SESSION_RELEASES_KEY && super.outlivesSession(settings);
      }
    };
  }

  void run() {
    fixture.network = this::unreliably;
    List<Worker> workers = List.of(new Worker(), new Worker(), new Worker());
    for (int step = 0; step < STEPS; step++) {
      Worker worker = workers.get(random.nextInt(workers.size()));
      switch (random.nextInt(12)) {
        case 0, 1 -> produce();
        case 2 -> fixture.advance(random.nextInt(LEASE_MS / 2));
        case 3 -> reconnect(worker);
        case 4, 5, 6 -> acknowledge(worker);
        default -> fetch(worker, random.nextBoolean() ? List.of() : choose(worker, random.nextInt(2)));
      }
    }
    fixture.network = fixture::execute;
    fixture.advance(2 * LEASE_MS);
    Worker last = new Worker();
    do {
      fetch(last, last.held.stream().sorted(Comparator.comparingLong(job -> job.offset))
          .map(job -> new Item(job.partition, job.offset, ACCEPT)).toList());
    } while (!last.held.isEmpty());
    assertThat(jobs).as("every record has been accepted").allMatch(job -> job.accepted || job.possiblyAccepted);
  }

  private CompletableFuture<?> unreliably(QueueCall<?> call) {
    int fault = outageCalls-- > 0 ? random.nextInt(2) : random.nextInt(25);
    if (fault == 0) {
      fixture.advance(random.nextInt(5_000));
      return CompletableFuture.failedFuture(ErrorCode.NOT_COORDINATOR.exception("The request was not sent."));
    }
    if (fault == 2) {
      CompletableFuture<?> response = fixture.broker.call(call);
      fixture.failOver(random.nextInt(fixture.broker.log.uncommitted() + 1));
      return response;
    }
    CompletableFuture<?> response = fixture.execute(call);
    if (fault < 8) {
      fixture.advance(random.nextInt(5_000));
    }
    outageCalls = fault == 3 ? 8 : outageCalls;
    return fault == 1 || fault == 3
        ? CompletableFuture.failedFuture(ErrorCode.INDETERMINATE.exception("The response was lost.")) : response;
  }

  private void produce() {
    for (int i = 0; i < 3; i++) {
      int key = random.nextInt(KEYS);
      jobs.add(new Job(key % 2, fixture.broker.topics.appendKeyed(key % 2, new byte[] {(byte) key}), key));
    }
  }

  /** After a lost connection, the worker of an ordered queue continues with its records. */
  private void reconnect(Worker worker) {
    boolean closes = random.nextInt(3) == 0;
    worker.held.stream().filter(job -> job.holder == worker && (closes || !ordered)).forEach(job -> job.holder = null);
    worker.held.clear();
    if (closes) {
      worker.connection.closeSession();
    }
    worker.connection.disconnect();
    worker.connection = fixture.connect();
  }

  private List<Item> choose(Worker worker, int partition) {
    return worker.held.stream().filter(job -> job.partition == partition && random.nextInt(4) > 0)
        .sorted(Comparator.comparingLong(job -> job.offset))
        .map(job -> new Item(partition, job.offset, TYPES.get(random.nextInt(TYPES.size())))).toList();
  }

  private void acknowledge(Worker worker) {
    List<Item> items = choose(worker, random.nextInt(2));
    for (boolean retries = !items.isEmpty(); retries;) {
      long startMs = fixture.broker.timeMs;
      Errors result = worker.connection.acknowledge(items);
      record(worker, items, result, startMs);
      retries = result == Errors.REQUEST_TIMED_OUT && random.nextBoolean();
    }
  }

  private void fetch(Worker worker, List<Item> chosen) {
    List<Item> items = chosen.stream().filter(item -> item.value() != RENEW).toList();
    long startMs = fixture.broker.timeMs;
    ShareFetchResponseData response =
        worker.connection.send(worker.connection.request(1 + random.nextInt(5), PARTITIONS, items));
    assertThat(response.errorCode()).isZero();
    response.responses().forEach(topic -> topic.partitions().forEach(partition -> {
      assertThat(partition.errorCode()).isZero();
      record(worker, items.stream().filter(item -> item.partition() == partition.partitionIndex()).toList(),
          Errors.forCode(partition.acknowledgeErrorCode()), startMs);
    }));
    for (Item item : ShareFixture.acquired(response)) {
      Job job = job(item);
      assertThat(job.accepted).as("%s is delivered after its ACCEPT", item).isFalse();
      assertThat(jobs).as("%s has a second lease", item).noneMatch(other -> other.holder != null
          && other.untilMs > fixture.broker.timeMs && (other == job || (ordered && other.key == job.key)));
      job.possiblyAccepted = false;
      job.holder = worker;
      job.untilMs = startMs + LEASE_MS;
      worker.held.remove(job);
      worker.held.add(job);
    }
  }

  private void record(Worker worker, List<Item> items, Errors result, long startMs) {
    assertThat(result).isIn(Errors.NONE, Errors.INVALID_RECORD_STATE, Errors.REQUEST_TIMED_OUT,
        Errors.UNKNOWN_SERVER_ERROR);
    for (Item item : items) {
      Job job = job(item);
      if (item.value() == RENEW && result == Errors.NONE) {
        job.untilMs = job.holder == worker ? Math.max(job.untilMs, startMs + LEASE_MS) : job.untilMs;
        continue;
      }
      worker.held.remove(job);
      job.holder = job.holder == worker ? null : job.holder;
      if (item.value() == ACCEPT) {
        job.accepted |= result == Errors.NONE;
        job.possiblyAccepted |= result != Errors.INVALID_RECORD_STATE;
      }
    }
  }

  private Job job(Item item) {
    return jobs.stream().filter(job -> job.partition == item.partition() && job.offset == item.offset()).findFirst()
        .orElseThrow();
  }
}
