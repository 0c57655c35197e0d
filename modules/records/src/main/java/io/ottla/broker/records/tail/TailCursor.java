package io.ottla.broker.records.tail;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.tail.TailEvents.Gap;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a partition's or a topic's tail. It turns read results into events, and gives each event the
 * position after it as its id. A tail that starts at an id therefore sends exactly the records after that event. The
 * class performs no I/O and is not thread-safe.
 */
public final class TailCursor {
  /** An id lists every partition, so with more partitions than this only position events have one. */
  static final int MAX_PARTITIONS_WITH_RECORD_IDS = 64;
  static final int MAX_RECORDS_WITHOUT_ID = 100;
  private static final long UNKNOWN = -1;

  private final String topic;
  private final boolean follow;
  private final Isolation isolation;
  private final SortedMap<Integer, Part> parts = new TreeMap<>();
  private long recordsLeft;
  private int eventsWithoutId;
  private int reads;
  private boolean caughtUp;
  private boolean ended;

  private static final class Part {
    private final int partition;
    private OffsetSpec next;
    /** The partition's end when the tail started. */
    private long end = UNKNOWN;
    /** The last known offset range, or null if the leader must be queried before the next read. */
    private @Nullable PartitionOffsets range;
    private boolean beyondEnd;

    Part(int partition, OffsetSpec next) {
      this.partition = partition;
      this.next = next;
    }

    long offset() {
      return next instanceof OffsetSpec.At(long offset) ? offset : UNKNOWN;
    }

    boolean isLocated() {
      return range != null && offset() != UNKNOWN;
    }

    boolean hasReachedEnd() {
      return end != UNKNOWN && offset() >= end;
    }

    ReadPosition position() {
      return new ReadPosition(partition, next);
    }
  }

  /** Reports a record that cannot be encoded at present. The position is before it, so the read can be retried. */
  static final class Deferred extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final OttlaException reason;

    Deferred(OttlaException reason) {
      super(reason.getMessage(), null, false, false);
      this.reason = reason;
    }

    OttlaException reason() {
      return reason;
    }
  }

  public TailCursor(String topic, List<ReadPosition> start, TailOptions options) {
    this.topic = topic;
    this.follow = options.follow();
    this.isolation = options.isolation();
    this.recordsLeft = options.maxRecords();
    start.forEach(at -> parts.put(at.partition(), new Part(at.partition(), at.from())));
  }

  /** Returns the position after the last event, in partition order. */
  public List<ReadPosition> position() {
    return parts.values().stream().map(Part::position).toList();
  }

  /** Adds the partitions that the topic has gained. A tail reads them from their first record. */
  void grow(int partitions) {
    for (int partition = parts.size(); follow && partition < partitions; partition++) {
      Part added = new Part(partition, new OffsetSpec.At(0));
      added.end = 0;
      parts.put(partition, added);
    }
  }

  /** Returns the partitions whose offset ranges {@link #locate} needs. */
  List<Integer> unlocated() {
    return open(part -> part.range == null || part.beyondEnd).stream().map(part -> part.partition).toList();
  }

  /** Applies offset ranges, which resolves the relative positions other than timestamps. */
  void locate(Map<Integer, PartitionOffsets> ranges) {
    ranges.forEach((partition, range) -> {
      Part part = part(partition);
      part.range = range;
      part.end = part.end == UNKNOWN ? range.end(isolation) : part.end;
      part.next = switch (part.next) {
        case OffsetSpec.Earliest _ -> new OffsetSpec.At(range.beginning());
        case OffsetSpec.BeforeEnd(long count) ->
            new OffsetSpec.At(Math.max(range.beginning(), range.end(isolation) - count));
        default -> part.next;
      };
      part.beyondEnd = part.offset() > range.end(isolation);
    });
  }

  /** Returns the positions that are timestamps, for {@link #resolve}. */
  List<ReadPosition> timestamps() {
    return open(part -> part.next instanceof OffsetSpec.AtTime).stream().map(Part::position).toList();
  }

  void resolve(Map<Integer, Long> offsets) {
    offsets.forEach((partition, offset) -> part(partition).next = new OffsetSpec.At(offset));
  }

  /** Replaces "latest" by a time in the partitions whose end is unknown, so that an id can express the position. */
  void startUnlocatedAt(long timestamp) {
    open(part -> part.next instanceof OffsetSpec.BeforeEnd)
        .forEach(part -> part.next = new OffsetSpec.AtTime(timestamp));
  }

  /** Returns whether the offset and the range of every partition are known. */
  boolean isLocated() {
    return open(part -> !part.isLocated()).isEmpty();
  }

  /** Returns the offsets that were removed at the current position. */
  public List<Gap> gaps() {
    List<Gap> gaps = new ArrayList<>();
    for (Part part : open(Part::isLocated)) {
      long beginning = Objects.requireNonNull(part.range).beginning();
      if (part.offset() < beginning) {
        gaps.add(new Gap(topic, part.partition, part.offset(), beginning));
      }
    }
    return gaps;
  }

  void begin(TailEvents events) {
    sendPosition(events);
  }

  /** Sends the events that need no records: gaps, the position when the tail has caught up, and the end. */
  void advance(TailEvents events) {
    if (ended) {
      return;
    }
    for (Gap gap : recordsLeft > 0 ? gaps() : List.<Gap>of()) {
      part(gap.partition()).next = new OffsetSpec.At(gap.to());
      events.gap(gap, nextId());
    }
    if (!caughtUp && parts.values().stream().allMatch(Part::hasReachedEnd)) {
      caughtUp = true;
      sendPosition(events);
    } else if (eventsWithoutId > 0) {
      sendPosition(events);
    }
    if (recordsLeft == 0 || (caughtUp && !follow)) {
      ended = true;
      events.end();
    }
  }

  /** Returns the positions to read. The first partition changes with each call, so that no partition starves. */
  List<ReadPosition> nextRead() {
    List<ReadPosition> positions = new ArrayList<>(
        open(part -> part.isLocated() && !part.beyondEnd).stream().map(Part::position).toList());
    Collections.rotate(positions, -reads++);
    return positions;
  }

  int recordsLeft() {
    return (int) Math.min(recordsLeft, Integer.MAX_VALUE);
  }

  /** Sends the records of a read from {@link #nextRead}, and returns whether any position has advanced. */
  boolean deliver(TopicReadResult result, TailEvents events) {
    if (result.lost() != null) {
      // The result's own positions are not used: they would skip records if the log had just grown past an offset.
      result.next().forEach(at -> part(at.partition()).range = null);
      return false;
    }
    boolean advanced = false;
    for (PartitionRecords records : result.records()) {
      advanced |= send(records, events);
    }
    for (ReadPosition at : result.next()) {
      Part part = part(at.partition());
      if (recordsLeft > 0 && at.from() instanceof OffsetSpec.At(long reached)) {
        long next = follow ? reached : Math.min(reached, part.end);
        if (next > part.offset()) { // markers, aborted records, or records that compaction has removed
          part.next = new OffsetSpec.At(next);
          eventsWithoutId++; // a client that resumes before these offsets would be told of a gap once they expire
          advanced = true;
        }
      }
    }
    advance(events);
    return advanced;
  }

  /** Sends records in as many pages as their encoded form needs, and returns whether it has sent any. */
  private boolean send(PartitionRecords records, TailEvents events) {
    int size = records.records().size();
    int from = 0;
    for (int sent = -1; sent != 0 && from < size && recordsLeft > 0; from += sent) {
      try {
        sent = sendPage(new PartitionRecords(records.partition(), records.records().subList(from, size)), events);
      } finally {
        events.endPage();
      }
    }
    return from > 0;
  }

  /** Returns the number of leading records that it has sent. */
  private int sendPage(PartitionRecords records, TailEvents events) {
    Part part = part(records.partition());
    if (!follow && records.records().offset(0) >= part.end) {
      return 0;
    }
    TailEvents.Records encoded = events.encode(topic, records);
    int index = 0;
    for (; index < records.records().size() && recordsLeft > 0; index++) {
      long offset = records.records().offset(index);
      if (!follow && offset >= part.end) {
        break;
      }
      if (offset < part.offset()) {
        throw new IllegalStateException("a read of " + topic + "-" + part.partition + " from offset " + part.offset()
            + " returned offset " + offset);
      }
      if (index == encoded.encodable()) {
        if (index > 0) {
          break;
        }
        if (eventsWithoutId > 0) {
          sendPosition(events);
        }
        OttlaException problem = encoded.problem();
        throw problem.code().retriable() ? new Deferred(problem) : problem;
      }
      part.next = new OffsetSpec.At(offset + 1);
      recordsLeft--;
      encoded.send(index, nextId());
      if (eventsWithoutId >= MAX_RECORDS_WITHOUT_ID) {
        sendPosition(events);
      }
    }
    return index;
  }

  private @Nullable List<ReadPosition> nextId() {
    if (parts.size() <= MAX_PARTITIONS_WITH_RECORD_IDS) {
      return position();
    }
    eventsWithoutId++;
    return null;
  }

  private void sendPosition(TailEvents events) {
    eventsWithoutId = 0;
    events.position(position(), caughtUp);
  }

  /** Returns the offsets at which to wait for new records. A position beyond the end waits at the end. */
  List<ReadPosition> waitPositions(List<Integer> unavailable) {
    return open(part -> part.isLocated() && !unavailable.contains(part.partition)).stream()
        .map(part -> part.beyondEnd
            ? new ReadPosition(part.partition, new OffsetSpec.At(Objects.requireNonNull(part.range).end(isolation)))
            : part.position())
        .toList();
  }

  boolean isCaughtUp() {
    return caughtUp;
  }

  boolean hasEnded() {
    return ended;
  }

  int partitions() {
    return parts.size();
  }

  /** Returns the matching partitions from which the tail may still send records. */
  private List<Part> open(Predicate<Part> filter) {
    return parts.values().stream().filter(part -> (follow || !part.hasReachedEnd()) && filter.test(part)).toList();
  }

  private Part part(int partition) {
    return Objects.requireNonNull(parts.get(partition));
  }
}
