package io.ottla.broker.queue;

import io.ottla.broker.partition.CoveringBatches;
import io.ottla.broker.queue.core.Acquired;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.RangeSettlement;
import io.ottla.broker.queue.core.ShareAction;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Turns the leases of one share fetch into batches. The leases that exceed a limit or that this broker cannot read go
 * back to their queue, and their deliveries do not count. Not thread-safe.
 */
final class ShareDeliveries {
  private final ShareServices services;
  private final OpenShareSession session;
  private final HeldMemory memory;
  private final int maxBytes;
  private final SequencedMap<TopicIdPartition, ShareResult.Delivery> deliveries = new LinkedHashMap<>();
  private final Map<UUID, List<RangeSettlement>> returned = new HashMap<>();
  private final Map<UUID, ShareCall.Outcome> outcomes = new HashMap<>();
  private final int maxRecords;
  private final int batchLimit;
  private long records;
  private long recordsLeft;
  private int bytes;

  /** @param batchLimit the number of records up to which the last queue's records may exceed {@code maxRecords} */
  ShareDeliveries(ShareServices services, OpenShareSession session, int maxRecords, int batchLimit, int maxBytes,
      HeldMemory memory) {
    this.services = services;
    this.session = session;
    this.maxRecords = maxRecords;
    this.batchLimit = batchLimit;
    this.maxBytes = maxBytes;
    this.memory = memory;
  }

  void add(ShareCall.Outcome outcome) {
    QueueDefinition queue = outcome.queue();
    recordsLeft = records < maxRecords ? batchLimit - records : 0;
    outcomes.put(queue.topicId(), outcome);
    outcome.shared().ranges().stream()
        .collect(Collectors.groupingBy(Acquired::partition, LinkedHashMap::new, Collectors.toList()))
        .forEach((number, ranges) -> addOriginals(new TopicIdPartition(queue.topicId(), number), ranges));
    outcome.shared().copies().stream().sorted(Comparator.comparingLong(copy -> copy.record().offset()))
        .collect(Collectors.groupingBy(Message::partition))
        .forEach((number, copies) -> addCopies(new TopicIdPartition(queue.topicId(), number), copies));
  }

  private void addOriginals(TopicIdPartition partition, List<Acquired> leased) {
    List<Acquired> wanted = new ArrayList<>();
    long left = recordsLeft;
    for (Acquired range : leased) {
      long count = session.state.accepts(partition, range) ? Math.min(left, range.leases().count()) : 0;
      split(partition, range, range.first() + count, wanted);
      left -= count;
    }
    CoveringBatches found = read(partition, wanted);
    List<Acquired> covered = new ArrayList<>();
    wanted.forEach(range -> split(partition, range, found.end(), covered));
    deliver(partition, found.batches(), covered);
  }

  /** After an error, the consumer fetches again, and learns of a new leader from the metadata of that request. */
  private CoveringBatches read(TopicIdPartition partition, List<Acquired> ranges) {
    CoveringBatches nothing = new CoveringBatches(ByteBuffer.allocate(0), 0);
    if (ranges.isEmpty() || (bytes > 0 && bytes >= maxBytes)) {
      return nothing;
    }
    try {
      List<CoveringBatches.Range> offsets =
          ranges.stream().map(one -> new CoveringBatches.Range(one.first(), one.last())).toList();
      CoveringBatches found = services.logs().read(partition, offsets, maxBytes - bytes, bytes == 0, memory);
      return !found.batches().hasRemaining() ? nothing
          : new CoveringBatches(LeasedRecords.of(found.batches(), offsets, memory), found.end());
    } catch (OttlaException e) {
      return nothing;
    }
  }

  /** Adds the part of a range below an offset to a list, and returns the rest to the queue. */
  private void split(TopicIdPartition partition, Acquired range, long end, List<Acquired> kept) {
    if (end > range.first()) {
      kept.add(range.slice(range.first(), Math.min(range.last(), end - 1)));
    }
    if (end <= range.last()) {
      giveBack(partition, range.slice(Math.max(range.first(), end), range.last()));
    }
  }

  /** @param copies in the order of their originals' offsets */
  private void addCopies(TopicIdPartition partition, List<Message> copies) {
    List<Acquired> ranges = new ArrayList<>();
    List<ByteBuffer> batches = new ArrayList<>();
    int size = 0;
    for (Message copy : copies) {
      Acquired range = Acquired.of(copy);
      ByteBuffer batch = batchOf(copy.record());
      if (ranges.size() < recordsLeft && (ranges.isEmpty() || ranges.getLast().last() < range.first())
          && (bytes + size == 0 || batch.remaining() <= maxBytes - bytes - size)
          && session.state.accepts(partition, range) && memory.tryAdd(2L * batch.remaining())) {
        ranges.add(range);
        batches.add(batch);
        size += batch.remaining();
      } else {
        giveBack(partition, range);
      }
    }
    ByteBuffer all = ByteBuffer.allocate(size);
    batches.forEach(all::put);
    deliver(partition, all.flip(), ranges);
  }

  private static ByteBuffer batchOf(Record record) {
    BatchBuilder builder = new BatchBuilder(0);
    if (record.timestamp() < 0) {
      builder.leaderGivesTimes(); // permits a record without a timestamp
    }
    builder.add(Math.max(-1, record.timestamp()), record.key(), record.value(), record.headers());
    ByteBuffer batch = builder.build();
    BatchFormat.stamp(batch, 0, record.offset(), -1);
    return batch;
  }

  private void deliver(TopicIdPartition partition, ByteBuffer batches, List<Acquired> ranges) {
    if (!ranges.isEmpty()) {
      deliveries.put(partition, new ShareResult.Delivery(batches, ranges));
      bytes += batches.remaining();
      long count = ranges.stream().mapToLong(range -> range.leases().count()).sum();
      records += count;
      recordsLeft -= count;
    }
  }

  private void giveBack(TopicIdPartition partition, Acquired range) {
    returned.computeIfAbsent(partition.topicId(), _ -> new ArrayList<>())
        .add(new RangeSettlement(range.leases(), ShareAction.RETURN));
  }

  /**
   * Adds the deliveries to the session, and returns them.
   *
   * @param quota charges bytes, or returns false if the user's other requests have used up the quota in the meantime
   */
  SequencedMap<TopicIdPartition, ShareResult.Delivery> finish(LongPredicate quota) {
    long nowMs = services.clock().millis();
    // A slow read, or a slow call for another topic, uses up the leases before the consumer gets them.
    withdraw(partition -> ShareAcquisition.isTooLate(settings(partition), nowMs - outcome(partition).endMs()));
    if (bytes > 0 && !quota.test(bytes)) {
      withdraw(_ -> true);
    }
    deliveries.forEach((partition, delivery) -> delivery.ranges()
        .forEach(range -> session.state.add(partition, range, outcome(partition).expiry())));
    returned.forEach(session::cleanUp);
    return deliveries;
  }

  private void withdraw(Predicate<TopicIdPartition> partitions) {
    for (TopicIdPartition partition : deliveries.keySet().stream().filter(partitions).toList()) {
      ShareResult.Delivery delivery = Objects.requireNonNull(deliveries.remove(partition));
      delivery.ranges().forEach(range -> giveBack(partition, range));
      bytes -= delivery.batches().remaining();
    }
  }

  private ShareCall.Outcome outcome(TopicIdPartition partition) {
    return Objects.requireNonNull(outcomes.get(partition.topicId()));
  }

  private QueueSettings settings(TopicIdPartition partition) {
    return outcome(partition).queue().settings();
  }
}
