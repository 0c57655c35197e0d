package io.ottla.broker.gateway.fetch;

import io.ottla.broker.gateway.ClusterRecordGateway;
import io.ottla.broker.gateway.Futures;
import io.ottla.broker.gateway.LeaderRouter;
import io.ottla.broker.gateway.LeaderWaits;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A scatter-gather read of all partitions of a topic. It sends one request to each leader, and further requests if a
 * partition has more records and the page has space left. If there are no records, it waits at the leaders for new
 * records and reads again. An unavailable partition keeps its position and does not delay the others. Not thread-safe;
 * methods block.
 */
public final class TopicRead {
  /** A leader that has not responded within this time is skipped in the current round. */
  private static final long SLOW_LEADER_MS = 500;
  /**
   * The additional wait for a slow leader in a read without a timeout that has found no records. Such a client does not
   * retry, and would mistake an empty response for the end of the topic.
   */
  private static final long ONLY_LOOK_MS = 2_000;
  private static final long FIRST_RETRY_MS = 10;
  private static final long MAX_RETRY_MS = 1_000;

  private final TopicReadCommand command;
  private final UUID topicId;
  private final LeaderRouter router;
  private final LeaderWaits news;
  private final IntFunction<PartitionOffsets> offsets;
  private final HeldMemory memory;
  private final long heldBefore;
  private final RecordPage page;
  /** All partitions, in the order in which they are served. */
  private final List<Turn> turns = new ArrayList<>();
  private final List<Run> runs = new ArrayList<>();
  private long batchBytes;

  /** The state of the read in one partition. */
  private static final class Turn {
    private final int partition;
    private OffsetSpec next;
    private long highWatermark;
    private @Nullable PartitionOffsets range;
    private boolean served;
    private boolean hasMore;
    private ReadOutcome.@Nullable Failed failure;

    Turn(ReadPosition from) {
      this.partition = from.partition();
      this.next = from.from();
      this.highWatermark = from.from() instanceof OffsetSpec.At(long offset) ? offset : 0;
    }

    ReadPosition position() {
      return new ReadPosition(partition, next);
    }
  }

  /** The index range on the page that holds consecutive records of one partition. */
  private record Run(int partition, int from, int to) {}

  private record LeaderCall(int leader, PartitionService access, List<Turn> turns) {}

  /**
   * @param partitions the topic's partition count, or 0 to read only the partitions that the command lists
   * @param offsets returns a partition's readable offset range
   */
  public TopicRead(TopicReadCommand command, UUID topicId, int partitions, LeaderRouter router, LeaderWaits news,
      IntFunction<PartitionOffsets> offsets, HeldMemory memory) {
    this.command = command;
    this.topicId = topicId;
    this.router = router;
    this.news = news;
    this.offsets = offsets;
    this.memory = memory;
    this.heldBefore = memory.bytes();
    this.page = new RecordPage(command.maxBytes(), command.maxRecords(), memory);
    boolean[] named = new boolean[partitions];
    for (ReadPosition position : command.positions()) {
      turns.add(new Turn(position));
      if (position.partition() < partitions) {
        named[position.partition()] = true;
      }
    }
    for (int partition = 0; partition < partitions; partition++) {
      if (!named[partition]) {
        turns.add(new Turn(new ReadPosition(partition, command.start())));
      }
    }
  }

  /**
   * Reads records, and waits for new ones if too few are available.
   *
   * @param waitMs how long to wait for records
   * @param leaderWaitMs how long to wait for a leader if no partition has one
   */
  public TopicReadResult run(long waitMs, long leaderWaitMs) {
    long beginMs = router.nowMs();
    for (int tries = 0;; tries++) {
      List<Turn> asked = turns;
      while (!asked.isEmpty()) {
        OttlaException lost = round(asked);
        if (lost != null) {
          return result(page.count() == 0 ? lost : null);
        }
        boolean room = !page.isFull() && page.bytes() < command.maxBytes() / 2;
        asked = room ? turns.stream().filter(turn -> turn.hasMore && turn.failure == null).toList() : List.of();
      }
      boolean enough = page.isFull() || page.bytes() >= command.maxBytes() / 2 || batchBytes >= command.minBytes();
      if (page.count() > 0 && enough) {
        return result(null);
      }
      boolean reached = turns.stream().anyMatch(turn -> turn.failure == null);
      ReadOutcome.Failed failure = reached ? null : turns.getFirst().failure;
      boolean over = router.pollsEnded() || (tries > 0 && command.check().isClientGone()) || (failure != null
          && (failure.code() == ErrorCode.BUSY || failure.code() == ErrorCode.NOT_AUTHORIZED));
      long leftMs = over ? 0 : beginMs + (reached ? waitMs : Math.max(waitMs, leaderWaitMs)) - router.nowMs();
      if (leftMs <= 0) {
        if (failure != null) {
          throw new OttlaException(failure.code(), failure.message());
        }
        return result(null);
      }
      awaitNews(command.check().untilNextMs(leftMs), Math.min(MAX_RETRY_MS, FIRST_RETRY_MS << Math.min(tries, 10)));
      command.check().run();
    }
  }

  /** Reads without waiting, and returns the readable range of each partition whose leader responded. */
  public Map<Integer, PartitionOffsets> ranges() {
    run(0, 0);
    Map<Integer, PartitionOffsets> ranges = new HashMap<>();
    for (Turn turn : turns) {
      if (turn.range != null) {
        ranges.put(turn.partition, turn.range);
      }
    }
    return ranges;
  }

  /**
   * Sends one read to each leader of these partitions. Returns the error for positions that are out of range, or null.
   */
  private @Nullable OttlaException round(List<Turn> asked) {
    Map<Turn, ReadOutcome> outcomes = outcomes(asked);
    OttlaException lost = null;
    for (Turn turn : asked) {
      if (outcomes.get(turn) instanceof ReadOutcome.Failed(ErrorCode code, String _)
          && (code == ErrorCode.OFFSET_TRIMMED || code == ErrorCode.OFFSET_OUT_OF_RANGE)) {
        String known = lost == null ? "" : lost.getMessage() + " ";
        lost = new OttlaException(code, page.count() == 0 ? known + goPast(turn, code) : "reported by the next read");
      }
    }
    for (Turn turn : asked) {
      ReadOutcome outcome = outcomes.get(turn);
      turn.failure = outcome instanceof ReadOutcome.Failed failed ? failed : null;
      if (lost == null && outcome instanceof ReadOutcome.Ok found) {
        take(turn, found);
      }
    }
    memory.hold(heldBefore + page.taken()); // releases the memory of the fetched batches
    return lost;
  }

  private String goPast(Turn turn, ErrorCode code) {
    PartitionOffsets range = offsets.apply(turn.partition);
    boolean trimmed = code == ErrorCode.OFFSET_TRIMMED;
    OffsetSpec was = turn.next;
    turn.next = new OffsetSpec.At(trimmed ? range.beginning() : range.end());
    return "Offset " + was + " of partition " + turn.partition + (trimmed ? " was removed" : " is beyond the end")
        + "; the cursor in this response continues at " + turn.next + ".";
  }

  private Map<Turn, ReadOutcome> outcomes(List<Turn> asked) {
    Map<Turn, ReadOutcome> outcomes = new HashMap<>();
    List<LeaderCall> calls = calls(asked, outcomes);
    int reachable = calls.stream().mapToInt(call -> call.turns().size()).sum();
    long room = command.maxBytes() - page.bytes();
    List<CompletableFuture<List<ReadOutcome>>> answers = new ArrayList<>();
    for (LeaderCall call : calls) {
      if (news.isSlow(call.leader())) {
        answers.add(CompletableFuture.completedFuture(silence(call)));
        continue;
      }
      int share = (int) Math.max(1, room * call.turns().size() / reachable);
      answers.add(call.access().readMany(topicId, call.turns().stream().map(Turn::position).toList(), share, memory));
    }
    CompletableFuture<?> all = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
    Futures.await(all, SLOW_LEADER_MS);
    if (command.timeoutMs() == 0 && !all.isDone() && page.count() == 0
        && answers.stream().noneMatch(TopicRead::found)) {
      Futures.await(all, ONLY_LOOK_MS);
    }
    for (int i = 0; i < calls.size(); i++) {
      List<Turn> of = calls.get(i).turns();
      if (!answers.get(i).isDone()) {
        news.markSlow(calls.get(i).leader(), answers.get(i));
      }
      List<ReadOutcome> found = answers.get(i).getNow(silence(calls.get(i)));
      for (int j = 0; j < of.size(); j++) {
        if (j < found.size()) {
          outcomes.put(of.get(j), found.get(j));
        } else {
          of.get(j).hasMore = true; // the response does not cover this partition, so it may have records
        }
      }
    }
    return outcomes;
  }

  private static boolean found(CompletableFuture<List<ReadOutcome>> answer) {
    return answer.getNow(List.of()).stream()
        .anyMatch(outcome -> outcome instanceof ReadOutcome.Ok found && found.batches().hasRemaining());
  }

  private static List<ReadOutcome> silence(LeaderCall call) {
    return Collections.nCopies(call.turns().size(),
        new ReadOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, "The leader did not respond."));
  }

  private List<LeaderCall> calls(List<Turn> asked, Map<Turn, ReadOutcome> outcomes) {
    MetadataImage image = router.image();
    if (image.topic(topicId).isEmpty()) {
      throw new OttlaException(ErrorCode.UNKNOWN_TOPIC_ID, "The topic was deleted.");
    }
    // The local leader sorts last, so that remote leaders work while this thread performs the local read.
    Map<Integer, LeaderCall> calls = new TreeMap<>(
        Comparator.comparing(router::isHere).thenComparing(Comparator.naturalOrder()));
    for (Turn turn : asked) {
      switch (router.target(image, new TopicIdPartition(topicId, turn.partition))) {
        case LeaderRouter.Target.None none -> outcomes.put(turn,
            new ReadOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, none.message()));
        case LeaderRouter.Target.At at -> calls
            .computeIfAbsent(at.leader(), leader -> new LeaderCall(leader, at.access(), new ArrayList<>())).turns()
            .add(turn);
      }
    }
    return List.copyOf(calls.values());
  }

  private void take(Turn turn, ReadOutcome.Ok found) {
    int before = page.count();
    long[] cut = {-1};
    ClusterRecordGateway.visit(found, record -> {
      boolean taken = page.add(record);
      cut[0] = taken ? -1 : record.offset();
      return taken;
    });
    int added = page.count() - before;
    if (added > 0) {
      runs.add(new Run(turn.partition, before, page.count()));
      turn.served = true;
      batchBytes += found.batches().remaining();
    }
    long next = cut[0] >= 0 ? cut[0] : added > 0 ? page.lastOffset() + 1 : behind(found);
    turn.next = new OffsetSpec.At(next);
    turn.highWatermark = found.highWatermark();
    turn.range = new PartitionOffsets(found.logStartOffset(), found.highWatermark());
    turn.hasMore = next < found.highWatermark() && found.batches().hasRemaining();
  }

  /** Returns the offset after the fetched batches, which compaction may have left without records. */
  private static long behind(ReadOutcome.Ok found) {
    return found.batches().hasRemaining()
        ? Math.max(found.startOffset(), RecordBatches.verified(found.batches()).getLast().nextOffset())
        : found.startOffset();
  }

  /** Returns a future that completes when any partition may have records beyond its position, or after the timeout. */
  public CompletableFuture<Object> newRecords(long maxWaitMs) {
    List<CompletableFuture<?>> ends = new ArrayList<>();
    askForNews(turns, maxWaitMs, ends);
    return router.anyOrPollsEnd(ends);
  }

  /** Waits until any partition may have new records. If a partition is unavailable, waits at most {@code retryMs}. */
  private void awaitNews(long maxWaitMs, long retryMs) {
    List<Turn> quiet = turns.stream().filter(turn -> turn.failure == null)
        .sorted(Comparator.comparingInt(turn -> turn.partition)).toList();
    List<CompletableFuture<?>> ends = new ArrayList<>();
    int reachable = askForNews(quiet, maxWaitMs, ends);
    router.awaitAnyOrPollsEnd(ends, reachable < turns.size() ? Math.min(maxWaitMs, retryMs) : maxWaitMs);
  }

  /** Adds a wait at each leader to {@code ends}, and returns how many of the partitions have a leader. */
  private int askForNews(List<Turn> quiet, long maxWaitMs, List<CompletableFuture<?>> ends) {
    int reachable = 0;
    for (LeaderCall call : calls(quiet, new HashMap<>())) {
      reachable += call.turns().size();
      ends.add(news.await(call.leader(), call.access(), topicId, call.turns().stream()
          .map(turn -> new ReadPosition(turn.partition, new OffsetSpec.At(turn.highWatermark))).toList(), maxWaitMs));
    }
    return reachable;
  }

  private TopicReadResult result(@Nullable OttlaException lost) {
    memory.hold(heldBefore + page.sizeInMemory());
    List<Record> records = page.records();
    List<PartitionRecords> parts = runs.stream()
        .map(run -> new PartitionRecords(run.partition(), records.subList(run.from(), run.to()))).toList();
    List<Integer> unavailable = turns.stream().filter(turn -> turn.failure != null).map(turn -> turn.partition).sorted()
        .toList();
    return new TopicReadResult(topicId, parts, next(), lost == null ? unavailable : List.of(), lost);
  }

  /**
   * Returns the next positions, starting with a partition whose records did not fit on this page, so that none starves.
   */
  private List<ReadPosition> next() {
    List<ReadPosition> next = new ArrayList<>(turns.stream().map(Turn::position).toList());
    for (int i = 0; i < turns.size(); i++) {
      if (turns.get(i).hasMore && !turns.get(i).served) {
        Collections.rotate(next, -i);
        break;
      }
    }
    return next;
  }
}
