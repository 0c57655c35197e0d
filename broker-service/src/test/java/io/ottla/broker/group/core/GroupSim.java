package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataLevel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One group on production coordinators that follow each other. Each change of the coordinator loses a part of what was
 * not committed; the old one goes on until its replica fetches from the new leader, and the new one knows older topics
 * at first. Consumers pause, die, lose answers, and send commits that arrive late; topics grow, are deleted and made
 * again. Everything is drawn from one seed. The checks rest on what consumers are told and on nothing inside the
 * coordinator.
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
  private static final GroupSettings SETTINGS = new GroupSettings(SESSION_MS, 2_000, 1 << 30, 50, 1 << 24);

  private record Event(long atMs, long order, Runnable action) {}

  /** An answer that waits for the high watermark. */
  private record Held(long offset, Runnable release, Runnable lose) {}

  private final long seed;
  private final Random random;
  private long polls;
  private final Contexts contexts;
  private final PriorityQueue<Event> events = new PriorityQueue<>(
      Comparator.comparingLong(Event::atMs).thenComparingLong(Event::order));
  private final List<StateRecord> log = new ArrayList<>();
  private final List<FakeTopics> topics = new ArrayList<>();
  private final Map<TopicIdPartition, Integer> ends = new TreeMap<>();
  private final boolean beginsAtEnd;
  private final Members members;
  private final boolean cooperative;
  private final long conversionMs;
  private final List<String> trace = new ArrayList<>();
  private final GroupChecks checks = new GroupChecks(this);
  private Leadership leader;
  private @Nullable Leadership deposed;
  /** The highest of all high watermarks: what no leader lacks. */
  private long committed;
  private int leaderEpoch;
  private long nowMs;
  private long order;
  private long nextTopicId = 1;
  private int consumers;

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
    this.leader = new Leadership(0);
    leader.begin();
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
    while (!events.isEmpty()) {
      Event next = events.poll();
      if (next.atMs() > END_MS) {
        break;
      }
      nowMs = next.atMs();
      next.action().run();
    }
    CoordinatorResult.Result<GroupDescription> last = leader.coordinator.describe(GROUP, now()).result();
    if (members != Members.HTTP
        && !(last instanceof CoordinatorResult.Accepted<GroupDescription>(GroupDescription group)
            && group.state() == GroupDescription.State.STABLE)) {
      throw violation("I48: the group has not converged: " + last);
    }
    return checks.delivered(topics.getLast(), END_MS - 500);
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
  Leadership route() {
    Leadership old = deposed;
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

  boolean isCurrent(Leadership at) {
    return at == leader;
  }

  private void startHttpConsumer(long delayMs) {
    SimConsumer consumer = new SimConsumer(this, "c" + ++consumers, random.nextBoolean());
    after(delayMs, consumer::create);
  }

  /**
   * Carries out a call; the answer comes when all that it rests on is committed, or null when that cannot be known any
   * more.
   */
  <A> void call(Leadership at, Function<GroupCoordinator, CoordinatorResult<A>> call,
      Consumer<CoordinatorResult.@Nullable Result<A>> then) {
    CoordinatorResult<A> answer = call.apply(at.coordinator);
    at.held.add(new Held(answer.offset(), () -> then.accept(answer.result()), () -> then.accept(null)));
    at.release();
  }

  /** The name of a topic that lives. */
  Optional<String> topicName(TopicIdPartition partition) {
    return topics.getLast().topic(partition.topicId()).map(Topics.Topic::name);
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

  /** A leader of the offsets partition with its log and its coordinator. */
  final class Leadership implements StateLog {
    private final int epoch = ++leaderEpoch;
    private final List<Held> held = new ArrayList<>();
    private final GroupCoordinator coordinator = new GroupCoordinator(contexts.make(log.size(), this, SETTINGS));
    private List<StateRecord> records = log;
    private long highWatermark;

    Leadership(long highWatermark) {
      this.highWatermark = highWatermark;
    }

    void begin() {
      int known = Math.max(0, topics.size() - 1 - random.nextInt(2));
      coordinator.updateLevel(MetadataLevel.RELEASE_0_3);
      coordinator.updateTopics(topics.get(known), known);
      int end = log.size();
      after(random.nextInt(100), () -> load(0, end));
    }

    GroupCoordinator coordinator() {
      return coordinator;
    }

    int epoch() {
      return epoch;
    }

    boolean isOver() {
      return coordinator.isClosed();
    }

    @Override
    public long append(List<StateRecord> more) {
      records.addAll(more);
      return records.size();
    }

    @Override
    public long highWatermark() {
      return highWatermark;
    }

    private void load(int from, int end) {
      if (this != leader) {
        return;
      }
      int to = Math.min(end, from + 1 + random.nextInt(200));
      records.subList(from, to).forEach(coordinator::replay);
      if (to < end) {
        after(random.nextInt(10), () -> load(to, end));
      } else {
        coordinator.open();
      }
    }

    /** In the order of the calls, as what one answer says is checked against those before it. */
    private void release() {
      while (!held.isEmpty() && held.getFirst().offset() <= highWatermark) {
        held.removeFirst().release().run();
      }
    }

    private void end() {
      coordinator.close();
      List<Held> lost = List.copyOf(held);
      held.clear();
      lost.forEach(answer -> answer.lose().run());
    }
  }

  private void changeCoordinator() {
    endDeposed();
    int kept = (int) committed + random.nextInt(log.size() - (int) committed + 1);
    log("coordinator changes, " + (log.size() - kept) + " records are lost");
    leader.records = new ArrayList<>(log);
    log.subList(kept, log.size()).clear();
    deposed = leader;
    // A new leader may not know how far the old one had committed, until its followers have fetched.
    leader = new Leadership(committed - random.nextInt(Math.min(10, (int) committed + 1)));
    leader.begin();
  }

  private void endDeposed() {
    Leadership old = deposed;
    deposed = null;
    if (old != null) {
      old.end();
    }
  }

  /** The high watermark of a new leader moves only when the old one's replica fetches from it, and so knows. */
  private void replicate() {
    if (deposed == null || random.nextInt(healed() ? 2 : 20) == 0) {
      endDeposed();
      leader.highWatermark += random.nextInt(log.size() - (int) leader.highWatermark + 1);
      if (random.nextBoolean()) {
        leader.highWatermark = log.size();
      }
      committed = Math.max(committed, leader.highWatermark);
      leader.release();
    }
    boolean stalls = !healed() && random.nextInt(20) == 0;
    after(1 + random.nextInt(stalls ? 300 : healed() ? 3 : 15), this::replicate);
  }

  private void followMetadata() {
    leader.coordinator.updateTopics(topics.getLast(), topics.size() - 1L);
    after(5 + random.nextInt(50), this::followMetadata);
  }

  private void tick() {
    leader.coordinator.tick(now());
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
        // Kafka clients commit by topic name, so they cannot tell a re-created topic from its predecessor.
        if (members == Members.HTTP) {
          topics.add(known.with("b", nextTopicId++, 1 + random.nextInt(3)));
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
