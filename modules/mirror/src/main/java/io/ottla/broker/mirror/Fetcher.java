package io.ottla.broker.mirror;

import io.ottla.broker.mirror.core.FetchSize;
import io.ottla.broker.mirror.core.Fetched;
import io.ottla.broker.mirror.core.PartitionMirror;
import io.ottla.broker.mirror.source.SourceLogs;
import io.ottla.broker.mirror.source.SourceMetadata;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.record.Expansion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the partitions that one broker of the source leads, with one fetch in flight. It has a platform thread,
 * because it decompresses whatever the source sends, which must not delay the virtual threads of requests.
 */
final class Fetcher {
  private static final int MAX_BYTES = 32 * 1024 * 1024;
  private static final int MIN_PARTITION_BYTES = 1024 * 1024;
  private static final int MAX_PARTITION_BYTES = 8 * 1024 * 1024;
  private static final int MAX_WAIT_MS = 250;
  /** The pause between fetches without a backlog, in which the source collects records for many partitions. */
  private static final long LINGER_MS = 25;
  /** How long a fetch waits for the partitions whose last append is not committed, instead of leaving them out. */
  private static final long COMMIT_WAIT_MS = 100;
  private static final long IDLE_MS = 30_000;

  private final SourceLogs source;
  private final MirrorServices services;
  /** Guarded by {@code this}. */
  private final List<CopyTask> offered = new ArrayList<>();
  private volatile boolean stopped;
  /** In the order of the next fetch: a partition that has received records moves to the end. */
  private final SequencedSet<CopyTask> tasks = new LinkedHashSet<>();
  private final FetchSize size = new FetchSize(MIN_PARTITION_BYTES, MAX_BYTES);
  private long respondedAtMs;
  private boolean fetchedAlone;

  Fetcher(SourceLogs source, MirrorServices services) {
    this.source = source;
    this.services = services;
    this.respondedAtMs = services.clock().millis();
  }

  void start() {
    var _ = NodeThreads.start("ottla-mirror-fetch", this::run);
  }

  /** Takes over a task that has a route, or returns false if this fetcher has stopped. */
  synchronized boolean offer(CopyTask task) {
    return !stopped && offered.add(task);
  }

  boolean isStopped() {
    return stopped;
  }

  /** Does not interrupt or await the thread, which may be doing file I/O or waiting for the source. */
  void stop() {
    stopped = true;
  }

  private void run() {
    while (takeOffered()) {
      step();
    }
    tasks.forEach(CopyTask::release);
  }

  /** Returns whether to continue. */
  private synchronized boolean takeOffered() {
    tasks.addAll(offered);
    offered.clear();
    if (tasks.isEmpty() && services.clock().millis() - respondedAtMs > IDLE_MS) {
      stopped = true;
    }
    return !stopped;
  }

  private void step() {
    SequencedMap<CopyTask, Long> ready = new LinkedHashMap<>();
    for (CopyTask task : List.copyOf(tasks)) {
      attempt(task, () -> {
        long offset = task.copy().nextOffset();
        if (offset != PartitionMirror.WAIT) {
          ready.put(task, offset);
        }
      });
    }
    long behind = ready.keySet().stream().filter(task -> task.copy().isBehind()).count();
    long idleMs = services.clock().millis() - respondedAtMs;
    boolean isComplete = ready.size() == tasks.size();
    if (ready.isEmpty() || (behind == 0 && !isComplete && idleMs < COMMIT_WAIT_MS)) {
      Futures.sleep(Math.clamp(idleMs / 8, 2, LINGER_MS));
    } else if (behind == 0 && idleMs < LINGER_MS) {
      Futures.sleep(LINGER_MS - idleMs);
    } else {
      CopyTask alone = ready.keySet().stream().filter(CopyTask::fetchesAlone).findFirst().orElse(null);
      if (fetchedAlone && !ready.keySet().stream().allMatch(CopyTask::fetchesAlone)) { // the others get their turn
        alone = null;
        ready.keySet().removeIf(CopyTask::fetchesAlone);
      } else if (alone != null) {
        ready.keySet().retainAll(Set.of(alone));
        tasks.addLast(alone);
      }
      fetchedAlone = alone != null;
      fetch(ready, Math.clamp(MAX_BYTES / Math.max(1, behind), MIN_PARTITION_BYTES, MAX_PARTITION_BYTES),
          alone != null ? 0 : isComplete ? MAX_WAIT_MS : (int) LINGER_MS);
      respondedAtMs = services.clock().millis();
    }
  }

  private void fetch(SequencedMap<CopyTask, Long> ready, int partitionBytes, int maxWaitMs) {
    SequencedMap<SourceMetadata.Partition, Long> offsets = new LinkedHashMap<>();
    ready.forEach((task, offset) -> offsets.put(task.route(), offset));
    Map<CopyTask, Long> outOfRange = new HashMap<>();
    SourceLogs.Response response;
    try {
      long sentAtMs = services.clock().millis();
      response = source.fetch(offsets, size.bytes(), Math.min(size.bytes(), partitionBytes), maxWaitMs);
      size.onResponse(response.bytes(), services.clock().millis() - sentAtMs);
    } catch (RuntimeException e) {
      size.onFailure();
      boolean oversized = e instanceof OttlaException error && error.code() == ErrorCode.RECORD_TOO_LARGE;
      ready.keySet().forEach(tasks::remove);
      ready.keySet().forEach(oversized ? task -> task.oversized(e) : task -> task.fail(e));
      return;
    }
    try (response; HeldMemory held = services.memory().open(MemoryUse.REPLICATION)) {
      Expansion expansion = MirrorServices.expansion(held);
      Set<SourceMetadata.Partition> first = response.beforeAnyBatch(offsets.sequencedKeySet());
      ready.forEach((task, offset) -> attempt(task, () -> {
        if (!task.continuesOn(response.connection())) {
          release(task);
        } else if (response.has(task.route())
            && !apply(task, offset, response.of(task.route()), first.contains(task.route()), expansion)) {
          outOfRange.put(task, offset);
        }
      }));
    }
    if (!outOfRange.isEmpty()) {
      locate(outOfRange);
    }
  }

  /** Returns false if the offset is out of range. */
  private boolean apply(CopyTask task, long offset, @Nullable Fetched fetched, boolean hadSpace, Expansion expansion) {
    if (fetched == null) {
      return false;
    }
    if (fetched.lacksFirstBatch()) { // a source must return the whole batch if the partition is fetched alone
      tasks.remove(task);
      task.oversized(ErrorCode.CORRUPT_BATCH.exception("The source's batch at offset " + offset + " is incomplete."));
      return true;
    }
    boolean atEnd = task.copy().isCopying();
    task.copy().onFetched(offset, fetched, services.view().recordTimeMs(), expansion);
    if (fetched.batches().hasRemaining()) {
      tasks.addLast(task);
    } else if (hadSpace) {
      task.copy().onEmptyResponse(offset, services.view().recordTimeMs());
    }
    task.succeeded(atEnd);
    return true;
  }

  private void locate(Map<CopyTask, Long> outOfRange) {
    List<SourceMetadata.Partition> routes = outOfRange.keySet().stream().map(CopyTask::route).toList();
    Supplier<SourceLogs.Offsets> starts = once(() -> source.logStarts(routes));
    Supplier<SourceLogs.Offsets> ends = once(() -> source.highWatermarks(routes));
    outOfRange.forEach((task, offset) -> attempt(task,
        () -> task.copy().onOutOfRange(offset, starts.get().of(task.route()), ends.get().of(task.route()))));
  }

  /** Defers a request to the first task's attempt, which handles its failure. */
  private static <T> Supplier<T> once(Supplier<T> request) {
    List<T> result = new ArrayList<>();
    return () -> {
      if (result.isEmpty()) {
        result.add(request.get());
      }
      return result.getFirst();
    };
  }

  /** Runs a step of a task that is still wanted. A failure affects only that task. */
  private void attempt(CopyTask task, Runnable step) {
    try {
      if (!stopped && task.isWanted()) {
        step.run();
      } else {
        release(task);
      }
    } catch (RuntimeException e) {
      tasks.remove(task);
      task.fail(e);
    }
  }

  private void release(CopyTask task) {
    tasks.remove(task);
    task.release();
  }
}
