package io.ottla.broker.group;

import io.ottla.broker.group.OffsetReset.PositionReset;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.Poll;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.records.tail.TailFilter;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.time.MonotonicClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One long poll of a consumer. It reads the assigned partitions until it finds records, and then checks with the
 * group's coordinator which of them may be sent to the client. The poll must always be closed; otherwise the consumer
 * cannot poll again until this poll times out. Not thread-safe; methods block.
 *
 * <p>The steps are: {@link #read}, {@link #deliver}, write the response, {@link #confirm}.
 */
public final class ConsumerPoll implements AutoCloseable {
  /** The time between two checks that the client is still connected and authorized. */
  private static final long CHECK_MS = 1_000;
  /** A long poll at a leader is reissued after this many client checks, because a deposed leader may not respond. */
  private static final int CHECKS_PER_WAIT = 5;
  private static final long RETRY_MS = 50;
  /** How long to wait for the consumer's earlier poll to end. That poll's client may have just disconnected. */
  private static final long EARLIER_POLL_MS = 4 * CHECK_MS;
  /** The time that a poll may take in addition to its timeout. */
  static final long WORK_MS = 30_000;
  /**
   * The size limit of the response header that reports a poll's offset resets, because proxies limit headers to about 4
   * KiB. Further resets wait for the next poll.
   */
  private static final int MAX_RESET_CHARACTERS = 2_000;

  private final GroupGateway groups;
  private final RecordGateway records;
  private final OffsetReset reset;
  private final MonotonicClock clock;
  private final Request request;
  private final long endMs;
  private final long id = UUID.randomUUID().getMostSignificantBits() & Long.MAX_VALUE;
  private final PollCursor cursor;
  private final List<PositionReset> resets = new ArrayList<>();
  private List<GroupCall.Read> delivered = List.of();
  /** Whether the poll may be open at the coordinator. */
  private boolean open;
  private boolean unconfirmed;
  private @Nullable CompletableFuture<Poll> change;
  /** The error of the bucket that has left a partition without a position, or null. */
  private @Nullable OttlaException lookupFailure;

  /**
   * The parameters of a poll.
   *
   * @param maxBytes the limit on key and value bytes; at least one record is returned if any is available
   * @param timeoutMs how long to wait for records
   * @param received the {@link #receiptId} of the last response that the client received, 0 for none, or null if the
   *     client does not specify it
   * @param connected returns whether the client is still waiting for the response
   */
  public record Request(String group, String member, ConsumerSettings settings, int maxBytes, int maxRecords,
      int timeoutMs, @Nullable Long received, BooleanSupplier connected) {}

  public ConsumerPoll(GroupGateway groups, RecordGateway records, OffsetReset reset, MonotonicClock clock,
      Request request) {
    this.groups = groups;
    this.records = records;
    this.reset = reset;
    this.clock = clock;
    this.request = request;
    this.endMs = clock.millis() + request.timeoutMs();
    this.cursor = new PollCursor(records, request.maxBytes(), request.maxRecords(), request.settings().isolation(), id);
  }

  /**
   * Starts the poll, and waits for records.
   *
   * @param memory is charged with the returned records
   */
  public List<TopicRecords> read(HeldMemory memory) {
    long before = memory.bytes();
    begin();
    while (true) {
      if (cursor.read(memory, this::resetPositions)) {
        cursor.read(memory, this::resetPositions);
      }
      long leftMs = endMs - clock.millis();
      // A half-full page is enough, because the next partition may have more than fits.
      boolean enough = !deliverable().isEmpty() && (count() >= request.maxRecords()
          || cursor.bytes() >= Math.min(request.settings().minBytes(), request.maxBytes() / 2));
      OttlaException remote = cursor.remoteFailure() != null ? cursor.remoteFailure() : lookupFailure;
      long waitedMs = request.timeoutMs() - leftMs;
      if (remote != null && deliverable().isEmpty() && resets.isEmpty()
          && (leftMs <= 0 || !remote.code().retriable() || waitedMs >= LeaderRouter.MAX_BUCKET_WAIT_MS)) {
        throw remote; // an empty response would look like the end of the topic
      }
      // After a reset the poll does not wait: a client that gave up waiting would never learn of the reset.
      if (enough || !resets.isEmpty() || leftMs <= 0 || records.pollsEnded()) {
        return deliverable();
      }
      cursor.skipGaps();
      memory.hold(before); // releases the records, but not the server's buffers for the request
      awaitRecordsOrRebalance(leftMs);
    }
  }

  /** Limits the heap size of the records that {@link #read} returns, which includes their headers. */
  public void limitHeap(long bytes) {
    cursor.limitHeap(bytes);
  }

  /** Names the topics of which the response may include fewer records than {@link #read} returns. */
  public void expectTruncation(Predicate<String> topics) {
    cursor.expectTruncation(topics);
  }

  /** Drops the records that {@link #read} has found at or after the given end offset of their partition. */
  public void endAt(ToLongFunction<TopicIdPartition> ends) {
    cursor.endAt(ends);
  }

  /** Drops the records that {@link #read} has found and that do not match. A delivery moves the consumer past them. */
  void select(TailFilter.Page page) {
    cursor.select(page);
  }

  /** Returns the consumer's partitions, with their positions before this poll's records. */
  public Assignment assignment() {
    return cursor.assignment();
  }

  /** Starts the poll at the coordinator. Doing so acknowledges the records of the consumer's previous poll. */
  private void begin() {
    long giveUpMs = clock.millis() + EARLIER_POLL_MS;
    while (true) {
      requireClient(); // a client that has disconnected may still be processing the records of another poll
      try {
        long withinMs = Math.max(0, endMs - clock.millis()) + WORK_MS;
        Poll poll = groups.call(new GroupCall.BeginPoll(request.group(), request.member(), id, groups.brokerEpoch(),
            withinMs, request.received()));
        open = true;
        assign(poll.assignment());
        return;
      } catch (OttlaException e) {
        // A coordinator without a lease starts the poll in its memory, and only then rejects the request.
        open |= e.code().outcome() != Outcome.REFUSED || e.code().retriable();
        if (e.code() != ErrorCode.CONCURRENT_POLL || clock.millis() >= giveUpMs) {
          throw e;
        }
        Futures.sleep(RETRY_MS);
      }
    }
  }

  private void assign(Assignment assignment) {
    lookupFailure = null;
    cursor.assign(
        reset.begin(request.group(), request.member(), request.settings(), assignment, e -> lookupFailure = e));
  }

  /** Applies the consumer's reset policy to the offsets that are outside their logs. */
  private void resetPositions(Map<Part, Long> offsets) {
    int left = MAX_RESET_CHARACTERS - resets.stream().mapToInt(done -> done.text().length()).sum();
    List<PositionReset> planned = new ArrayList<>();
    List<Part> unresolved = new ArrayList<>();
    for (var offsetsLeft = offsets.entrySet().iterator(); left > 0 && offsetsLeft.hasNext();) {
      Map.Entry<Part, Long> offset = offsetsLeft.next();
      try {
        Optional<PositionReset> plan = reset.plan(request.settings(), offset.getKey(), offset.getValue());
        plan.ifPresent(planned::add);
        left -= plan.map(one -> one.text().length()).orElse(0);
      } catch (OttlaException e) {
        if (!e.code().isRemoteFailure()) {
          throw e;
        }
        lookupFailure = e;
        unresolved.add(offset.getKey());
      }
    }
    if (!planned.isEmpty()) {
      requireClient();
      resets.addAll(planned); // recorded before the request, whose outcome may be unknown
      cursor.assign(reset.apply(request.group(), request.member(), planned));
      // A concurrent seek or rebalance takes precedence over a reset.
      planned.stream().filter(one -> !cursor.isAt(one.part().id(), one.to())).forEach(resets::remove);
    }
    // A position that is out of range would end every read of its topic.
    unresolved.forEach(part -> cursor.suspend(part.id()));
  }

  private void awaitRecordsOrRebalance(long leftMs) {
    CompletableFuture<Poll> rebalance = change == null
        ? groups.begin(new GroupCall.AwaitChange(request.group(), request.member(), id, epoch(), leftMs))
        : change;
    change = rebalance;
    boolean quiet = true;
    while (quiet && clock.millis() < endMs) {
      List<CompletableFuture<Object>> leaders = cursor.awaitRecords(endMs - clock.millis());
      CompletableFuture<Object> any = new CompletableFuture<>();
      leaders.forEach(leader -> leader.thenRun(() -> any.complete(true)));
      rebalance.whenComplete((_, _) -> any.complete(true));
      for (int checks = 0; quiet && checks < CHECKS_PER_WAIT && clock.millis() < endMs; checks++) {
        Futures.await(any, Math.min(endMs - clock.millis(), cursor.isIncomplete() ? RETRY_MS : CHECK_MS));
        requireClient();
        quiet = !any.isDone() && !cursor.isIncomplete();
      }
      leaders.forEach(leader -> leader.complete(true));
    }
    if (rebalance.isDone()) {
      change = null;
      apply(rebalance);
    } else if (cursor.lacksPositions()) {
      assign(cursor.assignment());
    }
  }

  private void apply(CompletableFuture<Poll> rebalance) {
    Assignment next;
    try {
      next = Futures.result(rebalance).assignment();
    } catch (OttlaException e) {
      switch (e.code()) {
        case CONCURRENT_POLL -> begin(); // a new coordinator does not know this poll
        case UNKNOWN_MEMBER_ID -> throw e;
        default -> Futures.sleep(RETRY_MS);
      }
      return;
    }
    if (next.epoch() != epoch()) {
      assign(next);
    }
  }

  private void requireClient() {
    groups.pollCheck(request.group(), deliverable().stream().map(TopicRecords::topic).toList()).run();
    if (!request.connected().getAsBoolean()) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "The client closed the connection.");
    }
  }

  /**
   * Records the delivery at the coordinator. Call this method just before the response is written, and {@link #confirm}
   * afterwards.
   *
   * @param included the number of records, counted from the first, that the response contains
   * @return false if some records were dropped because partitions were reassigned or the coordinator has changed. The
   *     response may then contain only the records that {@link #deliverable} now returns
   */
  public boolean deliver(int included) {
    requireClient();
    List<GroupCall.Read> read = cursor.keepFirst(included);
    Set<TopicIdPartition> allowed = end(read);
    requireClient(); // the coordinator request may have taken a long time
    delivered = read.stream().filter(one -> allowed.contains(one.partition())).toList();
    boolean whole = allowed.size() == read.size();
    if (!whole) {
      cursor.retain((partition, all) -> allowed.contains(partition) ? all.size() : 0);
    }
    return whole;
  }

  private Set<TopicIdPartition> end(List<GroupCall.Read> read) {
    try {
      Set<TopicIdPartition> allowed = groups.call(new GroupCall.Deliver(request.group(), request.member(), id, read));
      open = false;
      unconfirmed = !allowed.isEmpty();
      return allowed;
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.CONCURRENT_POLL) {
        open = false;
        return Set.of(); // a new coordinator does not know this poll, so the records will be read again
      }
      throw e;
    }
  }

  /** Returns the id that the next poll sends to acknowledge this response. */
  public long receiptId() {
    return id;
  }

  /** Returns the epoch of the consumer's assignment. */
  public long epoch() {
    return cursor.assignment().epoch();
  }

  /** Returns this poll's offset resets, which must be reported to the client even if the poll fails later. */
  public List<PositionReset> resets() {
    return List.copyOf(resets);
  }

  /** Returns the offsets that {@link #deliver} has moved the consumer over after the last record of each partition. */
  public List<Skip> skips() {
    return cursor.skips(delivered);
  }

  /** Returns the records that may be sent to the client. */
  public List<TopicRecords> deliverable() {
    return cursor.found();
  }

  public int count() {
    return cursor.count();
  }

  /** Reports to the coordinator that the response was sent, so that the next poll acknowledges its records. */
  public void confirm() {
    confirm(true);
  }

  /**
   * Like {@link #confirm}, but retries the report and waits for it. The coordinator waits only briefly for a report, so
   * a caller that polls again immediately could otherwise overtake the report and receive the same records again.
   */
  public void confirmAndWait() {
    if (unconfirmed) {
      unconfirmed = false;
      groups.call(new GroupCall.Confirm(request.group(), request.member(), id, true));
    }
  }

  private void confirm(boolean received) {
    if (unconfirmed) {
      unconfirmed = false;
      var _ = groups.begin(new GroupCall.Confirm(request.group(), request.member(), id, received));
    }
  }

  /** Ends the poll. Unless {@link #confirm} was called, the next poll returns the same records. */
  @Override
  public void close() {
    confirm(false);
    if (open) {
      var _ = groups.begin(new GroupCall.Deliver(request.group(), request.member(), id, List.of()));
    }
  }

  /** A range of offsets, excluding {@code to}, that holds only markers, aborted records or compacted records. */
  public record Skip(String topic, int partition, long from, long to) {
    /** Returns the range in the format {@code orders-0;from=2;to=10}, which clients parse. */
    public String text() {
      return topic + "-" + partition + ";from=" + from + ";to=" + to;
    }
  }

  /** The records of one topic. A partition can occur more than once, in ascending offset order. */
  public record TopicRecords(String topic, UUID topicId, List<PartitionRecords> parts) {}
}
