package io.ottla.broker.partition;

import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a consumer's fetch from several partitions. The caller adds the partitions in the order of the
 * request, and then either reads them or {@linkplain FetchWait waits} and starts a new attempt. Not thread-safe.
 */
public final class FetchAttempt {
  private static final ByteBuffer NO_BATCHES = ByteBuffer.allocate(0);

  private final List<FetchResult> results;
  /** The partitions with a valid position, and those of them that have records after the position. */
  private final List<Source> sources;
  private final List<Source> readable = new ArrayList<>();
  /** The partitions whose position is in the bucket. */
  private final List<Source> tiered = new ArrayList<>();
  /** The downloads that the partitions without a result wait for. */
  private final List<RemotePending> downloads = new CopyOnWriteArrayList<>();
  private volatile boolean lacksRemoteRecords;
  private final ReplicaSelector selector;
  private long bytesLeft;
  private boolean hasRecords;
  /** Completes when the task that this attempt has abandoned on a hung disk ends, or null if there is no such task. */
  private @Nullable CompletableFuture<?> abandoned;
  /** The results to return. After a task is abandoned, this is a copy that the task cannot change. */
  private List<FetchResult> response;

  /** @param index the index of the partition's result */
  record Source(int index, DirectPartition partition, CommittedLog committed, FetchPosition position) {
    long limit() {
      return committed.limit(position.isolation());
    }

    ConsumerReads reads() {
      return partition.reads(committed.onFollower() ? ReplicaChoice.NEAREST : ReplicaChoice.LEADER);
    }
  }

  /** Creates an attempt that only leaders serve. */
  public FetchAttempt(int partitions) {
    this(partitions, ReplicaSelector.LEADER);
  }

  public FetchAttempt(int partitions, ReplicaSelector selector) {
    this.selector = selector;
    results = new ArrayList<>(partitions);
    response = results;
    sources = new ArrayList<>(partitions);
  }

  /** Adds a partition. If this method throws {@link OttlaException}, the caller must call {@link #addFailed}. */
  public void add(DirectPartition partition, FetchPosition position) {
    CommittedLog committed = partition.committed(position.leaderEpoch(), selector.local());
    Source source = new Source(results.size(), partition, committed, position);
    try {
      validateAndAdd(source);
    } catch (OttlaException e) {
      if (!waitsForBucket(e)) {
        throw e;
      }
      sources.add(source);
      results.add(nothing(source));
    }
  }

  private void validateAndAdd(Source source) {
    CommittedLog committed = source.committed();
    FetchPosition position = source.position();
    if (committed.onFollower()) {
      requireServable(source);
      add(source);
      return;
    }
    if (position.lastFetchedEpoch() >= 0 && position.offset() >= committed.logStart()) {
      EpochEnd end = source.partition().endOfEpoch(committed, position.lastFetchedEpoch())
          .orElseThrow(() -> new OttlaException(ErrorCode.OFFSET_OUT_OF_RANGE, "the last fetched epoch is unknown"));
      if (end.epoch() < position.lastFetchedEpoch() || end.endOffset() < position.offset()) {
        results.add(
            new FetchResult.Diverged(end.epoch(), end.endOffset(), committed.highWatermark(), committed.lastStable(),
                committed.logStart()));
        return;
      }
    }
    long offset = committed.startOffset(new OffsetSpec.At(position.offset()), position.isolation());
    source.reads().redirect(selector.nearby(), offset).ifPresentOrElse(
        follower -> results.add(new FetchResult.Redirected(follower, committed.highWatermark(), committed.lastStable(),
            committed.logStart())),
        () -> add(source));
  }

  /**
   * Sends the consumer back to the leader if a follower lacks the offset or finds that the consumer's records diverge.
   * Between the high watermark and the log end, the follower's log proves nothing, so the consumer waits. An in-sync
   * follower has every committed record, so a consumer that waited beyond the log end would skip records.
   */
  private static void requireServable(Source source) {
    CommittedLog committed = source.committed();
    long offset = source.position().offset();
    int epoch = source.position().lastFetchedEpoch();
    boolean local = offset >= committed.logStart() && !committed.remote().contains(offset);
    boolean diverges = local && epoch >= 0 && offset > committed.logStart() && offset <= committed.highWatermark()
        && source.partition().endOfEpoch(committed, epoch)
            .filter(end -> end.epoch() == epoch && end.endOffset() >= offset).isEmpty();
    if (!local || offset > committed.logEnd() || diverges) {
      throw ErrorCode.NOT_LEADER.exception("The follower cannot serve offset " + offset + ".");
    }
  }

  private void add(Source source) {
    if (source.position().offset() < source.limit()) {
      (source.committed().remote().contains(source.position().offset()) ? tiered : readable).add(source);
    }
    sources.add(source);
    results.add(nothing(source));
  }

  public void addFailed(ErrorCode code) {
    results.add(new FetchResult.Failed(code));
  }

  List<Source> sources() {
    return sources;
  }

  List<RemotePending> downloads() {
    return downloads;
  }

  /**
   * Records an error that only delays a partition, and returns whether it is one. The partition then has no records
   * and no error, so the consumer keeps its position and does not refresh its metadata.
   */
  private boolean waitsForBucket(OttlaException error) {
    if (error instanceof RemotePending download) {
      downloads.add(download);
    }
    boolean waits = error.code().awaitsBucket();
    if (waits) {
      lacksRemoteRecords = true;
    }
    return waits;
  }

  /**
   * Returns whether {@link #read} has found nothing to return because the bucket has not delivered the records. The
   * fetch should then wait, or the consumer would repeat it without a pause.
   */
  public boolean isWaitingForBucket() {
    return lacksRemoteRecords && !hasRecords && response.stream().allMatch(FetchResult.Ok.class::isInstance);
  }

  /**
   * Returns whether the fetch should not wait: a partition has an error or a redirect, {@code minBytes} are
   * available, or a partition has more records than one response can contain.
   */
  public boolean isReady(int minBytes) {
    if (sources.isEmpty() || sources.size() < results.size() || minBytes <= 0 || !tiered.isEmpty()) {
      return true;
    }
    if (minBytes <= BatchFormat.RECORDS) {
      return !readable.isEmpty();
    }
    bytesLeft = minBytes;
    boolean failed = !forEachReadable(source -> {
      LogSlice slice = slice(source, source.position().offset(), source.position().maxBytes());
      bytesLeft = slice.nextOffset() < source.limit() ? 0 : bytesLeft - slice.sizeInBytes();
    });
    return failed || bytesLeft <= 0;
  }

  /**
   * Reads the partitions and returns their results in order. Only the first batch of the response can exceed the size
   * limits. Low memory reduces the response.
   */
  public List<FetchResult> read(int maxBytes, HeldMemory memory) {
    if (abandoned == null && !(readable.isEmpty() && tiered.isEmpty())) {
      bytesLeft = Math.max(1, memory.page(maxBytes));
      Consumer<Source> visit = source -> {
        long startNanos = System.nanoTime();
        FetchResult.Ok found = source.committed().remote().contains(source.position().offset())
            ? readRemote(source, memory) : read(source, memory);
        ByteBuffer batches = found.batches();
        source.reads().recordRead(source.committed(), batches.remaining(), System.nanoTime() - startNanos);
        results.set(source.index(), found);
        bytesLeft -= batches.remaining();
        hasRecords |= batches.hasRemaining();
      };
      // Clients rotate their partitions, so the kind that the request starts with goes first and neither kind starves.
      boolean tieredFirst =
          readable.isEmpty() || (!tiered.isEmpty() && tiered.getFirst().index() < readable.getFirst().index());
      if (tieredFirst) {
        visitAll(tiered, visit);
      }
      forEachReadable(visit);
      if (!tieredFirst && abandoned == null) {
        visitAll(tiered, visit);
      }
    }
    if (abandoned != null) {
      memory.retainUntil(abandoned);
    }
    return response;
  }

  /**
   * Reads the first batches that have records or transaction markers. Some clients do not advance past a response that
   * has only the empty batches that compaction leaves, so those are returned only if nothing follows them.
   */
  private FetchResult.Ok read(Source source, HeldMemory memory) {
    int limit = Math.clamp(bytesLeft, 0, Math.max(0, source.position().maxBytes()));
    long offset = source.position().offset();
    while (true) {
      LogSlice slice = slice(source, offset, limit);
      long held = memory.bytes();
      if (hasRecords && (slice.isEmpty() || slice.sizeInBytes() > limit)) {
        return nothing(source);
      }
      if (slice.isEmpty()) {
        return found(source.committed(), source.committed().vacancyBelowLimit(offset, source.position().isolation()),
            AbortedRanges.NONE);
      }
      if (!memory.tryHold(held + slice.sizeInBytes())) {
        if (!hasRecords) {
          throw HeldMemory.busy();
        }
        return nothing(source);
      }
      ByteBuffer batches = source.committed().log().reader().verified(slice, memory.allocate(slice.sizeInBytes()));
      if (BatchFilter.removeEmpty(batches) || slice.nextOffset() >= source.limit()) {
        return found(source.committed(), BatchFilter.withControls(batches),
            source.committed().aborted(batches, slice, source.position().isolation()));
      }
      memory.hold(held);
      offset = source.committed().log().reader().skipEmpty(slice.nextOffset(), source.limit());
    }
  }

  /** Like {@link #read(Source, HeldMemory)}, for a position in the bucket. */
  private FetchResult.Ok readRemote(Source source, HeldMemory memory) {
    RemoteRange remote = source.committed().remote();
    int limit = Math.clamp(bytesLeft, 0, Math.max(0, source.position().maxBytes()));
    long offset = source.position().offset();
    while (true) {
      long held = memory.bytes();
      RemoteRecords.Batches batches;
      try {
        batches = remote.read(offset, source.limit(), limit, !hasRecords, memory);
      } catch (OttlaException e) {
        if (hasRecords && e.code() == ErrorCode.BUSY) {
          return nothing(source);
        }
        throw e;
      }
      offset = batches.nextOffset();
      if (BatchFilter.removeEmpty(batches.bytes()) || !batches.bytes().hasRemaining() || !remote.contains(offset)) {
        return found(source.committed(), BatchFilter.withControls(batches.bytes()),
            CommittedLog.aborted(batches, source.position().isolation()));
      }
      memory.hold(held);
    }
  }

  private static LogSlice slice(Source source, long offset, int maxBytes) {
    return source.committed().log().reader().read(offset, maxBytes, source.limit());
  }

  private static FetchResult.Ok nothing(Source source) {
    return found(source.committed(), NO_BATCHES, AbortedRanges.NONE);
  }

  private static FetchResult.Ok found(CommittedLog committed, ByteBuffer batches, AbortedRanges aborted) {
    return new FetchResult.Ok(batches, committed.highWatermark(), committed.lastStable(), committed.logStart(),
        aborted.transactions());
  }

  /**
   * Visits the partitions that have records until {@link #bytesLeft} is used up, and returns whether no visit failed.
   * Consecutive partitions in the same log directory share one hand-off to the directory's I/O threads. A hand-off that
   * reads from a follower does not wait for a hung disk, so that the consumer can return to the leader.
   */
  private boolean forEachReadable(Consumer<Source> visit) {
    boolean succeeded = true;
    int from = 0;
    while (abandoned == null && from < readable.size() && bytesLeft > 0) {
      DirectoryIo io = readable.get(from).partition().io();
      int to = from + 1;
      while (to < readable.size() && readable.get(to).partition().io() == io) {
        to++;
      }
      List<Source> run = readable.subList(from, to);
      try {
        succeeded &= run.stream().anyMatch(source -> source.committed().onFollower())
            ? io.requestOrAbandon(() -> visitAll(run, visit), this::abandon)
            : io.request(() -> visitAll(run, visit));
      } catch (OttlaException e) {
        run.forEach(
            source -> response.set(source.index(), new FetchResult.Failed(source.committed().forConsumer(e).code())));
        succeeded = false;
      }
      from = to;
    }
    return succeeded;
  }

  private void abandon(CompletableFuture<?> task) {
    abandoned = task;
    response = new ArrayList<>(results);
  }

  private boolean visitAll(List<Source> run, Consumer<Source> visit) {
    boolean succeeded = true;
    for (int i = 0; i < run.size() && bytesLeft > 0; i++) {
      Source source = run.get(i);
      try {
        source.partition().reading(() -> {
          visit.accept(source);
          return true;
        });
      } catch (OttlaException e) {
        OttlaException error = source.reads().ofLocalRead(e);
        if (!waitsForBucket(error)) {
          results.set(source.index(), new FetchResult.Failed(source.committed().forConsumer(error).code()));
        }
        succeeded = false;
      }
    }
    return succeeded;
  }
}
