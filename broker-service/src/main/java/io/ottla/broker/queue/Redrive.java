package io.ottla.broker.queue;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.queue.core.RedriveCursor;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One redrive request. It reads the dead-letter topic from the queue's cursor, and then reopens the originals and moves
 * the cursor in one operation. The caller must not run two redrives of a queue concurrently.
 */
final class Redrive {
  /** A request that has not reached the end of the dead-letter topic in this time reports that there is more. */
  private static final long MAX_SCAN_MS = 5_000;
  private static final int READ_BYTES = 1024 * 1024;

  private final QueueStore store;
  private final QueueServices services;
  private final QueueCall.Redrive call;
  private final QueueDefinition queue;
  private final TopicImage topic;
  private final long deadlineMs;
  private final Set<DeadLetter.Origin> found = new LinkedHashSet<>();
  private final Map<Integer, PartitionOffsets> ranges = new HashMap<>();
  private int missing;
  private boolean more;

  Redrive(QueueStore store, QueueServices services, QueueCall.Redrive call) {
    this.store = store;
    this.services = services;
    this.call = call;
    this.queue = store.definition();
    this.topic = services.topicOf(queue);
    this.deadlineMs = services.time().get().monotonicMs() + MAX_SCAN_MS;
  }

  QueueCall.Redriven run() {
    TopicImage letters = deadLetterTopic();
    RedriveCursor before = store.await(store.run((state, _) -> state.redriveCursor()));
    if (before.requestId() == call.requestId()) {
      return new QueueCall.Redriven(before.redriven(), before.missing(), before.more());
    }
    List<Long> from = before.topicId().equals(letters.id()) ? before.offsets() : List.of();
    List<Long> offsets = new ArrayList<>();
    for (int partition = 0; partition < letters.partitions().size(); partition++) {
      offsets.add(scan(letters, partition, partition < from.size() ? from.get(partition) : 0));
    }
    store.await(store.change((state, _) -> {
      found.forEach(origin -> state.partition(origin.partition()).reopen(origin.offset()));
      state.setRedriveCursor(new RedriveCursor(letters.id(), offsets, call.requestId(), found.size(), missing, more));
    }));
    return new QueueCall.Redriven(found.size(), missing, more);
  }

  private TopicImage deadLetterTopic() {
    String name = queue.settings().deadLetterTopic();
    if (name == null) {
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The " + queue.kind().label() + " " + queue.name()
          + " has no dead-letter topic, so there is nothing to redrive.");
    }
    if (QueueStore.uncommitted(store.run((state, _) -> state.isFull()))) {
      throw ErrorCode.BUSY.exception("The queue " + queue.name()
          + " has too many waiting records to redrive more. Retry when its workers have processed some.");
    }
    return services.view().image().topic(name).orElseThrow(
        () -> ErrorCode.ILLEGAL_GROUP_STATE.exception("The dead-letter topic " + name + " does not exist."));
  }

  /** Examines one partition of the dead-letter topic, and returns the first offset that is not examined. */
  private long scan(TopicImage letters, int partition, long from) {
    if (more) {
      return from;
    }
    PartitionOffsets range = services.records().offsets(letters.name(), partition);
    long offset = Math.clamp(from, range.beginning(), range.end());
    while (offset < range.end()) {
      try (HeldMemory held = services.openRead()) {
        ReadResult page = services.records().read(new ReadCommand(letters.name(), partition, new OffsetSpec.At(offset),
            READ_BYTES, 1, Integer.MAX_VALUE, 0, letters.id()), held);
        for (Record record : page.records()) {
          DeadLetter.Origin origin = DeadLetter.origin(record, queue, topic);
          more = (origin != null && found.size() + missing >= call.maxRecords())
              || services.time().get().monotonicMs() > deadlineMs;
          if (more) {
            return record.offset();
          }
          if (origin != null && exists(origin)) {
            found.add(origin);
          } else if (origin != null) {
            missing++;
          }
        }
        if (page.nextOffset() <= offset) {
          break;
        }
        offset = page.nextOffset();
      }
    }
    return offset;
  }

  private boolean exists(DeadLetter.Origin origin) {
    if (services.view().image().settings(topic).compacts()) {
      try (HeldMemory held = services.openRead()) {
        return services.read(topic, origin.partition(), origin.offset(), held) != null;
      }
    }
    PartitionOffsets range =
        ranges.computeIfAbsent(origin.partition(), partition -> services.records().offsets(topic.name(), partition));
    return origin.offset() >= range.beginning() && origin.offset() < range.end();
  }
}
