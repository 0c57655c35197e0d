package io.ottla.broker.records.fetch;

import io.ottla.broker.partition.LargeBatchMemory;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionReader;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.records.routing.LeaderWaits;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.Record;
import io.ottla.formats.Backoff;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A scatter-gather read of all partitions of a topic. It sends one request to each leader, and further requests if a
 * partition has more records and the page has space left. If there are no records, it waits at the leaders for new
 * records and reads again. An unavailable partition keeps its position and does not delay the others. With
 * {@link ReplicaChoice#NEAREST}, this broker takes the leader's place where it can. Not thread-safe; methods block.
 */
public final class TopicRead {
  /** A leader that has not responded within this time is skipped, and the read continues with the other leaders. */
  private static final long SLOW_LEADER_MS = 500;
  /**
   * The additional wait for a slow leader if a read with a timeout of 0 has found no records. The client of such a read
   * does not retry, and would mistake an empty response for the end of the topic.
   */
  private static final long SINGLE_READ_WAIT_MS = 2_000;
  /** How long a read with a shorter timeout skips offsets without records before it returns the position reached. */
  public static final long MAX_SKIP_MS = 5_000;
  private static final Backoff BACKOFF = new Backoff(10, 1_000);

  private final TopicReadCommand command;
  private final UUID topicId;
  private final LeaderRouter router;
  private final ReplicaChoice replica;
  private final LeaderWaits leaderWaits;
  private final Backlogs backlogs;
  private final IntFunction<PartitionOffsets> offsets;
  private final HeldMemory memory;
  private final long heldBefore;
  private final RecordPage page;
  /** All partitions, in the order in which they are served. */
  private final List<PartitionRead> reads = new ArrayList<>();
  private final List<Run> runs = new ArrayList<>();
  private final HiddenOffsets hidden = new HiddenOffsets();
  private long batchBytes;

  private static final class PartitionRead {
    private final int partition;
    private OffsetSpec next;
    /** The end of the readable offsets, at which the read waits. */
    private long end;
    private @Nullable PartitionOffsets range;
    private boolean served;
    private boolean hasMore;
    private ReadOutcome.@Nullable Failed failure;

    PartitionRead(ReadPosition from) {
      this.partition = from.partition();
      this.next = from.from();
      this.end = from.from() instanceof OffsetSpec.At(long offset) ? offset : 0;
    }

    ReadPosition position() {
      return new ReadPosition(partition, next);
    }

    /** Returns whether the leader is downloading the records, and expects them shortly. */
    boolean isPending() {
      return failure != null && failure.code() == ErrorCode.REMOTE_READ_PENDING;
    }
  }

  /** The index range, within the response's record list, that holds consecutive records of one partition. */
  private record Run(int partition, int from, int to) {}

  private record LeaderCall(int leader, PartitionReader access, List<PartitionRead> reads) {}

  /**
   * @param partitions the topic's partition count, or 0 to read only the partitions that the command lists
   * @param offsets returns a partition's readable offset range
   */
  public TopicRead(TopicReadCommand command, UUID topicId, int partitions, LeaderRouter router, ReplicaChoice replica,
      LeaderWaits leaderWaits, Backlogs backlogs, IntFunction<PartitionOffsets> offsets, HeldMemory memory) {
    this.command = command;
    this.topicId = topicId;
    this.router = router;
    this.replica = replica;
    this.leaderWaits = leaderWaits;
    this.backlogs = backlogs;
    this.offsets = offsets;
    this.memory = memory;
    this.heldBefore = memory.bytes();
    this.page = new RecordPage(command.maxBytes(), command.maxRecords(), command.maxHeapBytes(), memory);
    boolean[] named = new boolean[partitions];
    for (ReadPosition position : command.positions()) {
      reads.add(new PartitionRead(position));
      if (position.partition() < partitions) {
        named[position.partition()] = true;
      }
    }
    for (int partition = 0; partition < partitions; partition++) {
      if (!named[partition]) {
        reads.add(new PartitionRead(new ReadPosition(partition, command.start())));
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
      List<PartitionRead> requested = reads;
      while (!requested.isEmpty()) {
        OttlaException lost = round(command.oneBacklog() ? withOneBacklog(requested) : requested);
        if (lost != null) {
          return result(page.count() == 0 ? lost : null);
        }
        if (router.nowMs() - beginMs > Math.max(waitMs, MAX_SKIP_MS) && reads.stream().anyMatch(read -> read.hasMore)) {
          return result(null);
        }
        boolean awaitsDownloads = page.count() == 0 && router.nowMs() - beginMs < MAX_SKIP_MS && !router.pollsEnded();
        boolean hasSpace = !page.isFull() && page.bytes() < command.maxBytes() / 2;
        requested = hasSpace ? reads.stream()
            .filter(read -> read.failure == null ? read.hasMore : awaitsDownloads && read.isPending()).toList()
            : List.of();
      }
      boolean enough = page.isFull() || page.bytes() >= command.maxBytes() / 2 || batchBytes >= command.minBytes();
      if (page.count() > 0 && enough) {
        return result(null);
      }
      boolean reached = reads.stream().anyMatch(read -> read.failure == null);
      ReadOutcome.Failed failure = reached ? null : reads.getFirst().failure;
      boolean over = router.pollsEnded() || (tries > 0 && command.check().isClientGone()) || (failure != null
          && (failure.code() == ErrorCode.BUSY || failure.code() == ErrorCode.NOT_AUTHORIZED));
      OttlaException remote = page.count() == 0 ? TopicReadResult.worst(remoteFailures()) : null;
      over |= remote != null
          && (!remote.code().retriable() || router.nowMs() - beginMs >= LeaderRouter.MAX_BUCKET_WAIT_MS);
      long leftMs = over ? 0 : beginMs + (reached ? waitMs : Math.max(waitMs, leaderWaitMs)) - router.nowMs();
      if (leftMs <= 0) {
        if (failure != null) {
          throw new OttlaException(failure.code(), failure.message());
        }
        return result(null);
      }
      awaitRecords(command.check().untilNextMs(leftMs), BACKOFF.pauseMs(tries));
      command.check().run();
    }
  }

  /**
   * Returns the partitions of a round, with only one of those that can fill the page alone. The others follow if the
   * page has space left. The first choice is random, because consumers of several groups share this broker.
   */
  private List<PartitionRead> withOneBacklog(List<PartitionRead> requested) {
    List<PartitionRead> omitted = new ArrayList<>();
    for (PartitionRead read : requested) {
      if (read.next instanceof OffsetSpec.At(long offset)
          && backlogs.fillsPage(new TopicIdPartition(topicId, read.partition), offset, command.maxBytes())) {
        omitted.add(read);
      }
    }
    if (omitted.size() < 2) {
      return requested;
    }
    omitted.remove(omitted.stream().filter(read -> read.served).findFirst()
        .orElseGet(() -> omitted.get(ThreadLocalRandom.current().nextInt(omitted.size()))));
    omitted.forEach(read -> read.hasMore = true);
    return requested.stream().filter(Predicate.not(Set.copyOf(omitted)::contains)).toList();
  }

  /** Reads without waiting, and returns the readable range of each partition whose leader responded. */
  public Map<Integer, PartitionOffsets> ranges() {
    run(0, 0);
    Map<Integer, PartitionOffsets> ranges = new HashMap<>();
    for (PartitionRead read : reads) {
      if (read.range != null) {
        ranges.put(read.partition, read.range);
      }
    }
    return ranges;
  }

  /** Sends one read to each leader of these partitions. Returns an error if a position is out of range, else null. */
  private @Nullable OttlaException round(List<PartitionRead> requested) {
    Map<PartitionRead, ReadOutcome> outcomes = outcomes(requested);
    OttlaException lost = null;
    for (PartitionRead read : requested) {
      if (outcomes.get(read) instanceof ReadOutcome.Failed(ErrorCode code, String _)
          && (code == ErrorCode.OFFSET_TRIMMED || code == ErrorCode.OFFSET_OUT_OF_RANGE)) {
        String known = lost == null ? "" : lost.getMessage() + " ";
        lost = new OttlaException(code, page.count() == 0 ? known + skipToRange(read, code) : "reported by the next "
            + "read");
      }
    }
    for (PartitionRead read : requested) {
      ReadOutcome outcome = outcomes.get(read);
      read.failure = outcome instanceof ReadOutcome.Failed failed ? failed : null;
      if (lost == null && outcome instanceof ReadOutcome.Ok found) {
        take(read, found);
      }
    }
    memory.hold(heldBefore + page.reserved()); // releases the memory of the fetched batches
    return lost;
  }

  private String skipToRange(PartitionRead read, ErrorCode code) {
    PartitionOffsets range = offsets.apply(read.partition);
    boolean trimmed = code == ErrorCode.OFFSET_TRIMMED;
    OffsetSpec was = read.next;
    read.next = new OffsetSpec.At(trimmed ? range.beginning() : range.end(command.isolation()));
    return "Offset " + was + " of partition " + read.partition + (trimmed ? " was removed" : " is beyond the end")
        + "; the cursor in this response continues at " + read.next + ".";
  }

  private Map<PartitionRead, ReadOutcome> outcomes(List<PartitionRead> requested) {
    Map<PartitionRead, ReadOutcome> outcomes = new HashMap<>();
    List<LeaderCall> calls = calls(requested, outcomes);
    int reachable = calls.stream().mapToInt(call -> call.reads().size()).sum();
    long bytesLeft = command.maxBytes() - page.bytes();
    List<CompletableFuture<List<ReadOutcome>>> responses = new ArrayList<>();
    for (LeaderCall call : calls) {
      if (leaderWaits.isSlow(call.leader())) {
        responses.add(CompletableFuture.completedFuture(noResponse(call)));
        continue;
      }
      int share = (int) Math.max(1, bytesLeft * call.reads().size() / reachable);
      responses.add(
          call.access().readMany(topicId, call.reads().stream().map(PartitionRead::position).toList(),
              command.isolation(), share, memory));
    }
    CompletableFuture<?> all = CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new));
    Futures.await(all, SLOW_LEADER_MS);
    if (command.timeoutMs() == 0 && !all.isDone() && page.count() == 0
        && responses.stream().noneMatch(TopicRead::found)) {
      Futures.await(all, SINGLE_READ_WAIT_MS);
    }
    for (int i = 0; i < calls.size(); i++) {
      List<PartitionRead> of = calls.get(i).reads();
      if (!responses.get(i).isDone()) {
        leaderWaits.markSlow(calls.get(i).leader(), responses.get(i));
      }
      List<ReadOutcome> found = responses.get(i).getNow(noResponse(calls.get(i)));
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

  private static boolean found(CompletableFuture<List<ReadOutcome>> response) {
    return response.getNow(List.of()).stream()
        .anyMatch(outcome -> outcome instanceof ReadOutcome.Ok found && found.batches().hasRemaining());
  }

  private static List<ReadOutcome> noResponse(LeaderCall call) {
    return Collections.nCopies(call.reads().size(),
        new ReadOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, "The leader did not respond."));
  }

  private List<LeaderCall> calls(List<PartitionRead> requested, Map<PartitionRead, ReadOutcome> outcomes) {
    MetadataImage image = router.image();
    if (image.topic(topicId).isEmpty()) {
      throw new OttlaException(ErrorCode.UNKNOWN_TOPIC_ID, "The topic was deleted.");
    }
    // The local leader sorts last, so that remote leaders work while this thread performs the local read.
    Map<Integer, LeaderCall> calls = new TreeMap<>(
        Comparator.comparing(router::isLocal).thenComparing(Comparator.naturalOrder()));
    for (PartitionRead read : requested) {
      switch (router.source(image, new TopicIdPartition(topicId, read.partition), replica, read.next)) {
        case LeaderRouter.Target.None none -> outcomes.put(read,
            new ReadOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, none.message()));
        case LeaderRouter.Source.At at -> calls
            .computeIfAbsent(at.broker(), leader -> new LeaderCall(leader, at.reader(), new ArrayList<>())).reads()
            .add(read);
      }
    }
    return List.copyOf(calls.values());
  }

  private void take(PartitionRead read, ReadOutcome.Ok found) {
    int before = page.count();
    long[] firstOmitted = {-1};
    FetchedBatches.visit(found, LargeBatchMemory.of(memory), record -> {
      boolean taken = page.add(record);
      firstOmitted[0] = taken ? -1 : record.offset();
      return taken;
    });
    hidden.add(read.partition, found.batches());
    int added = page.count() - before;
    if (added > 0) {
      runs.add(new Run(read.partition, before, page.count()));
      read.served = true;
      batchBytes += found.batches().remaining();
    }
    long next = firstOmitted[0] >= 0 ? firstOmitted[0] : found.nextOffset();
    read.next = new OffsetSpec.At(next);
    read.end = found.end(command.isolation());
    read.range = PartitionOffsets.of(found);
    if (command.oneBacklog()) {
      backlogs.onRead(new TopicIdPartition(topicId, read.partition), found, read.end);
    }
    read.hasMore = next < read.end && found.batches().hasRemaining();
  }

  /** Returns a future that completes when any partition may have records beyond its position, or after the timeout. */
  public CompletableFuture<Object> newRecords(long maxWaitMs) {
    List<CompletableFuture<?>> ends = new ArrayList<>();
    startWaits(reads, maxWaitMs, ends);
    return router.anyOrPollsEnd(ends);
  }

  /** Waits until any partition may have new records. If a partition is unavailable, waits at most {@code retryMs}. */
  private void awaitRecords(long maxWaitMs, long retryMs) {
    List<PartitionRead> quiet = reads.stream().filter(read -> read.failure == null)
        .sorted(Comparator.comparingInt(read -> read.partition)).toList();
    List<CompletableFuture<?>> ends = new ArrayList<>();
    int reachable = startWaits(quiet, maxWaitMs, ends);
    router.awaitAnyOrPollsEnd(ends, reachable < reads.size() ? Math.min(maxWaitMs, retryMs) : maxWaitMs);
  }

  /** Adds a wait at each leader to {@code ends}, and returns how many of the partitions have a leader. */
  private int startWaits(List<PartitionRead> quiet, long maxWaitMs, List<CompletableFuture<?>> ends) {
    int reachable = 0;
    for (LeaderCall call : calls(quiet, new HashMap<>())) {
      reachable += call.reads().size();
      ends.add(leaderWaits.await(call.leader(), call.access(), topicId, call.reads().stream()
          .map(read -> new ReadPosition(read.partition, new OffsetSpec.At(read.end))).toList(), command.isolation(),
          maxWaitMs));
    }
    return reachable;
  }

  private TopicReadResult result(@Nullable OttlaException lost) {
    memory.hold(heldBefore + page.sizeInMemory());
    List<Record> records = page.records();
    List<PartitionRecords> parts = runs.stream()
        .map(run -> new PartitionRecords(run.partition(), records.subList(run.from(), run.to()))).toList();
    List<Integer> unavailable =
        reads.stream().filter(this::isUnavailable).map(read -> read.partition).sorted().toList();
    return new TopicReadResult(topicId, parts, next(), lost == null ? unavailable : List.of(), lost, hidden,
        lost == null ? remoteFailures() : Map.of());
  }

  /** Returns the errors of the partitions whose records the bucket has not delivered. */
  private Map<Integer, OttlaException> remoteFailures() {
    Map<Integer, OttlaException> found = new LinkedHashMap<>();
    for (PartitionRead read : reads) {
      ReadOutcome.Failed failure = read.failure;
      if (failure != null && failure.code().isRemoteFailure() && isUnavailable(read)) {
        found.put(read.partition, failure.code().exception(failure.message()));
      }
    }
    return found;
  }

  /** A page with records does not look like the end of the topic, so a download in progress is not worth reporting. */
  private boolean isUnavailable(PartitionRead read) {
    return read.failure != null && !(read.isPending() && page.count() > 0);
  }

  /** Returns the next positions. A partition whose records did not fit comes first, so that no partition starves. */
  private List<ReadPosition> next() {
    List<ReadPosition> next = new ArrayList<>(reads.stream().map(PartitionRead::position).toList());
    for (int i = 0; i < reads.size(); i++) {
      if (reads.get(i).hasMore && !reads.get(i).served) {
        Collections.rotate(next, -i);
        break;
      }
    }
    return next;
  }
}
