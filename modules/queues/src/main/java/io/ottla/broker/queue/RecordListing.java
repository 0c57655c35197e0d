package io.ottla.broker.queue;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.broker.queue.core.ListedRecord;
import io.ottla.broker.queue.core.ReadAhead;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One request for a page of a queue's records, with keyset pagination by partition and offset. It finds unread delayed
 * records in the topic without admitting them, so a listing takes none of the queue's memory. A page ends early if its
 * scan reaches a limit. Methods block.
 */
final class RecordListing {
  static final int MAX_READ_BYTES = 16 << 20;
  private static final int MAX_EXAMINED = 100_000;
  private static final long MAX_MS = 2_000;
  private static final int BYTES_PER_READ = 1 << 20;

  private final QueueStore store;
  private final QueueServices services;
  private final QueueCall.ListRecords call;
  private final TopicImage topic;
  private final List<ListedRecord> found = new ArrayList<>();
  private final List<Integer> unavailable = new ArrayList<>();
  private long deadlineMs;
  private int examined;
  private long readBytes;

  RecordListing(QueueStore store, QueueServices services, QueueCall.ListRecords call) {
    this.store = store;
    this.services = services;
    this.call = call;
    this.topic = services.topicOf(store.definition());
  }

  /** Returns the page, which may be revealed once the result is committed. */
  CoordinatorResult<QueueCall.Listed> run() {
    QueueCall.RecordPosition next = scan();
    return store.run((_, _) -> new QueueCall.Listed(found, next, unavailable, readBytes));
  }

  private QueueCall.@Nullable RecordPosition scan() {
    Set<ListedRecord.State> states = Set.copyOf(call.states());
    boolean withUnread = states.contains(ListedRecord.State.DELAYED);
    Map<Integer, PartitionOffsets> ranges = withUnread ? services.ranges(topic) : Map.of();
    deadlineMs = services.time().get().monotonicMs() + MAX_MS;
    for (int number : partitions()) {
      long from = number == call.from().partition() ? call.from().offset() : 0;
      if (isAtLimit()) {
        return new QueueCall.RecordPosition(number, from);
      }
      ListedRecord.Scan scan = QueueStore.uncommitted(
          store.run((state, now) -> ListedRecord.scan(state, number, from, states, call.maxRecords(), found, now)));
      examined += scan.examined();
      if (!scan.complete()) {
        return new QueueCall.RecordPosition(number, scan.next());
      }
      if (withUnread && number < topic.partitions().size()) {
        Long stopped = scanUnread(number, scan.next(), ranges.get(number));
        if (stopped != null) {
          return new QueueCall.RecordPosition(number, stopped);
        }
      }
    }
    return null;
  }

  private List<Integer> partitions() {
    List<Integer> copies = QueueStore.uncommitted(store.run((state, now) -> {
      state.expire(now);
      return ListedRecord.partitionsOfCopies(state);
    }));
    Integer only = call.partition();
    return IntStream.concat(IntStream.range(0, topic.partitions().size()), copies.stream().mapToInt(one -> one))
        .filter(number -> number >= call.from().partition() && (only == null || number == only)).boxed().toList();
  }

  /** A page that has examined nothing continues regardless of the time, so that each request makes progress. */
  private boolean isAtLimit() {
    return examined >= MAX_EXAMINED || (examined > 0
        && (readBytes >= call.maxReadBytes() || services.time().get().monotonicMs() >= deadlineMs));
  }

  /** Returns the offset at which the next page continues, or null if the partition has nothing more to list. */
  private @Nullable Long scanUnread(int number, long from, @Nullable PartitionOffsets range) {
    if (range == null) {
      unavailable.add(number);
      return null;
    }
    for (long next = Math.max(from, range.beginning()); next < range.end();) {
      if (isAtLimit()) {
        return next;
      }
      examined++;
      try (HeldMemory held = services.openRead()) {
        ReadResult read = services.records().read(new ReadCommand(topic.name(), number, new OffsetSpec.At(next),
            Math.clamp(call.maxReadBytes() - readBytes, 1, BYTES_PER_READ), 1, ReadAhead.MAX_RECORDS, 0, topic.id()),
            held);
        readBytes += read.records().stream().mapToLong(RecordListing::size).sum();
        Long surplus = addDelayed(number, read.records());
        if (surplus != null || read.nextOffset() <= next) {
          return surplus;
        }
        next = read.nextOffset();
      } catch (OttlaException e) {
        unavailable.add(number);
        return null;
      }
    }
    return null;
  }

  /** Returns the offset of the first delayed record that does not fit into the page, or null. */
  private @Nullable Long addDelayed(int number, List<Record> records) {
    long nowMs = services.time().get().scheduleMs();
    for (Record record : records) {
      long dueMs = DeliverAt.of(record.headers());
      if (dueMs > nowMs) {
        if (found.size() == call.maxRecords()) {
          return record.offset();
        }
        found.add(new ListedRecord(number, record.offset(), ListedRecord.State.DELAYED, 0, dueMs));
      }
      examined++;
    }
    return null;
  }

  private static long size(Record record) {
    return length(record.key()) + length(record.value())
        + record.headers().stream().mapToLong(header -> header.key().length() + length(header.value())).sum();
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
