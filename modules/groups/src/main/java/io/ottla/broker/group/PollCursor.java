package io.ottla.broker.group;

import io.ottla.broker.group.ConsumerPoll.TopicRecords;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.tail.TailFilter;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.PackedRecords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The read positions of one {@link ConsumerPoll}, and the records that it has found at them. Not thread-safe. */
final class PollCursor {
  private final RecordGateway records;
  private final int maxBytes;
  private final int maxRecords;
  private final Isolation isolation;
  private final long rotation;
  private final SortedMap<TopicIdPartition, PartitionCursor> cursors = new TreeMap<>();
  private Assignment assignment = new Assignment(0, false, List.of());
  private List<TopicRecords> found = List.of();
  private boolean incomplete;
  private @Nullable OttlaException remoteFailure;
  private long maxHeapBytes = Long.MAX_VALUE;
  private Predicate<String> mayBeTruncated = _ -> false;

  /** The state of one partition: the last read started at offset {@code next} and stopped before {@code reached}. */
  private static final class PartitionCursor {
    private final Part part;
    private long next;
    private long reached;

    PartitionCursor(Part part, Position position) {
      this.part = part;
      this.next = position.offset();
      this.reached = next;
    }

    ReadPosition at(long offset) {
      return new ReadPosition(part.id().partition(), new OffsetSpec.At(offset));
    }
  }

  /**
   * @param rotation a non-negative random number that selects the topic and partition to read first
   */
  PollCursor(RecordGateway records, int maxBytes, int maxRecords, Isolation isolation, long rotation) {
    this.isolation = isolation;
    this.records = records;
    this.maxBytes = maxBytes;
    this.maxRecords = maxRecords;
    this.rotation = rotation;
  }

  void assign(Assignment next) {
    assignment = next;
    cursors.clear();
    for (Part part : next.parts()) {
      Position position = part.position();
      if (position != null) {
        cursors.put(part.id(), new PartitionCursor(part, position));
      }
    }
  }

  /** Leaves a partition out until the next {@link #assign}. */
  void suspend(TopicIdPartition partition) {
    cursors.remove(partition);
  }

  void limitHeap(long bytes) {
    maxHeapBytes = bytes;
  }

  void expectTruncation(Predicate<String> topics) {
    mayBeTruncated = topics;
  }

  void endAt(ToLongFunction<TopicIdPartition> ends) {
    retain((id, all) -> {
      int kept = all.size();
      while (kept > 0 && all.offset(kept - 1) >= ends.applyAsLong(id)) {
        kept--;
      }
      return kept;
    });
    cursors.forEach((id, cursor) -> {
      Position from = Objects.requireNonNull(cursor.part.position());
      cursor.reached = Math.min(cursor.reached, Math.max(from.offset(), ends.applyAsLong(id)));
    });
  }

  /** Drops the records that do not match, and ends each partition's range before its first untested record. */
  void select(TailFilter.Page page) {
    List<TopicRecords> selected = new ArrayList<>();
    for (TopicRecords topic : found) {
      List<PartitionRecords> parts = new ArrayList<>();
      for (PartitionRecords part : topic.parts()) {
        TailFilter.Selection selection = page.select(topic.topic(), part);
        parts.add(selection.matches());
        PartitionCursor cursor = cursors.get(new TopicIdPartition(topic.topicId(), part.partition()));
        if (cursor != null) {
          cursor.reached = Math.min(cursor.reached, selection.untested());
        }
      }
      selected.add(new TopicRecords(topic.topic(), topic.topicId(), parts));
    }
    found = selected;
  }

  Assignment assignment() {
    return assignment;
  }

  List<TopicRecords> found() {
    return found;
  }

  /** Returns whether the start position of some partitions is still unknown. */
  boolean lacksPositions() {
    return cursors.size() < assignment.parts().size();
  }

  /** Returns whether the last read left out a partition, so that the read should be retried soon. */
  boolean isIncomplete() {
    return incomplete;
  }

  /** Returns why the last read could not get a partition's records from the bucket, or null. */
  @Nullable
  OttlaException remoteFailure() {
    return remoteFailure;
  }

  boolean isAt(TopicIdPartition partition, long offset) {
    PartitionCursor cursor = cursors.get(partition);
    return cursor != null && cursor.next == offset;
  }

  /** Advances the positions past the offsets in which the last read found no records. */
  void skipGaps() {
    if (found.isEmpty()) {
      cursors.values().forEach(cursor -> cursor.next = cursor.reached);
    }
  }

  /**
   * Reads without waiting, and replaces the records that were found before.
   *
   * @param reset is called with the offsets that may be outside their logs
   * @return whether {@code reset} was called, so that another read may find records immediately
   */
  boolean read(HeldMemory memory, Consumer<Map<Part, Long>> reset) {
    found = new ArrayList<>();
    cursors.values().forEach(cursor -> cursor.reached = cursor.next);
    incomplete = lacksPositions();
    remoteFailure = null;
    long heldBefore = memory.bytes();
    for (List<PartitionCursor> topic : topics()) {
      long bytesLeft = maxBytes - bytes();
      long heapLeft = maxHeapBytes - Math.max(0, memory.bytes() - heldBefore);
      if (bytesLeft <= 0 || heapLeft <= 0 || count() >= maxRecords) {
        break;
      }
      try {
        TopicReadResult result = records
            .readNow(command(rotated(topic), (int) bytesLeft, maxRecords - count(), heapLeft, cursor -> cursor.next),
                memory);
        if (result.lost() == null) {
          add(topic, result);
        } else if (found.isEmpty()) {
          reset.accept(moved(topic, Set.copyOf(result.next())));
          incomplete = true;
          return true;
        }
      } catch (OttlaException e) {
        if (e.code() == ErrorCode.NOT_AUTHORIZED || e.code() == ErrorCode.ILLEGAL_GROUP_STATE
            || (e.code() == ErrorCode.BUSY && found.isEmpty())) {
          found = List.of();
          throw e;
        }
        if (e.code().isRemoteFailure()) {
          remoteFailure = e;
        }
        incomplete = true; // the topic's leaders are unavailable, or it was deleted
      }
    }
    return false;
  }

  private void add(List<PartitionCursor> topic, TopicReadResult result) {
    for (ReadPosition at : result.next()) {
      PartitionCursor cursor = cursors.get(new TopicIdPartition(topic.getFirst().part.id().topicId(), at.partition()));
      if (cursor != null && at.from() instanceof OffsetSpec.At(long offset)) {
        cursor.reached = offset;
      }
    }
    if (!result.records().isEmpty()) {
      found.add(new TopicRecords(topic.getFirst().part.topic(), result.topicId(), result.records()));
    }
    incomplete |= !result.unavailable().isEmpty();
    remoteFailure = result.remoteFailure() == null ? remoteFailure : result.remoteFailure();
  }

  /** Returns the requested offsets that the read has skipped because they are out of range. */
  private static Map<Part, Long> moved(List<PartitionCursor> topic, Set<ReadPosition> next) {
    Map<Part, Long> moved = new LinkedHashMap<>();
    topic.stream().filter(cursor -> !next.contains(cursor.at(cursor.next)))
        .forEach(cursor -> moved.put(cursor.part, cursor.next));
    return moved;
  }

  /** Returns the partitions by topic. The first topic varies between polls, so that no topic starves. */
  private List<List<PartitionCursor>> topics() {
    SortedMap<String, List<PartitionCursor>> byName = new TreeMap<>();
    cursors.values().forEach(cursor -> byName.computeIfAbsent(cursor.part.topic(), _ -> new ArrayList<>()).add(cursor));
    List<List<PartitionCursor>> topics = new ArrayList<>(byName.values());
    Collections.rotate(topics, (int) ((rotation >> 32) % Math.max(1, topics.size())));
    return topics;
  }

  /** Rotates the partitions if a page can end early, so that a backlog in the first cannot starve the others. */
  private List<PartitionCursor> rotated(List<PartitionCursor> topic) {
    List<PartitionCursor> rotated = new ArrayList<>(topic);
    if (maxRecords != Integer.MAX_VALUE || mayBeTruncated.test(topic.getFirst().part.topic())) {
      Collections.rotate(rotated, (int) (rotation % topic.size()));
    }
    return rotated;
  }

  private TopicReadCommand command(List<PartitionCursor> topic, int bytes, int count, long heapBytes,
      ToLongFunction<PartitionCursor> from) {
    Part first = topic.getFirst().part;
    return new TopicReadCommand(first.topic(),
        topic.stream().map(cursor -> cursor.at(from.applyAsLong(cursor))).toList(),
        OffsetSpec.latest(), bytes, 1, count, 1, first.id().topicId(), AccessCheck.NONE, heapBytes, isolation,
        true, true);
  }

  /** Returns a future for each topic that completes when it may have new records. The caller must complete them. */
  List<CompletableFuture<Object>> awaitRecords(long maxWaitMs) {
    List<CompletableFuture<Object>> waits = new ArrayList<>();
    for (List<PartitionCursor> topic : topics()) {
      try {
        waits.add(records.awaitRecords(command(topic, 1, Integer.MAX_VALUE, maxHeapBytes, cursor -> cursor.reached),
            maxWaitMs));
      } catch (OttlaException e) {
        incomplete = true; // the topic was deleted
      }
    }
    return waits;
  }

  /** Keeps only the first {@code count} records, and returns the range read in each partition that advances. */
  List<GroupCall.Read> keepFirst(int count) {
    int[] left = {count};
    if (count < count()) {
      retain((id, all) -> {
        int kept = Math.min(left[0], all.size());
        left[0] -= kept;
        PartitionCursor cursor = cursors.get(id);
        if (cursor != null && kept < all.size()) {
          cursor.reached = Math.min(cursor.reached, all.offset(kept));
        }
        return kept;
      });
    }
    List<GroupCall.Read> read = new ArrayList<>();
    cursors.forEach((id, cursor) -> {
      Position from = cursor.part.position();
      if (from != null && from.offset() != cursor.reached) {
        read.add(new GroupCall.Read(id, from, new Position(cursor.reached, -1)));
      }
    });
    return read;
  }

  /** Returns the offsets without records at the end of the ranges that {@link #keepFirst} has returned. */
  List<ConsumerPoll.Skip> skips(List<GroupCall.Read> delivered) {
    Map<TopicIdPartition, Long> afterRecords = new HashMap<>();
    found.forEach(topic -> topic.parts().stream().filter(part -> !part.records().isEmpty())
        .forEach(part -> afterRecords.put(new TopicIdPartition(topic.topicId(), part.partition()),
            part.records().offset(part.records().size() - 1) + 1)));
    List<ConsumerPoll.Skip> skips = new ArrayList<>();
    for (GroupCall.Read read : delivered) {
      long from = afterRecords.getOrDefault(read.partition(), read.from().offset());
      if (from < read.next().offset()) {
        skips.add(new ConsumerPoll.Skip(Objects.requireNonNull(cursors.get(read.partition())).part.topic(),
            read.partition().partition(), from, read.next().offset()));
      }
    }
    return skips;
  }

  /**
   * @param kept returns how many of a partition's records to keep, counted from the first
   */
  void retain(ToIntBiFunction<TopicIdPartition, PackedRecords> kept) {
    found = found.stream().map(topic -> new TopicRecords(topic.topic(), topic.topicId(), topic.parts().stream()
        .map(part -> new PartitionRecords(part.partition(), part.records().subList(0,
            kept.applyAsInt(new TopicIdPartition(topic.topicId(), part.partition()), part.records()))))
        .toList())).toList();
  }

  int count() {
    return parts().mapToInt(PackedRecords::size).sum();
  }

  /** Returns the key and value bytes found, plus one byte per record so that empty records also count. */
  long bytes() {
    return parts().mapToLong(part -> part.payloadBytes() + part.size()).sum();
  }

  private Stream<PackedRecords> parts() {
    return found.stream().flatMap(topic -> topic.parts().stream()).map(PartitionRecords::records);
  }
}
