package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Executes one produce request: it assigns the records to partitions, writes to all partitions concurrently, and
 * collects a result for each record. The request's own thread does this work, and sleeps until all outcomes have
 * arrived or a partition has another batch to send. Each instance is used once.
 */
public final class ProduceRequest {
  /** The copies of a batch in memory on its way to the leader: as built, as stored, as sent, and in network buffers. */
  public static final int COPIES = 4;

  private final ProduceCommand command;
  private final List<Caller> callers;
  private final TopicImage topic;
  private final ProduceRules rules;
  private final Function<TopicIdPartition, PartitionBatcher> batchers;
  private final BatchSender sender;
  private final long deadlineMs;
  private final ProducerRecords records;
  private final RecordResults results;
  private final Thread thread = Thread.currentThread();
  private final Queue<Completed> completed = new ConcurrentLinkedQueue<>();
  private final AtomicInteger outstanding = new AtomicInteger();
  private int unsettled;
  private long sizeInBytes;

  private record Completed(PartitionWrite write, AppendOutcome outcome) {}

  public ProduceRequest(ProduceCommand command, List<Caller> callers, TopicImage topic, ProduceRules rules,
      MonotonicClock clock,
      Function<TopicIdPartition, PartitionBatcher> batchers, BatchSender sender) {
    this.command = command;
    this.callers = callers;
    this.topic = topic;
    this.rules = rules;
    this.batchers = batchers;
    this.sender = sender;
    this.deadlineMs = clock.millis() + command.timeoutMs();
    this.records = ProducerRecords.of(command.records());
    this.results = new RecordResults(records.size());
  }

  /** @param timeMs the time at which the request was received, in milliseconds since the epoch */
  public List<RecordResult> run(SchemaCheck schema, long timeMs, HeldMemory memory) {
    rules.requireUnexpired(command, records, timeMs);
    Collection<PartitionWrite> writes = partitionRecords(schema);
    long batches = rules.batchMemory(sizeInBytes, writes.size());
    memory.addUpToAll(batches); // capped, so that even the largest request can run when it is alone
    try {
      writes.forEach(this::sendNext);
    } finally {
      sender.wakeUp();
    }
    while (unsettled > 0) {
      Completed next = completed.poll();
      if (next != null) {
        unsettled--;
        next.write().settle(next.outcome());
        sendNext(next.write());
        sender.wakeUp();
      } else if (thread.isInterrupted()) {
        abandon();
      } else {
        LockSupport.park(this);
      }
    }
    return results;
  }

  private void sendNext(PartitionWrite write) {
    PendingProduce produce = write.next(callers);
    if (produce == null) {
      return;
    }
    unsettled++;
    outstanding.incrementAndGet();
    produce.outcome().thenAccept(outcome -> {
      boolean hasMore = !write.endsWith(outcome);
      completed.add(new Completed(write, outcome));
      if (outstanding.decrementAndGet() == 0 || hasMore) {
        LockSupport.unpark(thread);
      }
    });
    batchers.apply(new TopicIdPartition(topic.id(), write.partition())).add(produce);
  }

  private void abandon() {
    unsettled = 0;
    for (int i = 0; i < results.size(); i++) {
      if (!results.isKnown(i)) {
        results.failed(i, new RecordResult.Failed(null, ErrorCode.INDETERMINATE,
            "The broker is stopping; the record may have been written."));
      }
    }
  }

  /** Groups the records by partition, in request order. An invalid record fails here, alone or with the request. */
  private Collection<PartitionWrite> partitionRecords(SchemaCheck schema) {
    PartitionChooser chooser = new PartitionChooser(topic.partitions().size(), ThreadLocalRandom.current());
    Map<Integer, PartitionWrite> byPartition = new LinkedHashMap<>();
    Function<Integer, PartitionWrite> begin = number -> new PartitionWrite(number, records, command.acks(), rules,
        deadlineMs, results);
    for (int i = 0; i < records.size(); i++) {
      sizeInBytes += records.maxSizeInBatch(i);
      int partition = chooser.choose(records, i);
      RecordResult.Failed rejection = rules.rejection(records, i, partition, schema, command.handling());
      if (rejection == null) {
        byPartition.computeIfAbsent(partition, begin).add(i);
      } else if (command.validation() == Validation.ALL_FIRST) {
        throw invalid(i, rejection);
      } else {
        results.failed(i, rejection);
      }
    }
    return byPartition.values();
  }

  /** Returns the error of a request that fails as a whole because of one record. */
  public static OttlaException invalid(int index, RecordResult.Failed rejection) {
    return rejection.code()
        .exception("Record " + index + " is invalid, so no record was written. " + rejection.message());
  }
}
