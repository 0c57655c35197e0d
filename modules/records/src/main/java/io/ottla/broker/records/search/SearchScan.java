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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a search: the offsets that remain in each partition, and the counts. A position moves past a
 * record only after the record has been tested, and sent if it matches, so a search that continues at {@link #cursor}
 * has no gaps and no repeats. The class performs no I/O and is not thread-safe.
 */
public abstract sealed class SearchScan permits ForwardScan, BackwardScan {
  private final UUID topicId;
  private final SearchQuery query;
  /** The unfinished partitions. */
  private final SortedMap<Integer, Part> parts = new TreeMap<>();
  private long scanned;
  private int hits;

  /** The offsets of one partition that remain. */
  static final class Part {
    final int partition;
    OffsetSpec next;
    long end;
    /** Whether this request has stopped waiting for the partition. */
    boolean skipped;
    /** Whether the position has been checked against the leader's offset range. */
    private boolean located;
    /** The query's end time, until it has been applied to the end. */
    private OffsetSpec.@Nullable AtTime endTime;

    Part(SearchCursor.Range range, OffsetSpec.@Nullable AtTime endTime) {
      this.partition = range.partition();
      this.next = range.next();
      this.end = range.end();
      this.endTime = endTime;
    }

    boolean isReadable() {
      return located && endTime == null && remaining() > 0;
    }

    /** Returns the number of offsets left, or -1 if it is unknown. */
    long remaining() {
      return end != SearchCursor.UNKNOWN && next instanceof OffsetSpec.At(long offset) ? Math.max(0, end - offset) : -1;
    }
  }

  /** @param positions empty if no partition can be read at present */
  record Read(List<ReadPosition> positions, int maxRecords) {}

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

  SearchScan(SearchCursor start, SearchQuery query) {
    this.topicId = start.topicId();
    this.query = query;
    start.ranges().forEach(range -> parts.put(range.partition(), new Part(range, query.endTime())));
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
    return hits == query.maxHits() || active().findAny().isEmpty();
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
      long end = range.end(query.isolation());
      part.end = part.end == SearchCursor.UNKNOWN ? end : Math.min(part.end, end);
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

  /** Returns the start or end times that {@link #resolve} needs as offsets, at most one for each partition. */
  List<ReadPosition> timestamps() {
    return active().filter(part -> part.located && (part.endTime != null || part.next instanceof OffsetSpec.AtTime))
        .map(part -> new ReadPosition(part.partition, part.endTime == null ? part.next : part.endTime)).toList();
  }

  void resolve(Map<Integer, Long> offsets) {
    offsets.forEach((partition, offset) -> {
      Part part = part(partition);
      if (part.endTime == null) {
        part.next = new OffsetSpec.At(offset);
      } else {
        part.end = Math.min(part.end, offset);
        part.endTime = null;
      }
    });
    dropFinished();
  }

  /** Returns the unfinished partitions that cannot be read at present. */
  List<Integer> unreadable() {
    return parts.values().stream().filter(part -> part.skipped || !part.isReadable()).map(part -> part.partition)
        .toList();
  }

  /** Returns the value of the query parameter {@code order} that selects this scan. */
  public abstract String order();

  abstract Read nextRead();

  /** Tests the records of a read from {@link #nextRead}. */
  void scan(TopicReadResult result, Hits out) {
    if (result.lost() != null) {
      forgetRanges();
      return;
    }
    test(result, out);
    dropFinished();
  }

  abstract void test(TopicReadResult result, Hits out);

  /** Returns a number that increases with every useful read, even if the cursor does not move. */
  long work() {
    return scanned;
  }

  /** Leaves the partitions for which the scan is waiting to a later request. Returns whether any others remain. */
  boolean skipStalled() {
    return false;
  }

  SearchQuery query() {
    return query;
  }

  void send(Part part, PackedRecords records, int index, Hits out) {
    out.send(new PartitionRecords(part.partition, records.subList(index, index + 1)));
    hits++;
  }

  /** Marks the offsets below this one as scanned. */
  void raiseStart(Part part, long to) {
    long next = Math.min(to, part.end);
    if (part.next instanceof OffsetSpec.At(long offset) && next > offset) {
      scanned += next - offset;
      part.next = new OffsetSpec.At(next);
    }
  }

  /** Marks this offset and the higher ones as scanned. */
  void lowerEnd(Part part, long to) {
    long passed = Math.clamp(part.end - to, 0, part.remaining());
    scanned += passed;
    part.end -= passed;
  }

  private void dropFinished() {
    parts.values().removeIf(part -> part.remaining() == 0);
  }

  /** Returns the unfinished partitions that this request has not skipped. */
  Stream<Part> active() {
    return parts.values().stream().filter(part -> !part.skipped);
  }

  List<ReadPosition> positions(Predicate<Part> which) {
    return active().filter(which).map(part -> new ReadPosition(part.partition, part.next)).toList();
  }

  Part part(int partition) {
    return Objects.requireNonNull(parts.get(partition));
  }
}
