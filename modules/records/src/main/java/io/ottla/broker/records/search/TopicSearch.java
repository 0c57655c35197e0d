package io.ottla.broker.records.search;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.decode.RecordDecoder;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.tail.TailOptions;
import io.ottla.broker.records.tail.TailSession;
import io.ottla.broker.records.tail.Tails;
import io.ottla.broker.records.tail.TopicTail;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.TopicImage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The read loop of a search, which is a finite tail that sends only the matching records. It reads pages from the
 * leaders and passes them to the {@link SearchScan}. Not thread-safe.
 */
public final class TopicSearch {
  private static final int PAGE_BYTES = 1024 * 1024;
  /** Small records take several times their size on the heap. A lower limit would read their batches repeatedly. */
  private static final int HEAP_PER_PAGE_BYTE = 4;
  /** Keeps a read of a few records from fetching a whole page. */
  private static final int BYTES_PER_RECORD = 16 * 1024;
  private static final int FLUSH_BYTES = 32 * 1024;
  private static final long PROGRESS_MS = 500;
  /** How long a search waits for a leader when it cannot continue with another partition. */
  private static final long LEADER_WAIT_MS = 5_000;

  private final TailSession session;
  private final SearchScan scan;
  private final Decoding decoding;
  private final LongConsumer readBytes;
  private final long deadlineMs;
  private long nextProgressMs;
  private List<Integer> unavailable = List.of();

  /** @param readBytes receives the size of the scanned records, which counts toward the user's quota */
  public TopicSearch(TailSession session, SearchScan scan, Decoding decoding, long timeoutMs, LongConsumer readBytes) {
    this.decoding = decoding;
    this.session = session;
    this.scan = scan;
    this.readBytes = readBytes;
    this.deadlineMs = session.nowMs() + timeoutMs;
  }

  /** Returns the options of a search's session. Progress events make keep-alives rare. */
  public static TailOptions options(Isolation isolation) {
    return new TailOptions(false, TailOptions.UNLIMITED, 15_000, isolation, ReplicaChoice.LEADER);
  }

  /**
   * Records the ends of the partitions whose leaders respond.
   *
   * @throws OttlaException LEADER_NOT_AVAILABLE if the broker is stopping, or BUSY
   */
  public void locateStart() {
    session.requireServing();
    locate();
  }

  /**
   * Starts to stream the events on another thread.
   *
   * @param cleanUp runs before the connection closes, however the search ends
   */
  public void start(SearchOutput output, Runnable cleanUp) {
    session.start(Tails.Kind.SEARCH, output, () -> run(output), cleanUp);
  }

  private void run(SearchOutput output) {
    long advancedMs = session.nowMs();
    long leaderWaitMs = LEADER_WAIT_MS;
    report(output);
    while (!scan.hasEnded()) {
      session.refresh();
      long quotaMs = session.access().charge();
      long before = scan.work();
      if (quotaMs > 0) {
        pause(quotaMs);
      } else {
        round(output);
      }
      if (quotaMs > 0 || scan.work() > before) {
        advancedMs = session.nowMs();
        session.succeeded();
      } else if (!scan.hasEnded()) {
        boolean waited = session.nowMs() - advancedMs >= leaderWaitMs;
        if ((waited || (remainingMs() <= 0 && scan.scanned() == 0)) && scan.skipStalled()) {
          leaderWaitMs = 0; // many partitions can fail for the same reason
          report(output);
          continue;
        }
        if (waited) {
          unavailable = scan.unfinished();
          break;
        }
        scan.forgetRanges();
        pause(session.nextRetryMs());
      }
      if (scan.hasEnded() || remainingMs() <= 0) {
        break;
      }
      report(output);
    }
    output.done(scan.unfinished().stream().filter(Set.copyOf(unavailable)::contains).toList());
  }

  private void pause(long ms) {
    session.pause(Math.min(Math.min(ms, PROGRESS_MS), remainingMs()));
  }

  /** Reads that have not moved the cursor would be repeated by every continuation, so they suspend the timeout. */
  private long remainingMs() {
    return scan.work() > 0 && scan.scanned() == 0 ? Long.MAX_VALUE : deadlineMs - session.nowMs();
  }

  /** Sends the buffered hits, and a progress event if one is due. */
  private void report(SearchOutput output) {
    if (session.nowMs() >= nextProgressMs) {
      output.progress();
      nextProgressMs = session.nowMs() + PROGRESS_MS;
    }
    session.flush();
  }

  /** Reads and scans one page. */
  private void round(SearchOutput output) {
    TopicReadResult page = read();
    if (page == null) {
      return;
    }
    session.check();
    page.records().forEach(part -> readBytes.accept(part.records().contentBytes()));
    String topic = session.topics().getFirst().name();
    try (RecordDecoder decoder = decoding.appliesTo(topic) ? decoding.decoder(session.memory()) : null) {
      scan.scan(page, new SearchHits(topic, decoder, output, this::proceed));
    }
  }

  /** Sends the buffered hits if there are enough, and returns whether the search may continue with its page. */
  private boolean proceed() {
    if (session.unflushedBytes() < FLUSH_BYTES) {
      return !session.isCongested();
    }
    session.flush();
    session.check();
    return !session.isCongested() && session.nowMs() < deadlineMs;
  }

  /** Returns the next page, or null if no partition can be read at present. */
  private @Nullable TopicReadResult read() {
    try {
      locate();
      session.awaitClient();
      SearchScan.Read next = scan.nextRead();
      List<ReadPosition> positions = next.positions();
      Set<Integer> unread = new HashSet<>(scan.unreadable());
      TopicReadResult page = null;
      if (!positions.isEmpty()) {
        TopicImage topic = session.topics().getFirst();
        // A read returns at least one batch, whatever its limit.
        int bytes = (int) Math.min(Math.min(PAGE_BYTES, (long) BYTES_PER_RECORD * next.maxRecords()),
            session.access().burstBytes());
        page = session.access().records()
            .readNow(new TopicReadCommand(topic.name(), positions, OffsetSpec.latest(), bytes, 1,
                next.maxRecords(), 1, topic.id(), AccessCheck.NONE, (long) HEAP_PER_PAGE_BYTE * bytes,
                session.options().isolation()), session.memory())
            .unlessCorrupt();
        unread.addAll(page.unavailable());
      }
      unavailable = List.copyOf(unread);
      return page;
    } catch (OttlaException e) {
      session.check(); // reports a deleted topic or revoked access
      if (!e.code().retriable()) {
        throw e;
      }
      unavailable = Stream.concat(scan.unreadable().stream(),
          scan.nextRead().positions().stream().map(ReadPosition::partition)).toList();
      return null;
    }
  }

  /** Releases the previous page, and queries the leaders for the offsets that the scan lacks. */
  private void locate() {
    int partitions = scan.unfinished().size();
    session.holdIdleMemory(partitions);
    for (List<Integer> unlocated = scan.unlocated(); !unlocated.isEmpty(); unlocated = scan.unlocated()) {
      Map<Integer, PartitionOffsets> ranges =
          session.access().records().ranges(session.topics().getFirst().name(), unlocated, session.memory());
      session.currentTopics(); // the ranges may be those of a new topic with the same name
      session.holdIdleMemory(partitions);
      if (ranges.isEmpty()) {
        break;
      }
      scan.locate(ranges);
    }
    for (List<ReadPosition> times = scan.timestamps(); !times.isEmpty(); times = scan.timestamps()) {
      Map<Integer, Long> offsets = TopicTail.offsetsAt(session, times);
      session.holdIdleMemory(partitions);
      if (offsets.isEmpty()) {
        break;
      }
      scan.resolve(offsets);
    }
  }
}
