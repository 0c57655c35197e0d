package io.ottla.cli.consume;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Concurrently;
import io.ottla.cli.client.HeldBack;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.ServerUnreachable;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Offsets;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code consume} without a group. One virtual thread per partition fetches pages of records and prints each page
 * as a unit, so the records of each partition stay in order. Reads have no side effects, so a failed fetch is simply
 * retried.
 */
public final class ConsumeRun {
  private static final int PAGE_BYTES = 1 << 20;
  /** Bounds the memory for topics with many partitions. */
  private static final int MAX_CONCURRENT_PAGES = 8;
  private static final long POLL_MS = 10_000;
  private static final long PAGE_WAIT_MS = 1_000;
  private static final Duration MARGIN = Duration.ofSeconds(10);
  private static final long RETRY_PAUSE_MS = 300;
  private static final int GONE = 410;
  private final Console console;
  private final ClusterClient client;
  private final Topics topics;
  private final Request request;
  private final RecordOutput output;
  private final HeldBackWatch watch;
  private final Semaphore pages = new Semaphore(MAX_CONCURRENT_PAGES, true);
  private final AtomicReference<@Nullable CommandFailure> failure = new AtomicReference<>();
  private final AtomicBoolean reportedWait = new AtomicBoolean();
  /**
   * The topic's id, or an empty string until a response provides it. Later fetches send the id, because the offsets are
   * not valid in a re-created topic of the same name.
   */
  private volatile String topicId = "";
  private Selection selection = (_, _) -> true;

  /**
   * The options of a run.
   *
   * @param offset the start offset for every partition, or null to start at the beginning or at the end
   * @param timeMs the start time for every partition, or null
   * @param max the maximum total number of records; negative for no limit
   * @param values whether to print only the raw values
   * @param uncommitted whether to also print the records of open and aborted transactions
   * @param nearest whether the broker may read its own followers
   */
  public record Request(String topic, List<Integer> partitions, boolean fromBeginning, @Nullable Long offset,
      @Nullable Long timeMs, boolean follow, long max, boolean values, boolean uncommitted, boolean nearest,
      ReadFormat format) {}

  /** Creates a run whose lines do not depend on the topic's key format, as those of a backup. */
  public ConsumeRun(Console console, ClusterClient client, Request request) {
    this(console, client, request, _ -> false);
  }

  ConsumeRun(Console console, ClusterClient client, Request request, Predicate<String> textKeys) {
    this.console = console;
    this.client = client;
    this.topics = new Topics(client);
    this.request = request;
    this.watch = new HeldBackWatch(console);
    this.output = new RecordOutput(console, request.max(), request.values(), textKeys);
  }

  /** The offset range to read from one partition. With {@code --follow}, the run continues after the end. */
  private record Span(int partition, long start, long end, Optional<HeldBack> heldBack) {}

  /**
   * Consumes until it reaches the record limit or the end offsets that the partitions had at the start. With
   * {@code --follow}, only the record limit applies. Returns the exit code.
   */
  public int run() throws InterruptedException {
    return run(Concurrently.map(request.partitions().stream(), this::span));
  }

  /** The offsets of a partition from {@code start} to the exclusive {@code end}. */
  public record Range(int partition, long start, long end) {}

  /** Decides which records are printed. It is called once for each record, by one thread at a time. */
  @FunctionalInterface
  public interface Selection {
    boolean includes(int partition, long offset);
  }

  /**
   * Prints the selected records of these ranges instead of the request's partitions.
   *
   * @param expectedId the topic's id, or an empty string to accept any
   * @return the topic's id, or an empty string if it is still unknown
   */
  public String copy(String expectedId, List<Range> ranges, Selection selected) throws InterruptedException {
    topicId = expectedId;
    selection = selected;
    run(ranges.stream().map(range -> new Span(range.partition(), range.start(), range.end(), Optional.empty()))
        .toList());
    return topicId;
  }

  private int run(List<Span> spans) throws InterruptedException {
    List<HeldBack> heldBack = spans.stream().flatMap(span -> span.heldBack().stream()).toList();
    if (request.follow()) {
      watch.start(heldBack);
    }
    CountDownLatch done = new CountDownLatch(spans.size());
    for (Span span : spans) {
      Thread.ofVirtual().name("partition-" + span.partition()).start(() -> {
        try {
          read(span);
        } catch (CommandFailure e) {
          fail(e);
        } catch (RuntimeException | Error e) {
          fail(new CommandFailure(ExitCode.FAILED, "cannot continue to read partition " + span.partition() + ": " + e));
        } finally {
          done.countDown();
        }
      });
    }
    output.await(done, () -> !output.isOver());
    // Wait for the output lock: the thread that reaches the record limit ends the run before it prints the last record.
    synchronized (output) {
      console.flush();
    }
    CommandFailure failed = failure.get();
    if (failed != null)
      throw failed;
    if (!request.follow() && !output.isOver()) {
      HeldBack.report(console, heldBack);
    }
    return ExitCode.OK;
  }

  private void fail(CommandFailure reason) {
    failure.compareAndSet(null, reason);
    output.end();
  }

  private Span span(int partition) {
    Offsets offsets = topics.offsets(request.topic(), partition);
    Long timeMs = request.timeMs();
    Long requestedOffset = timeMs == null ? request.offset() : Long.valueOf(offsetAt(partition, timeMs));
    long end = request.uncommitted() ? offsets.highWatermark() : offsets.end();
    long start = requestedOffset != null ? requestedOffset : request.fromBeginning() ? offsets.beginning() : end;
    return new Span(partition, start, end,
        request.uncommitted() ? Optional.empty() : HeldBack.of(request.topic(), partition, offsets));
  }

  /** Finds a time with a read, because the route for offsets does not search the records of open transactions. */
  private long offsetAt(int partition, long timeMs) {
    Reply reply = ClusterClient.checked(client.read("/topics/" + ClusterClient.segment(request.topic()) + "/partitions/"
        + partition + "/records?max_records=1&timestamp=" + timeMs
        + (request.uncommitted() ? "&isolation=read_uncommitted" : ""), ReadFormat.BINARY.mediaType()));
    List<FetchedRecord> found = FetchedRecord.listOf(reply);
    return found.isEmpty() ? reply.headers().firstValueAsLong("Next-Offset").orElseThrow() : found.getFirst().offset();
  }

  private void read(Span span) {
    long next = span.start();
    boolean stuck = false;
    while ((next < span.end() || request.follow()) && !output.isOver()) {
      long offset = next;
      // A partition without a leader waits like one without records, so that it does not keep taking permits.
      boolean waits = request.follow() && (stuck || offset >= span.end());
      next = waits ? follow(span, offset) : fullPage(span, offset, PAGE_WAIT_MS);
      stuck = next == offset;
    }
  }

  /**
   * Waits for records, prints a page of them, and returns the next offset to fetch. All partitions can wait at the same
   * time, because the response to HEAD has no body.
   */
  private long follow(Span span, long offset) {
    Reply head;
    try {
      head = client.head(path(span, offset, POLL_MS, 1), request.format().mediaType(), MARGIN.plusMillis(POLL_MS));
    } catch (ServerUnreachable e) {
      pause("waiting for a broker: " + e.text());
      return offset;
    }
    if (!head.ok()) {
      // Only GET has the error's message. It takes no permit, so that a failed partition delays no other.
      return page(span, offset, PAGE_WAIT_MS, 1);
    }
    head.headers().firstValue("Topic-Id").ifPresent(id -> topicId = id);
    if (head.headers().firstValueAsLong("Next-Offset").orElse(Long.MAX_VALUE) > offset) {
      return fullPage(span, offset, 0); // the page is empty if the new offsets are markers or aborted records
    }
    if (!request.uncommitted()) {
      checkHeldBack(span, head);
    }
    return offset;
  }

  private long fullPage(Span span, long offset, long waitMs) {
    pages.acquireUninterruptibly();
    try {
      return page(span, offset, waitMs, PAGE_BYTES);
    } finally {
      pages.release();
    }
  }

  private String path(Span span, long offset, long waitMs, int maxBytes) {
    return "/topics/" + ClusterClient.segment(request.topic()) + "/partitions/" + span.partition()
        + "/records?offset=" + offset + "&timeout=" + waitMs + "&max_bytes=" + maxBytes
        + (request.uncommitted() ? "&isolation=read_uncommitted" : "") + ReplicaOption.query(request.nearest())
        + (topicId.isEmpty() ? "" : "&topic_id=" + topicId);
  }

  /** Fetches and prints one page, and returns the next offset to fetch. */
  private long page(Span span, long offset, long waitMs, int maxBytes) {
    Reply reply;
    try {
      reply = client.read(path(span, offset, waitMs, maxBytes), request.format().mediaType(),
          MARGIN.plusMillis(waitMs));
    } catch (ServerUnreachable e) {
      if (!request.follow())
        throw e;
      pause("waiting for a broker: " + e.text());
      return offset;
    }
    if (reply.status() == GONE)
      return trimmed(span, offset);
    if (reply.status() == 503 || reply.status() == 429) {
      pause("waiting for partition " + span.partition() + ": " + reply.errorMessage());
      return offset;
    }
    ClusterClient.checked(reply).headers().firstValue("Topic-Id").ifPresent(id -> topicId = id);
    return print(span, offset, reply);
  }

  private void checkHeldBack(Span span, Reply emptyPage) {
    long highWatermark = emptyPage.headers().firstValueAsLong("High-Watermark").orElse(0);
    long stable = emptyPage.headers().firstValueAsLong("Last-Stable-Offset").orElse(highWatermark);
    if (stable < highWatermark) {
      watch.check(List.of(new HeldBack(request.topic(), span.partition(), stable, highWatermark)));
    }
  }

  private long trimmed(Span span, long offset) {
    long beginning = topics.offsets(request.topic(), span.partition()).beginning();
    console.printErr("partition " + span.partition() + ": offsets " + offset + " to " + (beginning - 1)
        + " have been deleted; continuing at " + beginning);
    return Math.max(offset + 1, beginning);
  }

  private long print(Span span, long offset, Reply reply) {
    long next = offset;
    synchronized (output) { // also for parsing, because parsed small records need many times the memory of their page
      for (FetchedRecord entry : request.format().records(reply)) {
        next = entry.offset() + 1;
        boolean isPastEnd = next > span.end() && !request.follow();
        if (isPastEnd || (selection.includes(span.partition(), entry.offset()) && !output.print(entry)))
          break;
      }
      output.flush();
    }
    return reply.headers().firstValueAsLong("Next-Offset").orElse(next);
  }

  private void pause(String why) {
    if (reportedWait.compareAndSet(false, true))
      console.printErr(why);
    try {
      Thread.sleep(RETRY_PAUSE_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
