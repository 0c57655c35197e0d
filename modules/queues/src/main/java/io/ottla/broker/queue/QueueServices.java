package io.ottla.broker.queue;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.queue.core.QueueMemory;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.random.RandomSource;
import io.ottla.common.record.Record;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the queue coordinators of a broker share.
 *
 * @param records reads and writes topics as the broker itself
 * @param admin changes metadata as the broker itself
 * @param budget the memory for cached records and for requests to webhooks
 * @param scheduler runs tasks that block, each on its own thread
 * @param lostRecords counts the records that were removed from their topic before they were settled
 * @param subscriptions the number of subscriptions that this broker runs
 */
public record QueueServices(BrokerView view, RecordGateway records, AdminGateway admin, WebhookSender webhooks,
    QueueRules rules, QueueMemory memory, MemoryBudget budget, Supplier<Now> time, RandomSource random,
    Scheduler scheduler, LongAdder lostRecords, AtomicInteger subscriptions, QueueOwners owners,
    SignatureScheme signatures, Decodings decodings) {
  /** Returns the topic of a queue, or throws QUEUE_NOT_FOUND. */
  TopicImage topicOf(QueueDefinition queue) {
    return view.image().topic(queue.topicId())
        .orElseThrow(() -> ErrorCode.QUEUE_NOT_FOUND.exception("The topic of " + queue.name() + " was deleted."));
  }

  /**
  * Opens the reservation for one read of a topic. Waiting workers can fill the share of client reads, so the read that
  * serves them must not depend on that share.
  */
  HeldMemory openRead() {
    return budget.open(MemoryUse.FORWARDED_READ);
  }

  /** Returns the record at an offset, or null if the topic no longer has it. */
  @Nullable
  Record read(TopicImage topic, int partition, long offset, HeldMemory held) {
    try {
      ReadResult result =
          records.read(new ReadCommand(topic.name(), partition, new OffsetSpec.At(offset), 1, 1, 1, 0, topic.id()),
              held);
      if (result.nextOffset() <= offset) {
        // A new leader's high watermark and last stable offset can be lower than those of its predecessor.
        throw ErrorCode.OFFSET_NOT_AVAILABLE
            .exception("Offset " + offset + " of " + topic.name() + "-" + partition + " is not readable yet.");
      }
      List<Record> found = result.records();
      return found.isEmpty() || found.getFirst().offset() != offset ? null : found.getFirst();
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.OFFSET_TRIMMED || e.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
        return null;
      }
      throw e;
    }
  }

  /** Returns the offset range of each partition whose leader responds. */
  Map<Integer, PartitionOffsets> ranges(TopicImage topic) {
    try (HeldMemory held = openRead()) {
      return records.ranges(topic.name(), IntStream.range(0, topic.partitions().size()).boxed().toList(), held);
    }
  }
}
