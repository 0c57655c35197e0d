package io.ottla.cli.consume;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Groups;
import io.ottla.cli.client.HeldBack;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Topics;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Runs {@code consume --group}. It prints each page of records and commits its offsets before it polls for the next
 * page, so the group's offsets match the output. After a signal, the run commits and leaves the group as it does at a
 * normal end, but with shorter timeouts.
 */
public final class GroupRun {
  private static final long POLL_MS = 10_000;
  private static final long LAST_POLL_MS = 1000;
  private static final int SMALLEST_PAGE = 4 << 10;
  private static final int FIRST_PAGE = 64 << 10;
  /** Each page costs a poll and a replicated commit, so a fast output gets large pages. */
  private static final int LARGEST_PAGE = 4 << 20;
  private static final long SLOW_PAGE_MS = 500;
  private static final int FLUSHED_TOGETHER = 100;
  /** The heartbeat interval, which is much shorter than a group member's session timeout. */
  private static final long HEARTBEAT_INTERVAL_MS = 5000;
  /** The number of heartbeats between two refreshes of the broker list, which amounts to one minute. */
  private static final int HEARTBEATS_PER_DISCOVERY = 12;
  /** The number of heartbeats between two checks for open transactions. */
  private static final int HEARTBEATS_PER_CHECK = 3;
  private static final Duration FOREVER = Duration.ofDays(36_500);
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);
  private final Console console;
  private final ClusterClient client;
  private final Request request;
  /** How long requests are retried before the run fails. */
  private final Duration retryTimeout;
  private final RecordOutput output;
  private final GroupConsumer consumer;
  private final HeldBackWatch watch;
  private final AtomicBoolean reportedRetry = new AtomicBoolean();
  private final AtomicBoolean signalled = new AtomicBoolean();
  private final CountDownLatch read = new CountDownLatch(1);
  private final CountDownLatch left = new CountDownLatch(1);
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
  /** The offset after the last record flushed to the output, by partition. Entries are removed once committed. */
  private final Map<Partition, Long> written = new ConcurrentHashMap<>();
  /** The end offset of each partition at the start of the run. An entry is removed once that offset is reached. */
  private final Map<Partition, Long> ends = new HashMap<>();
  private volatile boolean printing;
  private int pageBytes = FIRST_PAGE;
  private boolean foundNothing;

  /**
   * The options of a run.
   *
   * @param fromBeginning whether a group without offsets starts at the first records
   * @param follow whether to keep waiting for new records after those that existed at the start
   * @param max the maximum total number of records; negative for no limit
   * @param values whether to print only the raw values
   * @param uncommitted whether to also print the records of open and aborted transactions
   * @param nearest whether the broker may read its own followers
   */
  public record Request(String group, List<String> topics, boolean fromBeginning, boolean follow, long max,
      boolean values, boolean uncommitted, boolean nearest, ReadFormat format) {}

  GroupRun(Console console, ClusterClient client, Request request, Predicate<String> textKeys) {
    this.console = console;
    this.client = client;
    this.request = request;
    this.watch = new HeldBackWatch(console);
    this.output = new RecordOutput(console, request.max(), request.values(), textKeys);
    this.retryTimeout = request.follow() ? FOREVER : client.timeout();
    this.consumer = new GroupConsumer(client, new GroupConsumer.Settings(request.group(), request.topics(),
        request.fromBeginning(), request.uncommitted(), request.nearest(), request.format(), retryTimeout),
        this::reportRetryOnce);
  }

  private void reportRetryOnce(String reason) {
    if (reportedRetry.compareAndSet(false, true)) {
      console.printErr("retrying: " + reason);
    }
  }

  /**
   * Consumes until a signal arrives, the record limit is reached or, without {@code --follow}, the end offsets from the
   * start of the run are reached. Returns the exit code.
   */
  public int run() throws InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::endAtSignal, "signal"));
    Thread reader = Thread.ofVirtual().name("reader").start(() -> {
      guard(this::read);
      read.countDown();
    });
    Thread keeper = Thread.ofVirtual().name("keeper").start(() -> guard(this::keepAlive));
    try {
      output.await(read, () -> !signalled.get());
      boolean hurried = read.getCount() > 0 || failure.get() != null;
      output.end();
      reader.interrupt();
      keeper.interrupt();
      // Limit the wait, because the reader may be blocked on the output.
      read.await(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      guard(() -> leave(hurried ? SHUTDOWN_TIMEOUT : client.timeout()));
    } finally {
      left.countDown();
    }
    RuntimeException failed = failure.get();
    if (failed != null)
      throw failed;
    return ExitCode.OK;
  }

  /**
   * The shutdown hook. After a signal, it gives the run a limited time to leave the group, and the process then exits
   * with the signal's exit status. At a normal exit, the run has already left the group.
   */
  private void endAtSignal() {
    signalled.set(true);
    try {
      left.await(3 * SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private interface Work {
    void run() throws InterruptedException;
  }

  private void guard(Work work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        failure.compareAndSet(null, e);
      }
      output.end();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void leave(Duration within) throws InterruptedException {
    try {
      commit(within);
    } catch (CommandFailure e) {
      throw new CommandFailure(e.exitCode(), "the offset commit failed, so the last records will be consumed "
          + "again: " + e.text(),
          e.hint());
    }
    consumer.leave(within);
  }

  // ---- reading

  private void read() throws InterruptedException {
    consumer.join();
    if (request.follow()) {
      Thread.ofVirtual().name("transactions").start(() -> watch.start(findHeldBack()));
    } else {
      HeldBack.report(console, recordEndOffsets());
    }
    while (!output.isOver() && (request.follow() || !ends.isEmpty())) {
      GroupConsumer.Page page = consumer.poll(pageBytes, request.follow() ? POLL_MS : LAST_POLL_MS);
      page.resets().forEach(this::report);
      printing = true;
      boolean wanted = print(page.records());
      printing = false;
      if (!output.isOver()) { // otherwise the page may not have been printed completely
        page.skippedTo().forEach(this::skip);
      }
      commit(retryTimeout);
      if (!request.follow() && !wanted
          && isAtEnd(
              page.succeeded() && page.resets().isEmpty() && page.skippedTo().isEmpty() && page.records().isEmpty())) {
        output.end();
      }
    }
  }

  /** Reports an offset reset, and includes the new position in the next commit so that no later run reports it. */
  private void report(OffsetReset reset) {
    console.printErr(reset.describe());
    written.put(reset.partition(), reset.to());
    ends.computeIfPresent(reset.partition(), (partition, end) -> reset.to() >= end ? null : end);
  }

  /** Includes the offsets without records in the next commit, so that the group's lag reaches 0 after a marker. */
  private void skip(Partition partition, long to) {
    if (request.follow() || ends.containsKey(partition)) { // the records after a finite run's end are not printed
      written.put(partition, to);
      ends.computeIfPresent(partition, (_, end) -> to >= end ? null : end);
    }
  }

  /**
   * Prints the records of a page that are within the run's limits, and records the offsets that were flushed to the
   * output. Returns whether any record was printed.
   */
  private boolean print(List<FetchedRecord> page) {
    long startNs = System.nanoTime();
    Map<Partition, Long> printed = new HashMap<>();
    int count = 0;
    for (FetchedRecord entry : page) {
      Partition partition = new Partition(entry.topic(), entry.partition());
      long next = entry.offset() + 1;
      long end = request.follow() ? Long.MAX_VALUE : ends.getOrDefault(partition, 0L);
      if (next >= end) {
        ends.remove(partition);
      }
      if (next <= end) {
        if (!output.print(entry)) {
          break;
        }
        printed.put(partition, next);
        count++;
        if (count % FLUSHED_TOGETHER == 0 && !flush(printed)) {
          return true;
        }
      }
    }
    flush(printed);
    // Use smaller pages if the output is slow, because a partition cannot move to another member while its records are
    // being printed.
    boolean slow = System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(SLOW_PAGE_MS);
    pageBytes = slow ? Math.max(SMALLEST_PAGE, pageBytes / 2) : Math.min(LARGEST_PAGE, pageBytes * 2);
    return count > 0;
  }

  private boolean flush(Map<Partition, Long> printed) {
    boolean taken = output.flush();
    if (taken) {
      written.putAll(printed);
      printed.clear();
    }
    return taken;
  }

  // ---- committing

  /** Commits the offsets of the flushed records. Synchronized so that an older commit cannot overwrite a newer one. */
  private synchronized void commit(Duration within) throws InterruptedException {
    Map<Partition, Long> uncommitted = Map.copyOf(written);
    if (!uncommitted.isEmpty()) {
      consumer.commit(uncommitted, within);
      uncommitted.forEach(written::remove);
    }
  }

  /**
   * Sends heartbeats while a page is being printed, because a slow reader of the output may block the run for longer
   * than the session timeout. Also discovers new brokers periodically.
   */
  private void keepAlive() throws InterruptedException {
    for (int iteration = 0; !output.isOver(); iteration++) {
      if (iteration % HEARTBEATS_PER_DISCOVERY == 0) {
        Thread.ofVirtual().name("brokers").start(this::discoverBrokers);
      }
      Thread.sleep(HEARTBEAT_INTERVAL_MS);
      if (request.follow() && (iteration + 1) % HEARTBEATS_PER_CHECK == 0) {
        Thread.ofVirtual().name("transactions").start(() -> watch.check(findHeldBack()));
      }
      if (printing) {
        commit(retryTimeout);
        consumer.assigned();
      }
    }
  }

  private void discoverBrokers() {
    try {
      client.discoverBrokers();
    } catch (CommandFailure | InterruptedException e) {
      // Continue with the brokers that are already known.
    }
  }

  /** Finds the group's partitions in which an open transaction holds records back, with one request for all. */
  private List<HeldBack> findHeldBack() {
    if (request.uncommitted()) {
      return List.of();
    }
    try {
      return new Groups(client).lags(request.group()).stream().flatMap(JsonNode::valueStream)
          .flatMap(lag -> HeldBack.ofLag(lag).stream()).filter(one -> request.topics().contains(one.topic())).toList();
    } catch (CommandFailure e) {
      return List.of(); // the polls report an unavailable cluster
    }
  }

  // ---- detecting the end of the existing records

  /**
   * Records the end offset of each partition that has to be polled. A partition whose committed offset is outside its
   * log is polled even if it is empty, so that the offset reset is reported.
   *
   * @return the partitions in which an open transaction makes the run end early
   */
  private List<HeldBack> recordEndOffsets() throws InterruptedException {
    List<HeldBack> heldBack = new ArrayList<>();
    Map<Partition, Long> committed = new HashMap<>();
    for (JsonNode one : consumer.committed()) {
      committed.put(new Partition(one.path("topic").asString(), one.path("partition").asInt()),
          one.path("offset").asLong());
    }
    Topics topics = new Topics(client);
    for (String topic : request.topics()) {
      IntStream numbers = IntStream.range(0, topics.describe(topic).path("partitions").size());
      topics.offsets(topic, numbers).forEach((number, offsets) -> {
        Partition partition = new Partition(topic, number);
        long end = request.uncommitted() ? offsets.highWatermark() : offsets.end();
        if (committed.getOrDefault(partition, offsets.beginning()) != end) {
          ends.put(partition, end);
        }
        HeldBack.of(topic, partition.number(), offsets).ifPresent(heldBack::add);
      });
    }
    return request.uncommitted() ? List.of() : heldBack;
  }

  /**
   * Returns whether this consumer has no records left to read. Partitions assigned to other members are ignored.
   *
   * <p>An end offset may never be reached, because the records just before it may have been deleted or delivered to
   * other members. Two consecutive empty polls therefore also count as the end, provided that the remaining partitions
   * had leaders between the two polls.
   */
  private boolean isAtEnd(boolean emptyPage) throws InterruptedException {
    Set<Partition> assigned = consumer.assigned();
    List<Partition> open = assigned.stream().filter(ends::containsKey).toList();
    if (open.isEmpty() && !assigned.isEmpty()) {
      return true;
    }
    boolean proven = foundNothing && emptyPage;
    foundNothing = emptyPage && open.stream().allMatch(this::hasLeader);
    return proven;
  }

  private boolean hasLeader(Partition partition) {
    try {
      new Topics(client).offsets(partition.topic(), partition.number());
      return true;
    } catch (CommandFailure e) {
      reportRetryOnce(e.text());
      return false;
    }
  }
}
