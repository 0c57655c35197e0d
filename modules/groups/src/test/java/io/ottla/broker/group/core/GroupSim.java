package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.SimGroupRuntime;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.TopicOrigin;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic simulation of one group on the production runtime, shard and state machine. Each change of the
 * coordinator loses some uncommitted records. The old coordinator continues until its replica fetches from the new
 * leader, and the new one starts with older topics and receives requests while it loads. Consumers pause, crash, lose
 * responses, and send commits and confirmations that arrive late; topics grow, and are deleted and re-created. The
 * checks use only the responses that consumers receive, and nothing inside the coordinator.
 */
final class GroupSim {
  /** An invariant does not hold. */
  static final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    Violation(String message) {
      super(message);
    }
  }

  /** Makes the coordinator's context, perhaps with an injected bug. */
  interface Contexts {
    CoordinatorContext make(long logEndOffset, StateLog log, GroupSettings settings);
  }

  /** The kinds of members in a run. A mixed group starts as a classic group and is converted later. */
  enum Members {
    HTTP,
    CLASSIC,
    KIP_848,
    MIXED
  }

  static final String GROUP = "g";
  static final long SESSION_MS = 600;
  static final long HEALED_MS = 8_000;
  private static final long LAST_RECORD_MS = 9_000;
  private static final long END_MS = 13_000;
  static final GroupSettings SETTINGS = new GroupSettings(SESSION_MS, 2_000, 1 << 30, 50, 1 << 24);

  private record Event(long atMs, long order, Runnable action) {}

  private final long seed;
  private final Random random;
  private long polls;
  private final Contexts contexts;
  private final PriorityQueue<Event> events = new PriorityQueue<>(
      Comparator.comparingLong(Event::atMs).thenComparingLong(Event::order));
  private final List<FakeTopics> topics = new ArrayList<>();
  private final Map<TopicIdPartition, Integer> ends = new TreeMap<>();
  private final boolean beginsAtEnd;
  private final Members members;
  private final boolean cooperative;
  private final long conversionMs;
  private final List<String> trace = new ArrayList<>();
  private final GroupChecks checks = new GroupChecks(this);
  private SimLeader leader;
  private @Nullable SimLeader deposed;
  /** The highest of all high watermarks: what no leader lacks. */
  private long committed;
  private boolean respondsBeforeCommit;
  /** The first failure of an action. The runtime and the futures would otherwise swallow it. */
  private @Nullable Throwable failure;
  private long nowMs;
  private long order;
  private long nextTopicId = 1;
  private int consumers;
  /** The index of the oldest topics with which a coordinator may start. */
  private int oldestKnown;

  GroupSim(long seed, Contexts contexts) {
    this(seed, contexts, Members.HTTP);
  }

  GroupSim(long seed, Contexts contexts, Members members) {
    this.seed = seed;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 5);
    this.contexts = contexts;
    this.members = members;
    // A Kafka consumer does not store where it has started, so it may skip records if it starts at the end.
    this.beginsAtEnd = random.nextInt(3) == 0 && members == Members.HTTP;
    this.cooperative = seed % 2 == 0;
    this.conversionMs = members == Members.MIXED ? 300 + random.nextInt(4_000) : 0;
    topics.add(FakeTopics.NONE.with("a", nextTopicId++, 1 + random.nextInt(5)).with("b", nextTopicId++, 2));
    this.leader = elect(1, List.of(), 0);
  }

  /** Injects a bug at the runtime's port: the leadership reports every offset as committed immediately. */
  GroupSim respondingBeforeCommit() {
    respondsBeforeCommit = true;
    return this;
  }

  boolean respondsBeforeCommit() {
    return respondsBeforeCommit;
  }

  /** Runs to the end; returns how many records were processed. */
  int run() {
    at(0, this::replicate);
    at(0, this::produce);
    at(0, this::tick);
    at(0, this::followMetadata);
    at(500, this::fault);
    for (int i = 0; i < 3; i++) {
      startConsumer(random.nextInt(300));
    }
    if (members == Members.MIXED) {
      at(conversionMs, () -> startModernConsumer(0));
    }
    runFor(END_MS);
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure != null) {
      throw new IllegalStateException("seed " + seed + " has failed", failure);
    }
    CoordinatorResult.Result<GroupDescription> last = peek(leader, (groups, now) -> groups.describe(GROUP, now));
    if (members != Members.HTTP
        && !(last instanceof CoordinatorResult.Accepted<GroupDescription>(GroupDescription group)
            && group.state() == GroupDescription.State.STABLE)) {
      throw violation("I48: the group has not converged: " + last);
    }
    return checks.delivered(topics.getLast(), END_MS - 500);
  }

  /** Runs the events of a period. An action that blocks calls this method too, so calls can be nested. */
  void runFor(long periodMs) {
    long untilMs = nowMs + periodMs;
    while (failure == null && !events.isEmpty() && events.element().atMs() <= untilMs) {
      Event next = events.remove();
      nowMs = next.atMs();
      guarded(next.action());
    }
    nowMs = Math.max(nowMs, untilMs);
  }

  /** Runs an action, and ends the simulation if it fails. */
  void guarded(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | AssertionError e) {
      failure = failure == null ? e : failure;
    }
  }

  GroupChecks checks() {
    return checks;
  }

  List<String> trace() {
    return trace;
  }

  // ---- world of the consumers

  long nextPoll() {
    return ++polls;
  }

  Random random() {
    return random;
  }

  long nowMs() {
    return nowMs;
  }

  boolean healed() {
    return nowMs >= HEALED_MS;
  }

  Now now() {
    return new Now(nowMs, nowMs);
  }

  /** The coordinator, or the one before it, as whoever passes on a call believes. */
  SimLeader route() {
    SimLeader old = deposed;
    return old != null && random.nextBoolean() ? old : leader;
  }

  void after(long delayMs, Runnable action) {
    at(nowMs + delayMs, action);
  }

  private void at(long atMs, Runnable action) {
    events.add(new Event(atMs, order++, action));
  }

  void log(String line) {
    trace.add(nowMs + " " + line);
    if (trace.size() > 80) {
      trace.removeFirst();
    }
  }

  Violation violation(String what) {
    return new Violation("seed " + seed + " at " + nowMs + " ms: " + what + "\n" + String.join("\n", trace));
  }

  void startConsumer(long delayMs) {
    switch (members) {
      case HTTP -> startHttpConsumer(delayMs);
      case CLASSIC -> startClassicConsumer(delayMs);
      case KIP_848 -> startHeartbeatConsumer(delayMs);
      case MIXED -> {
        if (nowMs < conversionMs || random.nextInt(3) == 0) {
          startClassicConsumer(delayMs);
        } else {
          startModernConsumer(delayMs);
        }
      }
    }
  }

  private void startModernConsumer(long delayMs) {
    if (random.nextBoolean()) {
      startHttpConsumer(delayMs);
    } else {
      startHeartbeatConsumer(delayMs);
    }
  }

  private void startClassicConsumer(long delayMs) {
    after(delayMs, new SimClassicConsumer(this, instanceId(), cooperative)::join);
  }

  private void startHeartbeatConsumer(long delayMs) {
    after(delayMs, new SimHeartbeatConsumer(this, instanceId())::join);
  }

  private @Nullable String instanceId() {
    return random.nextInt(3) == 0 ? nextName("static") : null;
  }

  String nextName(String prefix) {
    return prefix + ++consumers;
  }

  FakeTopics topics() {
    return topics.getLast();
  }

  boolean isCurrent(SimLeader at) {
    return at == leader;
  }

  private void startHttpConsumer(long delayMs) {
    SimConsumer consumer = new SimConsumer(this, "c" + ++consumers, random.nextBoolean());
    after(delayMs, consumer::create);
  }

  /** Sends a request to a leader's runtime. The result is null if the outcome is unknown. */
  <A> void call(SimLeader at, GroupCall<A> call, Consumer<CoordinatorResult.@Nullable Result<A>> then) {
    // Both the runtime and the state machine reject requests during a load, and each must do so without the other.
    CompletableFuture<A> response = random.nextBoolean() ? at.runtime().call(call) : at.runtime().callShard(call);
    var _ = response.whenComplete((_, _) -> guarded(() -> then.accept(resultOf(response))));
  }

  /** Runs an operation in a leader's shard, and returns its result without waiting for the commit. */
  <A> CoordinatorResult.Result<A> peek(SimLeader at,
      BiFunction<GroupCoordinator, Now, CoordinatorResult<A>> operation) {
    return Objects.requireNonNull(resultOf(at.runtime().callShard(GroupCall.Local.immediate(GROUP,
        (groups, now) -> new CoordinatorResult<>(operation.apply(groups, now).result(), 0, false)))));
  }

  private <A> CoordinatorResult.@Nullable Result<A> resultOf(CompletableFuture<A> response) {
    if (!response.isCompletedExceptionally()) {
      return new CoordinatorResult.Accepted<>(response.resultNow());
    }
    OttlaException error = (OttlaException) response.exceptionNow();
    if (error.code() == ErrorCode.INTERNAL) {
      throw new IllegalStateException("the coordinator has failed; its log has the cause", error);
    }
    return error.code().outcome() == Outcome.REFUSED
        ? new CoordinatorResult.Rejected<>(error.code(), String.valueOf(error.getMessage()))
        : null;
  }

  /** The name of a topic that lives. */
  Optional<String> topicName(TopicIdPartition partition) {
    return topics.getLast().topic(partition.topicId()).map(Topics.Topic::name);
  }

  /** Returns the id of the current topic that has the name of this partition's topic, which may be deleted. */
  UUID currentTopicId(TopicIdPartition partition) {
    return topics.getLast().topic(originalName(partition)).orElseThrow().id();
  }

  String originalName(TopicIdPartition partition) {
    return original(partition).name();
  }

  /** Returns the topic of a partition, even if it is deleted. */
  Topics.Topic original(TopicIdPartition partition) {
    return topics.stream().flatMap(known -> known.topic(partition.topicId()).stream()).findFirst().orElseThrow();
  }

  /** What the consumers' reset policy says. */
  Position start(TopicIdPartition partition) {
    long start = beginsAtEnd ? end(partition) : 0;
    checks.onStart(partition, start);
    return new Position(start, -1);
  }

  /** Whether a partition was created during the run, so that a group may start at 0 whatever its policy is. */
  boolean isNew(TopicIdPartition partition) {
    return partition.partition() >= topics.getFirst().topic(partition.topicId()).map(Topics.Topic::partitions)
        .orElse(0);
  }

  /** The end of a partition's log. */
  int end(TopicIdPartition partition) {
    return ends.getOrDefault(partition, 0);
  }

  // ---- coordinators

  private SimLeader elect(int epoch, List<Record> log, long highWatermark) {
    SimLeader elected = new SimLeader(this, epoch, log, highWatermark, contexts);
    int known = Math.max(oldestKnown, topics.size() - 1 - random.nextInt(2));
    elected.runtime().onTopics(topics.get(known), known);
    return elected;
  }

  private void changeCoordinator() {
    endDeposed();
    List<Record> log = leader.log();
    int kept = (int) committed + random.nextInt(log.size() - (int) committed + 1);
    log("coordinator changes, " + (log.size() - kept) + " records are lost");
    deposed = leader;
    // A new leader may not know how far the old one had committed, until its followers have fetched.
    leader = elect(leader.epoch() + 1, log.subList(0, kept),
        committed - random.nextInt(Math.min(10, (int) committed + 1)));
  }

  private void endDeposed() {
    SimLeader old = deposed;
    deposed = null;
    if (old != null) {
      old.end();
    }
  }

  /** The high watermark of a new leader moves only when the old one's replica fetches from it, and so knows. */
  private void replicate() {
    if (deposed == null || random.nextInt(healed() ? 2 : 20) == 0) {
      endDeposed();
      int end = leader.log().size();
      long highWatermark = leader.highWatermark() + random.nextInt(end - (int) leader.highWatermark() + 1);
      if (random.nextBoolean()) {
        highWatermark = end;
      }
      committed = Math.max(committed, highWatermark);
      leader.advance(highWatermark);
    }
    boolean stalls = !healed() && random.nextInt(20) == 0;
    after(1 + random.nextInt(stalls ? 300 : healed() ? 3 : 15), this::replicate);
  }

  private void followMetadata() {
    leader.runtime().onTopics(topics.getLast(), topics.size() - 1);
    if (deposed != null) {
      deposed.runtime().round();
    }
    after(5 + random.nextInt(50), this::followMetadata);
  }

  /** Runs the timer more often than the shard does, because the simulated sessions are much shorter than real ones. */
  private void tick() {
    peek(leader, (groups, now) -> {
      groups.tick(now).values().forEach(cause -> guarded(() -> {
        throw cause;
      }));
      return new CoordinatorResult<>(new CoordinatorResult.Accepted<>(true), 0, false);
    });
    after(50 + random.nextInt(300), this::tick);
  }

  // ---- data and faults

  private void produce() {
    for (Topics.Topic topic : topics.getLast().byName().values()) {
      TopicIdPartition partition = new TopicIdPartition(topic.id(), random.nextInt(topic.partitions()));
      ends.merge(partition, random.nextInt(4), Integer::sum);
    }
    if (nowMs < LAST_RECORD_MS) {
      after(5 + random.nextInt(30), this::produce);
    }
  }

  private void fault() {
    FakeTopics known = topics.getLast();
    switch (random.nextInt(6)) {
      case 0 -> {
        Topics.Topic a = known.topic("a").orElseThrow();
        topics.add(known.with("a", a.id().getLeastSignificantBits(), a.partitions() + 1));
      }
      case 1 -> {
        int firstEpoch = known.topic("b").orElseThrow().origin().firstLeaderEpoch() + 1;
        TopicOrigin origin = new TopicOrigin(firstEpoch, SimGroupRuntime.metadataIndex(topics.size()));
        topics.add(known.with("b", nextTopicId++, 1 + random.nextInt(3), origin));
        // A coordinator that does not know of the deletion serves a Kafka client the deleted topic's offsets.
        if (members != Members.HTTP) {
          oldestKnown = topics.size() - 1;
          leader.runtime().onTopics(topics.getLast(), oldestKnown);
          if (deposed != null) {
            deposed.runtime().onTopics(topics.getLast(), oldestKnown);
          }
        }
      }
      case 2 -> startConsumer(0);
      default -> changeCoordinator();
    }
    if (!healed()) {
      after(100 + random.nextInt(1_200), this::fault);
    }
  }
}
