package io.ottla.broker.access;

import static io.ottla.common.security.AclOperation.DELETE;
import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.READ;
import static io.ottla.common.security.AclOperation.WRITE;

import io.ottla.broker.gateway.BatchPage;
import io.ottla.broker.gateway.OffsetLookup;
import io.ottla.broker.gateway.PartitionOffsets;
import io.ottla.broker.gateway.ProduceCommand;
import io.ottla.broker.gateway.ReadCommand;
import io.ottla.broker.gateway.ReadResult;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.gateway.RecordResult;
import io.ottla.broker.gateway.TopicReadCommand;
import io.ottla.broker.gateway.TopicReadResult;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Lets clients write and read what they may. A read that waits asks again every second, so that it ends with the right to it. */
final class AuthorizedRecords implements RecordGateway {
  private static final int ASK_AGAIN_MS = 1_000;

  private final RecordGateway records;
  private final Access access;
  private final RequestContext context;
  private final MonotonicClock clock;

  /** Passes on to {@code records} what {@code access} allows. */
  AuthorizedRecords(RecordGateway records, Access access, RequestContext context, MonotonicClock clock) {
    this.records = records;
    this.access = access;
    this.context = context;
    this.clock = clock;
  }

  private void require(AclOperation operation, String topic) {
    access.require(context, operation, ResourceType.TOPIC, topic);
  }

  @Override
  public List<RecordResult> produce(ProduceCommand command, HeldMemory memory) {
    require(WRITE, command.topic());
    return context.forwarding(() -> records.produce(command, memory));
  }

  @Override
  public ReadResult read(ReadCommand command, HeldMemory memory) {
    return waiting(command.topic(), command.timeoutMs(), memory, ms -> records.read(command.waiting(ms), memory));
  }

  @Override
  public BatchPage readBatches(ReadCommand command, HeldMemory memory) {
    return waiting(command.topic(), command.timeoutMs(), memory,
        ms -> records.readBatches(command.waiting(ms), memory));
  }

  @Override
  public TopicReadResult readTopic(TopicReadCommand command, HeldMemory memory) {
    return waiting(command.topic(), command.timeoutMs(), memory,
        ms -> records.readTopic(new TopicReadCommand(command.topic(),
            command.positions(), command.start(), command.maxBytes(), command.minBytes(), command.maxRecords(), ms,
            command.topicId()), memory));
  }

  /** Reads until a read ends before its time, or the whole time is over. */
  private <A> A waiting(String topic, int timeoutMs, HeldMemory memory, IntFunction<A> read) {
    if (!access.isLimited()) {
      return context.forwarding(() -> read.apply(timeoutMs));
    }
    long endMs = clock.millis() + timeoutMs;
    long before = memory.bytes();
    while (true) {
      require(READ, topic);
      int leftMs = (int) Math.max(0, endMs - clock.millis());
      long untilMs = clock.millis() + ASK_AGAIN_MS;
      A found = context.forwarding(() -> read.apply(Math.min(leftMs, ASK_AGAIN_MS)));
      if (leftMs <= ASK_AGAIN_MS || clock.millis() < untilMs || records.pollsEnded()) {
        require(READ, topic);
        return found;
      }
      memory.hold(before); // it is read again
    }
  }

  @Override
  public TopicReadResult look(TopicReadCommand command, HeldMemory memory) {
    require(READ, command.topic());
    return context.forwarding(() -> records.look(command, memory));
  }

  @Override
  public CompletableFuture<Object> awaitNews(TopicReadCommand command, long maxWaitMs) {
    return context.forwarding(
        () -> records.awaitNews(command, access.isLimited() ? Math.min(maxWaitMs, ASK_AGAIN_MS) : maxWaitMs));
  }

  @Override
  public Map<Integer, Long> ends(String topic, List<Integer> partitions, HeldMemory memory) {
    require(DESCRIBE, topic);
    return context.forwarding(() -> records.ends(topic, partitions, memory));
  }

  @Override
  public boolean pollsEnded() {
    return records.pollsEnded();
  }

  @Override
  public PartitionOffsets offsets(String topic, int partition) {
    require(DESCRIBE, topic);
    return context.forwarding(() -> records.offsets(topic, partition));
  }

  @Override
  public OffsetLookup offsetAt(String topic, int partition, long timestamp) {
    require(DESCRIBE, topic);
    return context.forwarding(() -> records.offsetAt(topic, partition, timestamp));
  }

  @Override
  public long deleteRecords(String topic, int partition, long offset) {
    require(DELETE, topic);
    return context.forwarding(() -> records.deleteRecords(topic, partition, offset));
  }
}
