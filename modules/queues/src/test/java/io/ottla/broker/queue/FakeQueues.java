package io.ottla.broker.queue;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.FakeLeadership;
import io.ottla.broker.coordinator.HostedStateTopic;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.queue.core.QueueMemory;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.RegistryAccess;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.random.RandomSource;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.AlterQueueRequest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** The real queue coordinators of broker 1, on a state partition in memory and a clock that tests advance. */
public final class FakeQueues implements AutoCloseable {
  private static final UUID STATE_TOPIC = new UUID(6, 6);

  private final BrokerView view;
  private final Consumer<List<MetadataRecord>> metadata;
  private final AtomicLong skippedMs = new AtomicLong();
  private final RandomSource random = new SecureRandomSource();
  private final MemoryBudget budget = new MemoryBudget(256L << 20);
  private final QueueCoordinators coordinators;
  private volatile FakeLeadership leadership = new FakeLeadership(0, List.of());
  private volatile boolean failing;
  private volatile WebhookSender webhooks =
      (_, _, _, _) -> new WebhookSender.Result(503, "The receiver responded with 503.", 0);
  private volatile BiPredicate<Caller, Integer> mayReadSchema = (_, _) -> true;

  /** @param metadata applies records to the image that {@code view} returns */
  public FakeQueues(BrokerView view, RecordGateway records, AdminGateway admin,
      Consumer<List<MetadataRecord>> metadata) {
    this.view = view;
    this.metadata = metadata;
    coordinators = new QueueCoordinators(new QueueServices(view, records, admin,
        (subscription, webhook, content, message) -> webhooks.send(subscription, webhook, content, message),
        new QueueRules(), new QueueMemory(64 << 20), budget, this::now, random, Scheduler.THREADS,
        new LongAdder(), new AtomicInteger(), new QueueOwners(OwnerFixtures.SECURED), new Ed25519(),
        new Decodings(view, RegisteredSchemas.of(view), (reader, id) -> mayReadSchema.test(reader, id))),
        new HostedStateTopic(InternalTopic.QUEUES, view, _ -> leadership), (_, task) -> task.run(),
        () -> now().monotonicMs());
  }

  /** Replaces the receiver of all subscriptions, and applies the registry's ACLs to their records. */
  public void postTo(WebhookSender receiver, RegistryAccess access) {
    webhooks = receiver;
    mayReadSchema = access::mayRead;
  }

  private Now now() {
    return new Now(System.nanoTime() / 1_000_000 + skippedMs.get(), System.currentTimeMillis() + skippedMs.get());
  }

  /** Stores or deletes a definition, and creates the state topic first if it does not exist. */
  public void alter(AlterQueueRequest request) {
    if (view.image().topic(InternalTopic.QUEUES).isEmpty()) {
      metadata.accept(List.of(new MetadataRecord.TopicRecord(STATE_TOPIC, InternalTopic.QUEUES.usualName()),
          new MetadataRecord.PartitionRecord(STATE_TOPIC, 0,
              PartitionState.created(List.of(1), List.of(1), List.of(new UUID(1, 1)))),
          new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, InternalTopic.QUEUES.idSetting(),
              STATE_TOPIC.toString())));
    }
    metadata.accept(List.of(request.action() == AlterQueueRequest.Action.DELETE
        ? new MetadataRecord.RemoveQueue(request.definition().name(), request.definition().topicId())
        : new MetadataRecord.QueueRecord(request.definition())));
    skip(0);
  }

  /** Takes all memory that clients' reads can get, as waiting workers do, until the result is closed. */
  public HeldMemory exhaustClientReads() {
    HeldMemory held = budget.open(MemoryUse.READ);
    held.hold(held.available());
    held.holdAnyway(held.bytes() + budget.limit() / 32); // the part that only small reservations get
    return held;
  }

  /** Advances the coordinator's clock and runs its timers. */
  public synchronized void skip(long ms) {
    skippedMs.addAndGet(ms);
    coordinators.runtime().round();
  }

  /** Replaces the coordinator with one that knows only the stored state. */
  public synchronized void failOver() {
    leadership = leadership.next();
    metadata.accept(
        List.of(new MetadataRecord.PartitionChange(STATE_TOPIC, 0, null, null, null, null, null, null, 1, null, null)));
    skip(0);
  }

  /** Makes all requests to the coordinator fail with an unknown outcome that the router does not retry. */
  public void setFailing(boolean fails) {
    failing = fails;
  }

  public CoordinatorRouter<QueueCalls> router() {
    QueueCalls local = new QueueCalls() {
      @Override
      public <A> CompletableFuture<A> call(QueueCall<A> call, long timeoutMs, HeldMemory memory) {
        skip(0); // in place of the broker's timer thread
        return failing ? CompletableFuture.failedFuture(ErrorCode.INTERNAL.exception("No response."))
            : coordinators.call(call, timeoutMs, memory);
      }
    };
    return new CoordinatorRouter<>(InternalTopic.QUEUES, view, local, _ -> {
      throw new AssertionError("Broker 1 coordinates every queue.");
    }, MonotonicClock.system());
  }

  @Override
  public void close() {
    coordinators.close();
  }
}
