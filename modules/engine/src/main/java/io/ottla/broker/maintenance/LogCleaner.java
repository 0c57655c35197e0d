package io.ottla.broker.maintenance;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.log.CleanedGroup;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.cleaner.CleaningStatus;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.partition.LargeBatchMemory;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.common.config.CleanerSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.random.RandomSource;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.time.LeakyBucket;
import io.ottla.common.time.TimeInterval;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log cleaner, which compacts logs in the background, starting with the highest dirty ratio. Every replica compacts
 * its own log. Each log directory has its own cleaners with one platform thread each, so a hung disk stops only those
 * cleaners. The cleaners share the broker's key memory and I/O rate.
 */
public final class LogCleaner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);
  private static final String WORK = "cleaning";
  private static final long MEMORY_RETRY_MS = 100;
  /**
   * The key memory that a directory needs for each of its threads, which a heap of 256 MiB provides. A thread also
   * decompresses batches outside the heap plan, so the heap must grow with the number of threads.
   */
  private static final long KEY_BYTES_PER_THREAD = 16 << 20;

  private final Supplier<? extends Collection<LocalReplica>> replicas;
  private final Shared shared;
  private final BrokerClock clock;
  private final RandomSource random = new SecureRandomSource();
  private final LoopThread thread = new LoopThread(work -> new Thread(work, "ottla-cleaner"), this::run);
  /** The last check of each compacted log. */
  private final Map<LocalReplica, Check> checks = new ConcurrentHashMap<>();
  private final Set<LocalReplica> uncleanable = ConcurrentHashMap.newKeySet();
  private final LongAdder passes = new LongAdder();
  private final LongAdder partialPasses = new LongAdder();
  private final LongAdder ioBytes = new LongAdder();
  private volatile long checkedAtMs;

  /** @param held whether a pass would be due without the hold */
  private record Check(LocalReplica replica, CleaningStatus status, boolean held, long atMs) {}

  /** The settings and resources that all cleaners of a broker share. */
  public static final class Shared {
    private final CleanerSettings settings;
    private final HeapAccount memory;
    private final RecordMemory records;
    private final long maxBytes;
    private final LeakyBucket throttle;
    private final RetentionHolds holds;

    public Shared(CleanerSettings settings, HeapAccount memory, MemoryBudget requests, RetentionHolds holds) {
      this.settings = settings;
      this.memory = memory;
      this.records = LargeBatchMemory.of(requests, MemoryUse.REPLICATION);
      this.maxBytes = Objects.requireNonNullElse(settings.dedupeBufferBytes(), memory.maximum());
      this.throttle = new LeakyBucket(Objects.requireNonNullElse(settings.maxBytesPerSecond(), Double.MAX_VALUE));
      this.holds = holds;
      if (maxBytes > memory.maximum()) {
        LOG.warn("event=dedupe_buffer_capped configured={} effective={} remedy=\"raise the heap, or lower "
            + "log.cleaner.dedupe.buffer.size\"", maxBytes, memory.maximum());
      }
    }

    /** Returns the number of cleaners for each log directory, and logs a warning if it is below the setting. */
    public int threads() {
      if (!settings.enabled()) {
        LOG.warn("event=log_cleaner_disabled remedy=\"remove log.cleaner.enable=false, or compacted topics, including "
            + "the internal ones, grow without limit\"");
        return 0;
      }
      int threads = Math.clamp(memory.maximum() / KEY_BYTES_PER_THREAD, 1, settings.threads());
      if (threads < settings.threads()) {
        LOG.warn("event=cleaner_threads_capped configured={} effective={} remedy=\"raise the heap, or lower "
            + "log.cleaner.threads\"", settings.threads(), threads);
      }
      return threads;
    }
  }

  public LogCleaner(Supplier<? extends Collection<LocalReplica>> replicas, BrokerClock clock, Shared shared) {
    this.replicas = replicas;
    this.clock = clock;
    this.shared = shared;
    this.checkedAtMs = clock.millis();
  }

  /** Creates the cleaners of one log directory. Each replica belongs to one of them, by its partition id. */
  public static List<LogCleaner> of(Supplier<? extends Collection<LocalReplica>> replicas, int threads,
      BrokerClock clock, Shared shared) {
    List<LogCleaner> cleaners = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      int own = i;
      cleaners.add(new LogCleaner(
          () -> replicas.get().stream().filter(one -> Math.floorMod(one.id().hashCode(), threads) == own).toList(),
          clock, shared));
    }
    return cleaners;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    boolean unfinished = false;
    while (thread.pause(unfinished ? 0 : shared.settings.backoffMs())) {
      unfinished = cleanDueLogs();
    }
  }

  /**
   * Runs one pass over each log that is due, so that a log that cannot be cleaned does not starve the others.
   *
   * @return whether a pass has left records for the next one because its offset map was full
   */
  public boolean cleanDueLogs() {
    Set<LocalReplica> compacted = new HashSet<>(shared.holds.holdsEverything() ? List.of() : replicas.get());
    compacted.removeIf(replica -> replica.log().config().compaction() == null || !isUsable(replica));
    checks.keySet().retainAll(compacted);
    Function<TopicIdPartition, Hold> holds = checkAll(compacted);
    checkedAtMs = clock.millis();
    List<Check> due = new ArrayList<>(checks.values());
    due.removeIf(check -> !check.status().isDue());
    due.sort(Comparator.comparingDouble(check -> -check.status().priority()));
    uncleanable.retainAll(new HashSet<>(due.stream().map(Check::replica).toList()));
    long partialBefore = partialPasses.sum();
    for (Check check : due) {
      if (thread.pause(0) && isUsable(check.replica())) {
        clean(check.replica(), holds.apply(check.replica().id()));
        advanceRemovalHorizon(check.replica());
        check(check.replica(), holds.apply(check.replica().id()));
      }
    }
    return partialPasses.sum() > partialBefore;
  }

  private static boolean isUsable(LocalReplica replica) {
    return replica.serves() && !replica.log().hasFailed() && !replica.isDownloading();
  }

  /** Checks each log, and returns the holds of those that are due. Only these holds are queried. */
  private Function<TopicIdPartition, Hold> checkAll(Set<LocalReplica> compacted) {
    List<LocalReplica> due = new ArrayList<>();
    for (LocalReplica replica : compacted) {
      advanceRemovalHorizon(replica);
      replica.maintain(WORK, () -> {
        CleaningStatus status = status(replica, replica.highWatermark());
        if (status.isDue()) {
          due.add(replica);
        } else {
          checks.put(replica, new Check(replica, status, false, clock.millis()));
        }
      });
    }
    Function<TopicIdPartition, Hold> holds = shared.holds.query(due.stream().map(LocalReplica::id).toList());
    due.forEach(replica -> check(replica, holds.apply(replica.id())));
    return holds;
  }

  private void advanceRemovalHorizon(LocalReplica replica) {
    replica.maintain(WORK, () -> replica.advanceRemovalHorizon(shared.settings.absentReplicaTimeoutMs()));
  }

  private void check(LocalReplica replica, Hold hold) {
    replica.maintain(WORK, () -> {
      long highWatermark = replica.highWatermark();
      long end = hold.compactionEnd(replica.log(), highWatermark, clock.now().earliestMs());
      CleaningStatus status = status(replica, end);
      boolean held = end < highWatermark && !status.isDue() && status(replica, highWatermark).isDue();
      checks.put(replica, new Check(replica, status, held, clock.millis()));
    });
  }

  private CleaningStatus status(LocalReplica replica, long end) {
    return CleaningStatus.of(replica.log(), end, clock.now().earliestMs());
  }

  /** Runs one compaction pass. Copies records outside the replica's lock, and takes the lock to swap in segments. */
  private void clean(LocalReplica replica, Hold hold) {
    boolean[] failed = {true};
    replica.maintain(WORK, () -> {
      PartitionLog log = replica.log();
      TimeInterval now = clock.now();
      long committed = replica.highWatermark();
      long end = hold.compactionEnd(log, committed, now.earliestMs());
      if (end == 0 && committed > 0) {
        failed[0] = false; // the hold has grown since the check
        return;
      }
      replica.changeLog(highWatermark -> {
        Cleaning.rollIfOverdue(log, Math.min(highWatermark, end), now.earliestMs());
        return true;
      });
      CleaningLimits limits =
          new CleaningLimits(shared.memory, shared.maxBytes, random.nextLong(), this::throttle, this::reserve);
      Cleaning.begin(log, Math.min(replica.highWatermark(), end), now, limits).ifPresent(cleaning -> {
        try (cleaning) {
          clean(replica, cleaning);
        }
      });
      failed[0] = false;
    });
    if (failed[0]) {
      uncleanable.add(replica);
    } else {
      uncleanable.remove(replica);
    }
  }

  private void clean(LocalReplica replica, Cleaning cleaning) {
    long freed = 0;
    while (cleaning.hasNext()) {
      Optional<CleanedGroup> group = cleaning.next();
      if (group.isPresent() && isHeldBelow(replica, cleaning.endOffset())) {
        cleaning.discard(group.get());
        return;
      }
      if (group.isEmpty() || !replica.changeLog(highWatermark -> cleaning.swap(group.get()))) {
        return;
      }
      freed += group.get().bytesFreed();
    }
    cleaning.close(); // outside the lock, because it may delete a large file
    replica.changeLog(highWatermark -> {
      cleaning.finish();
      return true;
    });
    passes.increment();
    partialPasses.add(cleaning.isPartial() ? 1 : 0);
    LOG.info("event=log_cleaned partition={} topic={} upTo={} bytesFreed={}", replica.id(), replica.topic(),
        cleaning.endOffset(), freed);
  }

  /** Queries the hold again, because records can become needed during a pass. */
  private boolean isHeldBelow(LocalReplica replica, long offset) {
    Hold hold = shared.holds.query(List.of(replica.id())).apply(replica.id());
    return hold.compactionEnd(replica.log(), offset, clock.now().earliestMs()) < offset;
  }

  /** Returns the replicas whose compaction waits for a hold. May be called on any thread. */
  public Collection<LocalReplica> held() {
    return checks.values().stream().filter(Check::held).map(Check::replica).toList();
  }

  /** Waits for the memory of a large batch, but not for longer than the back-off, because other logs may be due. */
  private Runnable reserve(long bytes) {
    for (long waitedMs = MEMORY_RETRY_MS;; waitedMs += MEMORY_RETRY_MS) {
      try {
        return shared.records.reserve(bytes);
      } catch (OttlaException e) {
        if (waitedMs > shared.settings.backoffMs() || !thread.pause(MEMORY_RETRY_MS)) {
          throw ErrorCode.BUSY.exception("A compressed batch needs " + bytes + " bytes of the memory for requests, "
              + "which are not free. The cleaner retries; if this persists, raise the heap.");
        }
      }
    }
  }

  /** Sleeps as long as needed to stay within the I/O rate limit. Returns false if the cleaner has been closed. */
  private boolean throttle(long bytes) {
    ioBytes.add(bytes);
    return thread.pause(shared.throttle.pauseMs(bytes, clock.millis()));
  }

  /** Returns the results of the last checks. Takes no lock, and may be called on any thread. */
  public CleanerStats stats() {
    long nowMs = clock.millis();
    long dirtyBytes = 0;
    long delayMs = 0;
    int awaiting = 0;
    for (Check check : checks.values()) {
      CleaningStatus status = check.status();
      dirtyBytes += status.dirtyBytes();
      delayMs = Math.max(delayMs, status.overdueMs() == 0 ? 0 : status.overdueMs() + nowMs - check.atMs());
      awaiting += status.awaitsReplicas() && check.replica().leads() ? 1 : 0;
    }
    return new CleanerStats(dirtyBytes, delayMs, nowMs - checkedAtMs, uncleanable.size(), awaiting, passes.sum(),
        partialPasses.sum(), ioBytes.sum());
  }

  @Override
  public void close() {
    thread.close();
  }
}
