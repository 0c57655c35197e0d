package io.ottla.broker.records.search;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.common.record.PackedRecords;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends the newest matches first, with a k-way merge of the partitions by timestamp. Each partition stays in descending
 * offset order, even if its timestamps are out of order.
 *
 * <p>A log can only be read forward, so the scan tests a window of offsets below the partition's end. It keeps only the
 * positions of the matches, and reads a match again to send it. Its memory therefore does not depend on record sizes.
 */
public final class BackwardScan extends SearchScan {
  private static final int FIRST_SPAN = 16;
  private static final int GROWTH = 4;
  private static final int MAX_SPAN = 1 << 24;
  /** The limit for the unsent matches of all partitions together. */
  private static final int MAX_MATCHES = 8_192;

  private final Map<Integer, Lane> lanes = new HashMap<>();
  private final int matchesPerLane;
  /** The partition of the last read. */
  private @Nullable Lane current;
  private long usefulReads;

  private record Match(long offset, long timestamp) {}

  public BackwardScan(SearchCursor start, SearchQuery query) {
    super(start, query);
    this.matchesPerLane = Math.clamp(MAX_MATCHES / Math.max(1, start.ranges().size()), 1, query.maxHits());
  }

  @Override
  public String order() {
    return "newest";
  }

  @Override
  Read nextRead() {
    // A partition that cannot be read may have the newest match, so the others wait for it.
    current = !active().allMatch(Part::isReadable) ? null
        : active().map(this::lane).max(Comparator.comparingLong(Lane::nextTimestamp)).orElse(null);
    return current == null ? new Read(List.of(), 1) : current.nextRead();
  }

  /** Returns a partition's lane, which is new if retention or a truncation has removed a part of its window. */
  private Lane lane(Part part) {
    return lanes.compute(part.partition, (_, old) -> old != null && old.isInRange() ? old : new Lane(part));
  }

  @Override
  void test(TopicReadResult result, Hits out) {
    Lane lane = Objects.requireNonNull(current);
    long before = lane.position();
    if (result.next().getFirst().from() instanceof OffsetSpec.At(long reached) && reached > before) {
      boolean useful = lane.isTested() ? lane.sendMatch(result, out) : lane.testPage(result, reached, out);
      usefulReads += useful ? 1 : 0;
    }
  }

  @Override
  long work() {
    return usefulReads;
  }

  @Override
  boolean skipStalled() {
    List<Part> stalled = active().filter(part -> !part.isReadable()).toList();
    stalled.forEach(part -> part.skipped = true);
    if (stalled.isEmpty() && current != null) {
      current.part.skipped = true;
    }
    return (!stalled.isEmpty() || current != null) && !hasEnded();
  }

  /** The window of one partition. The lane first tests the whole window, and then sends its matches. */
  private final class Lane {
    private final Part part;
    /** The unsent matches between {@link #from} and {@link #tested}, in offset order. */
    private final Deque<Match> matches = new ArrayDeque<>();
    private long from;
    private long tested;
    private long span = FIRST_SPAN;
    private int pages;
    /** An upper bound for the window: the latest time in the previous one, which no single old record can lower. */
    private long boundMs = Long.MAX_VALUE;
    /** The latest timestamp in the window, or null if it has had no record. */
    private @Nullable Long latestMs;
    private boolean overflowed;

    Lane(Part part) {
      this.part = part;
      openWindow();
    }

    private void openWindow() {
      from = part.end - Math.min(span, part.remaining());
      tested = from;
      pages = 0;
      latestMs = null;
      overflowed = false;
    }

    boolean isInRange() {
      return from >= part.end - part.remaining()
          && (!isTested() || (!matches.isEmpty() && matches.getLast().offset() == part.end - 1));
    }

    boolean isTested() {
      return tested >= part.end;
    }

    long nextTimestamp() {
      return isTested() ? matches.getLast().timestamp() : boundMs;
    }

    long position() {
      return isTested() ? matches.getLast().offset() : tested;
    }

    Read nextRead() {
      return new Read(List.of(new ReadPosition(part.partition, new OffsetSpec.At(position()))),
          Math.toIntExact(part.end - position()));
    }

    /** Returns whether the page has advanced the test of the window. */
    boolean testPage(TopicReadResult page, long reached, Hits out) {
      long before = tested;
      pages++;
      if (page.records().stream().allMatch(run -> testRun(run.records(), out))) {
        tested = reached;
      }
      boolean advanced = tested > before;
      if (isTested()) {
        // The ideal window fits into one page, and has no more matches than the lane can keep.
        span = Math.clamp(overflowed ? part.end - from : pages == 1 ? span * GROWTH : span / pages, 1, MAX_SPAN);
        moveToNextMatch();
      }
      return advanced;
    }

    private boolean testRun(PackedRecords records, Hits out) {
      for (int i = 0; i < records.size() && records.offset(i) < part.end; i++) {
        Verdict verdict = out.test(query().filter(), records, i);
        if (verdict == Verdict.LATER) {
          return false;
        }
        latestMs = Math.max(Objects.requireNonNullElse(latestMs, Long.MIN_VALUE), records.timestamp(i));
        if (verdict == Verdict.HIT) {
          keep(new Match(records.offset(i), records.timestamp(i)));
        }
        tested = records.offset(i) + 1;
      }
      return true;
    }

    private void keep(Match match) {
      matches.addLast(match);
      if (matches.size() > matchesPerLane) {
        from = matches.removeFirst().offset() + 1; // the next window ends with that match
        overflowed = true;
      }
    }

    /** Sends the newest match, unless compaction has removed it since its test. Returns false to read it again. */
    boolean sendMatch(TopicReadResult page, Hits out) {
      for (PartitionRecords run : page.records()) {
        if (!run.records().isEmpty() && run.records().offset(0) == position()) {
          Verdict verdict = out.test(query().filter(), run.records(), 0);
          if (verdict == Verdict.LATER) {
            return false;
          }
          if (verdict == Verdict.HIT) {
            send(part, run.records(), 0, out);
          }
        }
      }
      matches.removeLast();
      moveToNextMatch();
      return true;
    }

    private void moveToNextMatch() {
      lowerEnd(part, matches.isEmpty() ? from : matches.getLast().offset() + 1);
      if (matches.isEmpty()) {
        boundMs = latestMs == null ? boundMs : latestMs;
        openWindow();
      }
    }
  }
}
