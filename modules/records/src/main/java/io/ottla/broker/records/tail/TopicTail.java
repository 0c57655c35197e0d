package io.ottla.broker.records.tail;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The read loop of a partition's or a topic's tail. It reads a page from the leaders, passes it to the
 * {@link TailCursor}, and waits at the leaders for more. It reads the next page only when the client has taken the
 * previous one, which is the backpressure on a slow client. If the connection is congested, the loop drops the rest of
 * the page and reads it again later. Not thread-safe.
 */
public final class TopicTail {
  private static final int PAGE_BYTES = 768 * 1024;
  /** The size of the page that follows a dropped one. Each complete page doubles it. */
  private static final int SLOW_PAGE_BYTES = 64 * 1024;
  /** The limit on a page's heap, which leaves space within 1 MiB for the tail's own objects and buffers. */
  public static final int PAGE_HEAP_BYTES = 896 * 1024;
  /** The duration of one wait at a leader. A leader change ends the wait earlier. */
  private static final long WAIT_MS = 30_000;
  private static final long TOPIC_LEADER_WAIT_MS = 5_000;
  private static final long PARTITION_LEADER_WAIT_MS = 10_000;
  /** Limits the rate of reads if waits keep ending although there are no records. */
  private static final long MIN_IDLE_ROUND_MS = 20;

  private final TailSession session;
  private final RecordGateway records;
  private final String topic;
  private final boolean wholeTopic;
  private final TailCursor cursor;
  private final TailWaits waits;
  private int pageBytes = PAGE_BYTES;

  /** @param wholeTopic whether the tail also reads the partitions that are added later */
  public TopicTail(TailSession session, List<ReadPosition> start, boolean wholeTopic) {
    TopicImage image = session.topics().getFirst();
    this.session = session;
    this.records = session.access().records().readingFrom(session.options().replica());
    this.topic = image.name();
    this.wholeTopic = wholeTopic;
    this.cursor = new TailCursor(topic, start, session.options());
    this.waits = new TailWaits(positions -> session.access().awaitRecords(command(session, positions, 1),
        session.options().replica(), WAIT_MS));
  }

  public TailCursor cursor() {
    return cursor;
  }

  /**
   * Resolves the start position, and waits for a failover if necessary.
   *
   * @param resumed whether the start is an event id, which needs no leader
   * @param startMs the wall-clock time of the request, at which a partition without a leader starts
   * @throws OttlaException LEADER_NOT_AVAILABLE or BUSY
   */
  public void locateStart(boolean resumed, long startMs) {
    long waitMs = resumed ? 0 : wholeTopic ? TOPIC_LEADER_WAIT_MS : PARTITION_LEADER_WAIT_MS;
    long deadlineMs = session.nowMs() + waitMs;
    while (true) {
      session.requireServing();
      session.holdIdleMemory(cursor.partitions());
      locate();
      if (cursor.isLocated() || session.nowMs() >= deadlineMs) {
        break;
      }
      Futures.sleep(session.nextRetryMs());
    }
    session.succeeded();
    ReadPosition first = cursor.position().getFirst();
    if (!wholeTopic && !(first.from() instanceof OffsetSpec.At)) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("Cannot find the start offset, because the leader of " + topic
          + "-" + first.partition() + " is unavailable or cannot reach its bucket. Retry the request.");
    }
    cursor.startUnlocatedAt(startMs);
  }

  /**
   * Starts to stream the events on another thread.
   *
   * @param filter null to send every record
   */
  public void start(TailOutput output, @Nullable TailFilter filter) {
    session.start(wholeTopic ? Tails.Kind.TOPIC : Tails.Kind.PARTITION, output,
        () -> run(output, filter), waits::clear);
  }

  private void run(TailEvents events, @Nullable TailFilter filter) {
    cursor.begin(events);
    int idleRounds = 0;
    while (true) {
      List<TopicImage> known = session.topics();
      session.refresh();
      if (wholeTopic) {
        cursor.grow(session.topics().getFirst().partitions().size());
      }
      long beganMs = session.nowMs();
      Round round = round(events, filter);
      session.flush();
      if (cursor.hasEnded()) {
        return;
      }
      session.holdIdleMemory(cursor.partitions());
      session.awaitClient();
      if (!round.advanced() || !known.equals(session.topics())) {
        waits.clear(); // a long poll may be waiting at a former leader
      }
      if (round.failure() != null) {
        session.retryAfter(round.failure());
        continue;
      }
      boolean healthy = round.unavailable().isEmpty() && cursor.isLocated();
      if (healthy) {
        session.succeeded();
      }
      if (!round.advanced() || cursor.isCaughtUp()) {
        awaitRecords(round.unavailable(), healthy ? WAIT_MS : session.nextRetryMs());
      }
      idleRounds = round.advanced() || session.nowMs() - beganMs >= MIN_IDLE_ROUND_MS ? 0 : idleRounds + 1;
      if (idleRounds > 2) {
        session.pause(MIN_IDLE_ROUND_MS);
      }
    }
  }

  private record Round(boolean advanced, List<Integer> unavailable, @Nullable OttlaException failure) {}

  /** Reads and sends one page. The records are garbage when this method returns, so an idle tail holds none. */
  private Round round(TailEvents events, @Nullable TailFilter filter) {
    locate();
    cursor.advance(events);
    session.flush();
    List<ReadPosition> positions = cursor.hasEnded() ? List.of() : cursor.nextRead();
    if (positions.isEmpty()) {
      return new Round(false, List.of(), null);
    }
    if (filter != null) { // a scan that writes nothing must also keep the connection open, and respect the quota
      session.keepAlive();
      session.awaitQuota();
    }
    TopicReadResult result;
    List<TailEvents.Skipped> skipped = new ArrayList<>();
    try {
      result = filter == null
          ? records.readNow(command(session, positions, cursor.recordsLeft(), pageBytes), session.memory())
          : scan(positions, filter, skipped);
      result.unlessCorrupt();
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.UNDECODABLE_RECORD) {
        throw e;
      }
      return new Round(false, List.of(), e);
    }
    session.check();
    skipped.forEach(events::skipped);
    try {
      // A second read of the page would report its skipped records again.
      boolean advanced = cursor.deliver(result, new PacedEvents(events, session, skipped.isEmpty()));
      pageBytes = Math.min(PAGE_BYTES, 2 * pageBytes);
      return new Round(advanced, result.unavailable(), null);
    } catch (PacedEvents.PageDropped e) {
      pageBytes = SLOW_PAGE_BYTES;
      cursor.advance(events);
      return new Round(true, result.unavailable(), null);
    } catch (TailCursor.Deferred e) {
      return new Round(false, List.of(), e.reason());
    }
  }

  private TopicReadResult scan(List<ReadPosition> positions, TailFilter filter, List<TailEvents.Skipped> skipped) {
    int bytes = (int) Math.min(pageBytes, session.access().burstBytes());
    TopicReadResult read = records.readNow(command(session, positions, Integer.MAX_VALUE, bytes), session.memory());
    return filter.apply(topic, read, cursor.recordsLeft(), session.memory(), skipped::add);
  }

  private void awaitRecords(List<Integer> unavailable, long maxWaitMs) {
    TopicImage image = session.topics().getFirst();
    CompletableFuture<Object> wait;
    try {
      wait = waits.any(cursor.waitPositions(unavailable).stream()
          .collect(Collectors.groupingBy(at -> image.partitions().get(at.partition()).leader())).values());
    } catch (OttlaException e) {
      session.retryAfter(e);
      return;
    }
    session.await(wait, maxWaitMs);
  }

  /** Queries the leaders for the offsets that the cursor lacks. A partition without a leader stays unlocated. */
  private void locate() {
    List<Integer> unlocated = cursor.unlocated();
    long before = session.memory().bytes();
    if (!unlocated.isEmpty()) {
      Map<Integer, PartitionOffsets> ranges = records.ranges(topic, unlocated, session.memory());
      session.currentTopics(); // the ranges may be those of a new topic with the same name
      cursor.locate(ranges);
    }
    for (List<ReadPosition> times = cursor.timestamps(); !times.isEmpty(); times = cursor.timestamps()) {
      Map<Integer, Long> offsets = offsetsAt(session, times);
      session.memory().hold(before);
      if (offsets.isEmpty()) {
        break;
      }
      cursor.resolve(offsets);
    }
  }

  /** Resolves timestamps to offsets. A partition whose leader does not respond is left out. */
  public static Map<Integer, Long> offsetsAt(TailSession session, List<ReadPosition> times) {
    Map<Integer, Long> offsets = new HashMap<>();
    try {
      // One record is enough, because the result also has the offsets of the other partitions.
      TopicReadResult result =
          session.access().records().readNow(command(session, times, 1), session.memory()).unlessCorrupt();
      for (ReadPosition at : result.next()) {
        if (result.lost() == null && at.from() instanceof OffsetSpec.At(long offset)) {
          offsets.put(at.partition(), offset);
        }
      }
      result.records().forEach(part -> offsets.put(part.partition(), part.records().offset(0)));
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.REMOTE_OBJECT_CORRUPT) {
        throw e;
      }
      // No leader is available, or the bucket is not. The next round retries.
    }
    return offsets;
  }

  private static TopicReadCommand command(TailSession session, List<ReadPosition> positions, int maxRecords) {
    return command(session, positions, maxRecords, PAGE_BYTES);
  }

  private static TopicReadCommand command(TailSession session, List<ReadPosition> positions, int maxRecords,
      int maxBytes) {
    TopicImage image = session.topics().getFirst();
    return new TopicReadCommand(image.name(), positions, OffsetSpec.latest(), maxBytes, 1, maxRecords, 1, image.id(),
        AccessCheck.NONE, PAGE_HEAP_BYTES, session.options().isolation());
  }
}
