package io.ottla.broker.queue;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.HostedStateTopic;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.broker.queue.core.QueueMemory;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.random.RandomSource;
import io.ottla.common.security.Caller;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The production queue coordinators and their runtime, on one thread. A test decides when time passes, when a task runs
 * and when a record is committed.
 */
public final class SimQueueBroker implements BrokerView {
  public static final int PARTITIONS = 2;
  static final UUID STATE = new UUID(6, 6);
  static final UUID WORK = new UUID(7, 7);
  private static final UUID DEAD = new UUID(8, 8);

  public final SimStateLog log = new SimStateLog();
  public final SimTopics topics = new SimTopics();
  /** The true time. */
  public long timeMs = 1_000_000_000;
  /** Receives the attempts of subscriptions. */
  public WebhookSender webhooks = (_, _, _, _) -> new WebhookSender.Result(204, "", 0);
  /** Receives the coordinators' requests to the controller. */
  Consumer<Object> admin = request -> {
    throw new UnsupportedOperationException(request.toString());
  };
  final QueueMemory memory = new QueueMemory(64 << 20);
  boolean outdated;
  BiPredicate<Caller, Integer> mayReadSchema = (_, _) -> true;
  private final QueueRules rules;
  private final QueueOwners owners;
  private final SignatureScheme signatures;
  private final Random random = new Random(0);
  private final List<Task> tasks = new ArrayList<>();
  private MetadataImage image = MetadataImage.EMPTY;
  private long monotonicOriginMs;
  private QueueCoordinators coordinators;

  private record Task(long dueMs, Runnable action) {}

  public SimQueueBroker(QueueRules rules) {
    this(rules, new QueueOwners(OwnerFixtures.SECURED));
  }

  public SimQueueBroker(QueueRules rules, QueueOwners owners) {
    this(rules, owners, new SimSignatures());
  }

  SimQueueBroker(QueueRules rules, QueueOwners owners, SignatureScheme signatures) {
    this.signatures = signatures;
    this.rules = rules;
    this.owners = owners;
    UUID directory = new UUID(1, 1);
    PartitionState led = PartitionState.created(List.of(1), List.of(1), List.of(directory));
    change(new MetadataRecord.RegisterBroker(1, new UUID(0, 1), List.of(directory), List.of(), null, new TreeMap<>()),
        MetadataRecord.BrokerChange.unfence(1, 1),
        new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4),
        new MetadataRecord.TopicRecord(STATE, InternalTopic.QUEUES.usualName()),
        new MetadataRecord.PartitionRecord(STATE, 0, led),
        new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, InternalTopic.QUEUES.idSetting(), STATE.toString()),
        new MetadataRecord.TopicRecord(WORK, SimTopics.WORK), new MetadataRecord.PartitionRecord(WORK, 0, led),
        new MetadataRecord.PartitionRecord(WORK, 1, led), new MetadataRecord.TopicRecord(DEAD, SimTopics.DEAD),
        new MetadataRecord.PartitionRecord(DEAD, 0, led));
    coordinators = start(0);
  }

  private QueueCoordinators start(long skewMs) {
    long originMs = monotonicOriginMs += 777_777;
    Supplier<Now> time = () -> new Now(timeMs - originMs, timeMs + skewMs);
    Scheduler scheduler = (delayMs, action) -> tasks.add(new Task(timeMs + delayMs, action));
    QueueServices services = new QueueServices(this, topics, adminGateway(),
        (subscription, webhook, content, message) -> webhooks.send(subscription, webhook, content, message),
        rules, memory, MemoryBudget.unlimited(), time, randomSource(), scheduler, new LongAdder(),
        new AtomicInteger(), owners, signatures,
        new Decodings(this, RegisteredSchemas.of(this), (reader, id) -> mayReadSchema.test(reader, id)));
    return new QueueCoordinators(services, new HostedStateTopic(InternalTopic.QUEUES, this, _ -> log.lead()), scheduler,
        () -> time.get().monotonicMs());
  }

  private RandomSource randomSource() {
    return new RandomSource() {
      @Override
      public int nextInt(int bound) {
        return random.nextInt(bound);
      }

      @Override
      public long nextLong() {
        return random.nextLong();
      }
    };
  }

  private AdminGateway adminGateway() {
    Class<AdminGateway> type = AdminGateway.class;
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, arguments) -> {
      admin.accept(arguments[0]);
      return null;
    }));
  }

  public void change(MetadataRecord... records) {
    image = MetadataDelta.apply(image, image.index() + 1, 1, List.of(records));
  }

  public QueueCall.Target create(String name, QueueSettings settings) {
    return put(define(name, settings, null));
  }

  /** Returns the first revision of a queue, or of a subscription if it has a webhook. */
  public QueueDefinition define(String name, QueueSettings settings, @Nullable Webhook webhook) {
    return new QueueDefinition(name, new UUID(9, image.index()), 1, WORK, 0, "earliest", 0, List.of(), settings,
        webhook).signingWith(signatures.newKeys(randomSource(), false));
  }

  public QueueCall.Target put(QueueDefinition queue) {
    change(new MetadataRecord.QueueRecord(queue));
    return QueueCall.Target.of(queue);
  }

  public <A> CompletableFuture<A> call(QueueCall<A> call) {
    return coordinators.call(call, 0, HeldMemory.unlimited());
  }

  /** Returns the production holds. The interceptor is given each request with its response, and can replace that. */
  QueueHolds holds(BiFunction<QueueCall<?>, CompletableFuture<?>, CompletableFuture<?>> interceptor) {
    QueueCalls local = new QueueCalls() {
      @Override
      @SuppressWarnings("unchecked") // an interceptor keeps the type of the response
      public <A> CompletableFuture<A> call(QueueCall<A> call, long timeoutMs, HeldMemory held) {
        return (CompletableFuture<A>) interceptor.apply(call, SimQueueBroker.this.call(call));
      }
    };
    return new QueueHolds(this, new CoordinatorRouter<>(InternalTopic.QUEUES, this, local, _ -> local, () -> timeMs));
  }

  void setGraceMs(long graceMs) {
    configure(TopicConfigs.RETENTION_QUEUE_GRACE_MS, Long.toString(graceMs));
  }

  /** Changes a setting of the queues' topic. */
  void configure(String name, String value) {
    change(new MetadataRecord.ConfigRecord(ConfigResource.topic(SimTopics.WORK), name, value));
  }

  @Override
  public boolean outdated() {
    return outdated;
  }

  /** Schedules the runtime's tasks that load and tick the coordinator. */
  public void round() {
    coordinators.runtime().round();
  }

  /**
   * Runs one task that is due, and returns false if there is none.
   *
   * @param choice chooses an index below the number of due tasks
   */
  public boolean runTask(IntUnaryOperator choice) {
    List<Task> due = tasks.stream().filter(task -> task.dueMs() <= timeMs).toList();
    if (due.isEmpty()) {
      return false;
    }
    Task task = due.get(choice.applyAsInt(due.size()));
    tasks.remove(task);
    task.action().run();
    return true;
  }

  /** Runs tasks in order until none is due. */
  public void runTasks() {
    for (int count = 0; runTask(_ -> 0); count++) {
      if (count > 10_000) {
        throw new AssertionError("The coordinator's tasks never end.");
      }
    }
  }

  /**
   * Replaces the coordinator with one that has its own clocks, and that loads its state in the next round.
   *
   * @param lost the number of uncommitted records that the new leader lacks
   * @param skewMs the lead of the new coordinator's wall clock
   * @param crash whether the tasks of the former coordinator are dropped; otherwise they may still run
   */
  public void failOver(int lost, long skewMs, boolean crash) {
    log.elect(lost);
    change(new MetadataRecord.PartitionChange(STATE, 0, null, null, null, null, null, null, 1, null, null));
    coordinators.close();
    if (crash) {
      tasks.clear();
    }
    coordinators = start(skewMs);
  }

  /** Commits the log, and returns the counts of each queue that is being served. */
  public List<QueueCounts> counts() {
    log.onWait = log::commitAll;
    List<QueueCounts> counts = coordinators.queues().stream().map(queue -> queue.status().counts()).toList();
    log.onWait = () -> {};
    return counts;
  }

  QueueCoordinators coordinators() {
    return coordinators;
  }

  @Override
  public int brokerId() {
    return 1;
  }

  @Override
  public long brokerEpoch() {
    return 1;
  }

  @Override
  public String clusterId() {
    return "simulated";
  }

  @Override
  public MetadataImage image() {
    return image;
  }

  @Override
  public boolean awaitIndex(long index, Duration timeout) {
    return image.index() >= index;
  }
}
