package io.ottla.broker.records.search;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.common.record.PackedRecords;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The state machine of a search: the offsets that remain in each partition, and the counts. A position moves past a
 * record only after the record has been tested, and sent if it matches, so a search that continues at {@link #cursor}
 * has no gaps and no repeats. The class performs no I/O and is not thread-safe.
 */
public final class SearchScan {
  private final UUID topicId;
  private final RecordFilter filter;
  private final int maxHits;
  /** The unfinished partitions. */
  private final SortedMap<Integer, Part> parts = new TreeMap<>();
  private long scanned;
  private int hits;

  private static final class Part {
    private final int partition;
    private OffsetSpec next;
    private long end;
    /** Whether the position has been checked against the leader's offset range. */
    private boolean located;

    Part(SearchCursor.Range range) {
      this.partition = range.partition();
      this.next = range.next();
      this.end = range.end();
    }

    /** Returns the number of offsets left, or -1 if it is unknown. */
    long remaining() {
      return end != SearchCursor.UNKNOWN && next instanceof OffsetSpec.At(long offset) ? Math.max(0, end - offset) : -1;
    }
  }

  enum Verdict {
    HIT,
    MISS,
    /** The record and the rest of the page must be read again. */
    LATER;

    static Verdict of(boolean matches) {
      return matches ? HIT : MISS;
    }
  }

  /** Tests the records, and receives the matching ones. */
  interface Hits {
    default Verdict test(RecordFilter filter, PackedRecords records, int index) {
      return Verdict.of(filter.matches(records, index));
    }

    /** Sends a part that consists of one record. */
    void send(PartitionRecords hit);

    /** Called after the position has moved past a hit. Returns false to leave the rest of the page unscanned. */
    boolean proceed();
  }

  public SearchScan(SearchCursor start, RecordFilter filter, int maxHits) {
    this.topicId = start.topicId();
    this.filter = filter;
    this.maxHits = maxHits;
    start.ranges().forEach(range -> parts.put(range.partition(), new Part(range)));
    dropFinished();
  }

  public SearchCursor cursor() {
    return new SearchCursor(topicId, parts.values().stream().filter(part -> part.remaining() != 0)
        .map(part -> new SearchCursor.Range(part.partition, part.next, part.end)).toList());
  }

  /** Returns the number of offsets that the scan has passed, including those that compaction has emptied. */
  public long scanned() {
    return scanned;
  }

  /** Returns the number of offsets to scan in all, without the partitions whose range is still unknown. */
  public long total() {
    return scanned + parts.values().stream().mapToLong(part -> Math.max(0, part.remaining())).sum();
  }

  public int hits() {
    return hits;
  }

  /** Returns whether every partition has been scanned to its end. */
  public boolean isComplete() {
    return parts.isEmpty();
  }

  boolean hasEnded() {
    return isComplete() || hits == maxHits;
  }

  List<Integer> unfinished() {
    return List.copyOf(parts.keySet());
  }

  /** Returns the partitions whose offset ranges {@link #locate} needs. */
  List<Integer> unlocated() {
    return positions(part -> !part.located).stream().map(ReadPosition::partition).toList();
  }

  /** Applies offset ranges. The first range of a partition sets its end, which afterwards can only decrease. */
  void locate(Map<Integer, PartitionOffsets> ranges) {
    ranges.forEach((partition, range) -> {
      Part part = part(partition);
      part.located = true;
      part.end = part.end == SearchCursor.UNKNOWN ? range.end() : Math.min(part.end, range.end());
      part.next = switch (part.next) {
        case OffsetSpec.Earliest _ -> new OffsetSpec.At(range.beginning());
        case OffsetSpec.BeforeEnd(long count) -> new OffsetSpec.At(Math.max(range.beginning(), part.end - count));
        case OffsetSpec.At(long offset) -> new OffsetSpec.At(Math.max(range.beginning(), offset));
        case OffsetSpec.AtTime time -> time;
      };
    });
    dropFinished();
  }

  /** Makes {@link #locate} necessary again, because retention or a truncation may have moved the logs' ranges. */
  void forgetRanges() {
    parts.values().forEach(part -> part.located = false);
  }

  /** Returns the positions that are timestamps, for {@link #resolve}. */
  List<ReadPosition> timestamps() {
    return positions(part -> part.located && part.next instanceof OffsetSpec.AtTime);
  }

  void resolve(Map<Integer, Long> offsets) {
    offsets.forEach((partition, offset) -> part(partition).next = new OffsetSpec.At(offset));
    dropFinished();
  }

  /** Returns the positions to read. */
  List<ReadPosition> nextRead() {
    return positions(part -> part.located && part.remaining() > 0);
  }

  /** Tests the records of a read from {@link #nextRead}. */
  void scan(TopicReadResult result, Hits out) {
    if (result.lost() != null) {
      forgetRanges();
      return;
    }
    if (result.records().stream().allMatch(records -> scan(records, out))) {
      for (ReadPosition at : result.next()) {
        if (at.from() instanceof OffsetSpec.At(long reached)) {
          advance(part(at.partition()), reached); // compaction may have removed the last records of the page
        }
      }
    }
    dropFinished();
  }

  /** Returns false if the scan has stopped within the records. */
  private boolean scan(PartitionRecords page, Hits out) {
    Part part = part(page.partition());
    PackedRecords records = page.records();
    for (int i = 0; i < records.size() && records.offset(i) < part.end; i++) {
      Verdict verdict = out.test(filter, records, i);
      if (verdict != Verdict.MISS) {
        advance(part, records.offset(i));
        if (verdict == Verdict.LATER) {
          return false;
        }
        out.send(new PartitionRecords(part.partition, records.subList(i, i + 1)));
        advance(part, records.offset(i) + 1);
        if (++hits == maxHits || !out.proceed()) {
          return false;
        }
      }
    }
    if (!records.isEmpty()) {
      advance(part, records.offset(records.size() - 1) + 1);
    }
    return true;
  }

  private void advance(Part part, long to) {
    long next = Math.min(to, part.end);
    if (part.next instanceof OffsetSpec.At(long offset) && next > offset) {
      scanned += next - offset;
      part.next = new OffsetSpec.At(next);
    }
  }

  private void dropFinished() {
    parts.values().removeIf(part -> part.remaining() == 0);
  }

  private List<ReadPosition> positions(Predicate<Part> which) {
    return parts.values().stream().filter(which).map(part -> new ReadPosition(part.partition, part.next)).toList();
  }

  private Part part(int partition) {
    return Objects.requireNonNull(parts.get(partition));
  }
}
