package io.ottla.broker.records;

import static io.ottla.common.security.AclOperation.DELETE;
import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.READ;
import static io.ottla.common.security.AclOperation.WRITE;

import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.OffsetLookup;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.AccessCheck;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.Throttle;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Applies ACLs, quotas and per-user limits to the produce and fetch operations of one request. */
public final class AuthorizedRecords implements RecordGateway {
  /**
   * How often a waiting read checks that its client is connected if authentication and ACLs are disabled. The interval
   * is long because each check costs a request to the leader.
   */
  private static final long CONNECTION_CHECK_MS = 5_000;

  private final RecordGateway records;
  private final Access access;
  private final RequestContext context;
  private final Predicate<String> autoCreate;

  /** @param autoCreate creates an unknown topic, or returns false if the topic is not created on first use */
  public AuthorizedRecords(RecordGateway records, Access access, RequestContext context, Predicate<String> autoCreate) {
    this.autoCreate = autoCreate;
    this.records = records;
    this.access = access;
    this.context = context;
  }

  private void require(AclOperation operation, String topic) {
    access.require(context, operation, ResourceType.TOPIC, topic);
  }

  @Override
  public void admitProduce() {
    context.usage().admit(Quotas.PRODUCE);
  }

  @Override
  public AccessCheck openStream(String topic) {
    admitProduce();
    context.usage().markLongLived();
    // A stream that starts without WRITE stays open, and each of its records is rejected.
    AccessCheck check = access.allows(context, WRITE, ResourceType.TOPIC, topic)
        ? () -> require(WRITE, topic)
        : context.authentication()::revalidate;
    return () -> {
      check.run();
      for (long pauseMs = context.usage().charge(); pauseMs > 0; pauseMs -= check.untilNextMs(pauseMs)) {
        Throttle.sleep(check.untilNextMs(pauseMs));
        check.run();
      }
    };
  }

  @Override
  public List<RecordResult> produce(ProduceCommand command, HeldMemory memory) {
    admitProduce();
    context.usage().charge();
    require(WRITE, command.topic());
    try {
      return records.produce(command, memory);
    } catch (OttlaException e) {
      ProduceGuard guard = command.guard();
      if (e.code() != ErrorCode.UNKNOWN_TOPIC || (guard != null && !guard.allowsNewTopic())
          || !autoCreate.test(command.topic())) {
        throw e;
      }
      return records.produce(command, memory);
    }
  }

  @Override
  public ReadResult read(ReadCommand command, HeldMemory memory) {
    ReadCommand limited = command.limitedTo(context.usage().limitRead(command.maxBytes()));
    return fetch(command.topic(), command.timeoutMs(), check -> records.read(limited.checkedBy(check), memory));
  }

  @Override
  public BatchPage readBatches(ReadCommand command, HeldMemory memory) {
    ReadCommand limited = command.limitedTo(context.usage().limitRead(command.maxBytes()));
    return fetch(command.topic(), command.timeoutMs(), check -> records.readBatches(limited.checkedBy(check), memory));
  }

  @Override
  public TopicReadResult readTopic(TopicReadCommand command, HeldMemory memory) {
    TopicReadCommand limited = command.limitedTo(context.usage().limitRead(command.maxBytes()));
    return fetch(command.topic(), command.timeoutMs(), check -> records.readTopic(limited.checkedBy(check), memory));
  }

  /** Checks access before a read, while it waits, and before its records are returned. */
  private <A> A fetch(String topic, int timeoutMs, Function<AccessCheck, A> read) {
    AccessCheck check = new ReadCheck(topic);
    check.run();
    context.usage().admit(Quotas.CONSUME);
    if (timeoutMs > 0) {
      context.usage().markLongLived();
    }
    A found = read.apply(check);
    check.run();
    return found;
  }

  private final class ReadCheck implements AccessCheck {
    private final String topic;

    ReadCheck(String topic) {
      this.topic = topic;
    }

    @Override
    public void run() {
      require(READ, topic);
    }

    @Override
    public long untilNextMs(long waitMs) {
      return Math.min(waitMs,
          access.enforcesAcls() || access.isAuthenticationEnabled() ? INTERVAL_MS : CONNECTION_CHECK_MS);
    }

    @Override
    public boolean isClientGone() {
      return context.transport().isClientGone();
    }
  }

  @Override
  public boolean isWritten(String topic, ProduceGuard.IdempotencyKey key) {
    require(WRITE, topic);
    return records.isWritten(topic, key);
  }

  @Override
  public TopicReadResult readNow(TopicReadCommand command, HeldMemory memory) {
    require(READ, command.topic());
    return records.readNow(command, memory);
  }

  @Override
  public CompletableFuture<Object> awaitRecords(TopicReadCommand command, long maxWaitMs) {
    return records.awaitRecords(command,
        access.enforcesAcls() ? Math.min(maxWaitMs, AccessCheck.INTERVAL_MS) : maxWaitMs);
  }

  @Override
  public Map<Integer, PartitionOffsets> ranges(String topic, List<Integer> partitions, HeldMemory memory) {
    require(DESCRIBE, topic);
    return records.ranges(topic, partitions, memory);
  }

  @Override
  public RecordGateway readingFrom(ReplicaChoice replica) {
    RecordGateway chosen = records.readingFrom(replica);
    return chosen.equals(records) ? this : new AuthorizedRecords(chosen, access, context, autoCreate);
  }

  @Override
  public boolean pollsEnded() {
    return records.pollsEnded();
  }

  @Override
  public PartitionOffsets offsets(String topic, int partition) {
    require(DESCRIBE, topic);
    return records.offsets(topic, partition);
  }

  @Override
  public OffsetLookup offsetAt(String topic, int partition, long timestamp) {
    require(DESCRIBE, topic);
    return records.offsetAt(topic, partition, timestamp);
  }

  @Override
  public long deleteRecords(String topic, int partition, long offset, @Nullable UUID topicId) {
    require(DELETE, topic);
    return AuditedChanges.run(context.caller(),
        List.of("delete the records of " + topic + "-" + partition + " before offset " + offset),
        () -> records.deleteRecords(topic, partition, offset, topicId));
  }
}
