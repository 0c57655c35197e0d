package io.ottla.broker.partition;

import io.ottla.broker.log.guard.GuardEntry;
import io.ottla.broker.log.guard.GuardMatch;
import io.ottla.broker.partition.GuardedCluster.Node;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.WriteGuard;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A seeded simulation of clients that retry guarded requests at any replica of a {@link GuardedCluster}, under
 * failovers, truncations, power failures, lost disks and compaction. It compares every result with the committed log.
 */
final class DeduplicationSim {
  private static final int STEPS = 400;
  private static final long NOW = GuardedCluster.NOW;

  /** A bug that the simulation injects around the production code, and must then detect. */
  enum Bug {
    NONE,
    STATE_KEPT_AFTER_TRUNCATION,
    STATE_LOST_AT_RESTART,
    DUPLICATE_ACKNOWLEDGED_BEFORE_COMMIT,
    FINGERPRINT_IGNORED,
    MARKER_LOST_IN_COMPACTION,
    CONDITION_CHECKED_BEFORE_DEDUPLICATION
  }

  private record Request(WriteGuard guard, List<String> records, long expectedOffset) {}

  /** @param reusesKey whether the attempt has the key of an acknowledged request, but another fingerprint */
  private record Attempt(Request request, boolean reusesKey, Node node, CompletableFuture<GuardedOutcome> result) {}

  private final GuardedCluster cluster = new GuardedCluster();
  private final Random random;
  private final Bug bug;
  private final List<Request> requests = new ArrayList<>();
  private final Set<Request> acknowledged = new HashSet<>();
  private final List<Attempt> pending = new ArrayList<>();
  /** The values of all committed records by offset, including those that compaction has removed since. */
  private final List<String> committed = new ArrayList<>();
  private @Nullable Request lastOfSession;

  DeduplicationSim(long seed, Bug bug) {
    this.random = new Random(seed * 7_368_787);
    this.bug = bug;
  }

  /** Runs the simulation, and throws an {@link AssertionError} if an invariant is violated. */
  void run() {
    for (int i = 0; i < STEPS; i++) {
      step();
      check();
    }
    cluster.replicate();
    check();
    for (Request request : requests.stream().filter(acknowledged::contains).toList()) {
      send(request, false, cluster.leader());
      GuardedOutcome replay = pending.getLast().result().getNow(new GuardedOutcome.Fenced(-1));
      require(replay instanceof GuardedOutcome.Known || replay instanceof GuardedOutcome.Superseded,
          "an acknowledged request is not replayed", request);
      check();
    }
  }

  int acknowledged() {
    return acknowledged.size();
  }

  private void step() {
    int broker = 1 + random.nextInt(3);
    Node node = cluster.node(broker);
    int kind = random.nextInt(100);
    if (kind < 14 || requests.isEmpty()) {
      requests.add(newRequest());
      send(requests.getLast(), false, cluster.leader());
    } else if (kind < 36) {
      int back = random.nextInt(random.nextBoolean() ? requests.size() : Math.min(4, requests.size()));
      Request request = requests.get(requests.size() - 1 - back);
      boolean reusesKey = kind < 17 && acknowledged.contains(request) && request.guard() instanceof WriteGuard.Key;
      send(request, reusesKey, random.nextInt(4) == 0 ? node : cluster.leader());
    } else if (kind < 72) {
      fetch(node);
    } else if (kind < 81) {
      cluster.leader().replica.flusher().flush();
    } else if (kind < 89) {
      node.applyMetadata();
    } else if (kind < 92) {
      cluster.elect(broker);
    } else if (kind < 96) {
      compact(node);
    } else if (kind < 97) {
      cluster.expireWaits();
    } else if (kind < 99) {
      cluster.restart(broker, random);
      if (bug == Bug.STATE_LOST_AT_RESTART) {
        forget(cluster.node(broker));
      }
    } else if (!node.equals(cluster.leader())) {
      cluster.replaceDisk(broker);
    }
  }

  private Request newRequest() {
    int number = requests.size();
    List<String> records = IntStream.range(0, 1 + random.nextInt(3))
        .mapToObj(ordinal -> "k" + random.nextInt(4) + "=" + number + "." + ordinal).toList();
    Request last = lastOfSession;
    if (random.nextInt(3) == 0 && (last == null || acknowledged.contains(last))) {
      long sequence = last == null ? 0 : ((WriteGuard.Session) last.guard()).sequence() + 1;
      lastOfSession =
          new Request(new WriteGuard.Session(new UUID(1, 0), NOW, 0, sequence), records, GuardOptions.ANY_OFFSET);
      return lastOfSession;
    }
    boolean conditional = random.nextInt(3) == 0;
    return new Request(
        new WriteGuard.Key(new UUID(2, number), NOW, number % 3, number, 0, 0, conditional && random.nextBoolean()),
        records,
        conditional ? cluster.leader().log.logEndOffset() : GuardOptions.ANY_OFFSET);
  }

  private void send(Request request, boolean reusesKey, Node node) {
    WriteGuard guard = reusesKey && bug != Bug.FINGERPRINT_IGNORED && request.guard() instanceof WriteGuard.Key key
        ? new WriteGuard.Key(key.digest(), NOW, key.user(), -1, 0, 0, key.oneTime())
        : request.guard();
    GuardedOutcome wrong = node.replica.leads() && !reusesKey ? wrongDecision(request, node) : null;
    CompletableFuture<GuardedOutcome> result = wrong != null ? CompletableFuture.completedFuture(wrong)
        : node.guarded.append(GuardedCluster.batch(guard, request.records()),
            new GuardOptions(request.expectedOffset(), false, 2), 1_000).thenApply(GuardedCluster::withoutWindow);
    pending.add(new Attempt(request, reusesKey, node, result));
  }

  private @Nullable GuardedOutcome wrongDecision(Request request, Node node) {
    if (bug == Bug.CONDITION_CHECKED_BEFORE_DEDUPLICATION && request.expectedOffset() >= 0
        && request.expectedOffset() != node.log.logEndOffset()) {
      return new GuardedOutcome.OffsetMismatch(node.log.logEndOffset());
    }
    if (bug == Bug.DUPLICATE_ACKNOWLEDGED_BEFORE_COMMIT
        && node.log.guards().match(request.guard(), 1) instanceof GuardMatch.Duplicate duplicate) {
      GuardEntry entry = duplicate.runs().getFirst();
      return new GuardedOutcome.Known(List.of(new GuardedOutcome.Run(0, entry.count(), entry.baseOffset(), 0, null)));
    }
    return null;
  }

  private void fetch(Node node) {
    List<GuardEntry> before = bug == Bug.STATE_KEPT_AFTER_TRUNCATION ? entries(node) : List.of();
    long end = node.log.logEndOffset();
    node.fetch(random.nextBoolean() ? 1 : 1 << 20);
    if (node.log.logEndOffset() < end) {
      before.stream().filter(entry -> entry.baseOffset() >= node.log.logEndOffset()).forEach(node.log.guards()::add);
    }
  }

  private void compact(Node node) {
    List<GuardEntry> hidden = bug == Bug.MARKER_LOST_IN_COMPACTION ? forget(node) : List.of();
    node.compact();
    hidden.forEach(node.log.guards()::add);
  }

  private static List<GuardEntry> entries(Node node) {
    List<GuardEntry> entries = new ArrayList<>();
    node.log.guards().forEach(0, entries::add);
    return entries;
  }

  /** Empties a replica's state, and returns what it contained. */
  private static List<GuardEntry> forget(Node node) {
    List<GuardEntry> entries = entries(node);
    node.log.guards().expire(Long.MAX_VALUE);
    node.log.guards().expire(NOW);
    return entries;
  }

  private void check() {
    GuardedCluster.IDS.forEach(broker -> readCommitted(cluster.node(broker)));
    for (Attempt attempt : List.copyOf(pending)) {
      if (attempt.result().isDone()) {
        pending.remove(attempt);
        check(attempt, attempt.result().join());
      }
    }
  }

  private void readCommitted(Node node) {
    long highWatermark = node.replica.highWatermark();
    if (highWatermark <= committed.size()) {
      return;
    }
    for (RecordBatch batch : node.batches(committed.size())) {
      RecordBatches.records(batch.bytes(), committed.size(), highWatermark).forEach(record -> {
        String value = new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8);
        require(!committed.contains(value), "a record is committed twice", value);
        committed.add(value);
      });
    }
  }

  private void check(Attempt attempt, GuardedOutcome outcome) {
    Request request = attempt.request();
    int offset = Collections.indexOfSubList(committed, request.records());
    // A deposed leader may reject a request that is ahead of its log.
    boolean deposed = !attempt.node().equals(cluster.leader());
    if (outcome instanceof GuardedOutcome.Plain(AppendOutcome.Failed failed)) {
      require(failed.code() == ErrorCode.IDEMPOTENCY_KEY_REUSED ? attempt.reusesKey()
          : failed.code().retriable() || failed.code().outcome() == Outcome.UNKNOWN, "unexpected " + failed, request);
    } else if (outcome instanceof GuardedOutcome.OffsetMismatch) {
      require(offset < 0 || deposed, "a successful write fails its condition", request);
    } else if (outcome instanceof GuardedOutcome.SequenceGap || outcome instanceof GuardedOutcome.Fenced) {
      require(deposed, "a valid request of a session is rejected", request);
    } else {
      require(!attempt.reusesKey(), "a reused key is accepted", request);
      long reported = switch (outcome) {
        case GuardedOutcome.Plain(AppendOutcome.Ok ok) -> ok.baseOffset();
        case GuardedOutcome.Known known -> known.runs().getFirst().baseOffset();
        default -> offset;
      };
      require(offset >= 0 && offset == reported, "the acknowledged records are not committed at " + reported, request);
      require(request.expectedOffset() < 0 || request.expectedOffset() == offset, "a condition is ignored", request);
      acknowledged.add(request);
    }
  }

  private static void require(boolean condition, String violation, Object subject) {
    if (!condition) {
      throw new AssertionError(violation + ": " + subject);
    }
  }
}
