package io.ottla.broker.log;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.guard.GuardFile;
import io.ottla.broker.log.guard.GuardTracker;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.RecoveryPoint;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.IncomingProducers;
import io.ottla.broker.log.producer.ProducerFiles;
import io.ottla.broker.log.producer.ProducerTracker;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.OffsetIndex;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.broker.log.segment.SegmentSwap;
import io.ottla.broker.log.segment.UnflushedTail;
import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a replica's log after a clean or unclean shutdown. Recovery first inspects the log: segments must be
 * contiguous, and every batch from the recovery point on is read and validated. An invalid batch in that range is a
 * torn write that was never acknowledged, so the log is truncated before it. It is corruption instead if a valid batch
 * follows it and the page cache is intact.
 *
 * <p>Any defect below the recovery point is corruption. Recovery then leaves the log unchanged unless the caller
 * requested a repair. If the broker restarts before it has reported the corruption to the controller, it therefore
 * detects the corruption again.
 *
 * <p>Each segment is flushed before the next one is used, so the recovery point is never below the base offset of the
 * last segment.
 */
final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  enum OnCorruption {
    /** Leave a corrupt log unchanged. */
    LEAVE,
    /** Validate the entire log, and truncate it before the first invalid batch. */
    TRUNCATE
  }

  /** The result of a recovery. The log is null if and only if corruption was found and not repaired. */
  record Outcome(@Nullable PartitionLog log, RecoveryReport report) {}

  private final PartitionDirectory directory;
  private final LogConfig config;
  private final RecoveryPoint recoveryPoint;
  private final Journal journal;
  private final FreeSpaceMargin margin;
  private final List<Segment> segments = new ArrayList<>();
  private final boolean deep;
  private long knownDurable;
  /** Whether the segments and their names are known to be durable: after a clean shutdown, or a copy of the tail. */
  private boolean flushed;
  /** Whether the files still have everything that the last process wrote, even without a flush. */
  private boolean cacheIntact;
  /** The epochs that were recovered before the tail was copied, or null if it was not copied. */
  private @Nullable LeaderEpochCache copiedEpochs;

  // The result of the inspection: the valid prefix of the log ends in the segment with index `keep` (-1 if there is
  // none), at byte `position` and offset `endOffset`.
  private int keep = -1;
  private int position;
  private long endOffset;
  private long scannedFrom;
  private long bytesScanned;
  private int indexesRebuilt;
  private List<EpochEntry> scannedEpochs = List.of();
  private long logStart;
  private List<Long> leftovers = List.of();
  private @Nullable String corruption;
  private @Nullable UnflushedTail unflushedTail;

  private LogRecovery(PartitionDirectory directory, LogConfig config, long knownDurable, RecoveryPoint recoveryPoint,
      Journal journal, FreeSpaceMargin margin, OnCorruption onCorruption) {
    this.margin = margin;
    this.journal = journal;
    this.directory = directory;
    this.config = config;
    this.knownDurable = knownDurable;
    this.recoveryPoint = recoveryPoint;
    this.deep = onCorruption == OnCorruption.TRUNCATE;
  }

  /**
   * Recovers and opens the log, and creates its first segment if there is none yet.
   *
   * @param knownDurable the recovery point; all records below this offset are known to have been flushed
   */
  static Outcome open(PartitionDirectory directory, LogConfig config, long knownDurable, RecoveryPoint recoveryPoint,
      Journal journal, FreeSpaceMargin margin, OnCorruption onCorruption, UnflushedTailPolicy tailPolicy)
      throws IOException {
    return open(directory, config, knownDurable, recoveryPoint, journal, margin, onCorruption, tailPolicy, false,
        false);
  }

  /**
   * Opens the log, and flushes no unchanged file if the last shutdown was clean.
   *
   * @param cacheIntact whether the page cache has lost nothing since the last recovery
   */
  static Outcome open(PartitionDirectory directory, LogConfig config, long knownDurable, RecoveryPoint recoveryPoint,
      Journal journal, FreeSpaceMargin margin, OnCorruption onCorruption, UnflushedTailPolicy tailPolicy,
      boolean cleanShutdown, boolean cacheIntact) throws IOException {
    LogRecovery recovery =
        new LogRecovery(directory, config, knownDurable, recoveryPoint, journal, margin, onCorruption);
    recovery.flushed = cleanShutdown;
    recovery.cacheIntact = cacheIntact;
    return recovery.runOrClose(onCorruption, tailPolicy);
  }

  private Outcome runOrClose(OnCorruption onCorruption, UnflushedTailPolicy tailPolicy) throws IOException {
    try {
      return run(onCorruption, tailPolicy);
    } catch (IOException e) {
      closeSegments();
      throw e;
    }
  }

  private Outcome run(OnCorruption onCorruption, UnflushedTailPolicy tailPolicy) throws IOException {
    LogReset.LogStart start = LogReset.load(directory);
    if (start != null && start.resetting()) {
      if (start.withProducers()) {
        IncomingProducers.install(directory, start.offset());
        GuardFile.install(directory);
      }
      LogReset.finish(directory, start.offset(), start.withProducers()).close();
      LeaderEpochCache.write(directory, List.of());
      LogReset.startAt(directory, start.offset());
      knownDurable = Math.min(knownDurable, start.offset());
    }
    SegmentSwap.recover(directory, config.indexIntervalBytes());
    inspect(start);
    long bytesTruncated = bytesAfterValidEnd();
    RecoveryReport report = new RecoveryReport(directory.metadata().id(), knownDurable, endOffset, bytesScanned,
        corruption == null ? bytesTruncated : 0, indexesRebuilt, corruption);
    if (corruption != null && onCorruption == OnCorruption.LEAVE) {
      closeSegments();
      return new Outcome(null, report);
    }
    if (corruption != null) {
      LogSalvage.keepCorrupt(directory, endOffset);
      recoveryPoint.lower(endOffset);
    }
    removeLeftovers();
    Outcome again = unflushedTail != null && tailPolicy != UnflushedTailPolicy.FLUSH ? copy(unflushedTail) : null;
    if (again != null) {
      return again.log() == null ? again : new Outcome(again.log(), report);
    }
    if (unflushedTail != null && tailPolicy == UnflushedTailPolicy.COPY_OR_FAIL) {
      throw new StorageFullException("no disk space for a copy of the unflushed tail");
    }
    try {
      return new Outcome(truncateAndFlush(bytesTruncated), report);
    } catch (MalformedBatchException e) {
      // The producer state may be rebuilt from batches below the recovery point, which the inspection does not read.
      closeSegments();
      return new Outcome(null, new RecoveryReport(report.id(), knownDurable, endOffset, bytesScanned, 0,
          indexesRebuilt, String.valueOf(e.getMessage())));
    }
  }

  /**
   * Copies the tail of the log, which may never have reached the disk, to a new segment. Flushing the original file is
   * not enough: after a failed fsync, the page cache may still serve the unwritten pages and treat them as clean. Once
   * the copy has been renamed, the next recovery of the directory replaces the original tail with it.
   *
   * @return the reopened log, or null if there is not enough disk space for the copy
   */
  private @Nullable Outcome copy(UnflushedTail from) throws IOException {
    LeaderEpochCache epochs = recoverEpochs();
    if (!SegmentSwap.copyEnd(directory, segments.getLast().file(), from, position)) {
      return null;
    }
    closeSegments();
    SegmentSwap.replaceEnd(directory, from, config.indexIntervalBytes());
    LogRecovery again =
        new LogRecovery(directory, config, endOffset, recoveryPoint, journal, margin, OnCorruption.LEAVE);
    again.flushed = true;
    again.copiedEpochs = epochs;
    return again.runOrClose(OnCorruption.LEAVE, UnflushedTailPolicy.FLUSH);
  }

  // ---- inspection

  private void inspect(LogReset.@Nullable LogStart start) throws IOException {
    long[] bases = SegmentNames.baseOffsets(directory.list(), SegmentNames.LOG_SUFFIX);
    logStart = start != null ? start.offset() : bases.length > 0 ? bases[0] : 0;
    endOffset = logStart;
    scannedFrom = logStart;
    if (bases.length == 0 && knownDurable <= logStart) {
      return;
    }
    int first = firstInUse(bases);
    if (bases.length == 0 || bases[first] > logStart) {
      corruption = "the segment at " + logStart + " is missing";
      return;
    }
    leftovers = Arrays.stream(bases, 0, first).boxed().toList();
    for (int i = first; i < bases.length; i++) {
      segments.add(Segment.open(directory, bases[i]));
    }
    for (int i = first; i < bases.length - 1; i++) {
      if (!inspectSealed(i - first, bases[i + 1])) {
        return;
      }
    }
    inspectLast(segments.getLast());
  }

  /**
   * Returns the index of the segment that contains the log start offset. Earlier segments are no longer part of the
   * log, although their files may still exist.
   */
  private int firstInUse(long[] bases) {
    int first = 0;
    while (first < bases.length - 1 && bases[first + 1] <= logStart) {
      first++;
    }
    return first;
  }

  /** Checks that an inactive segment ends where the next one starts. Its batches are validated when they are read. */
  private boolean inspectSealed(int i, long nextBase) throws IOException {
    Segment segment = segments.get(i);
    if (deep) {
      return verifySealed(i, nextBase);
    }
    OffsetIndex index = segment.index();
    boolean plausible = index.attach() && (index.count() > 0 || segment.size() <= config.indexIntervalBytes());
    BatchWalk walk = plausible && index.count() > 0 ? segment.walkAt(index.entry(index.count() - 1), segment.size())
        : null;
    if (walk == null) {
      walk = plausible && index.count() == 0 ? wholeWalk(segment) : rebuildIndex(segment);
    }
    walk.toEnd();
    keep = i;
    position = (int) walk.endPosition();
    endOffset = walk.size() == 0 || walk.problem() != null ? segment.baseOffset() : walk.lastOffset() + 1;
    if (walk.problem() != null || endOffset != nextBase) {
      findValidEnd(segment);
      corruption = "the segment at " + segment.baseOffset() + " ends at " + endOffset + " instead of " + nextBase
          + (walk.problem() == null ? "" : ": " + walk.problem());
      return false;
    }
    segment.recovered(segment.size(), endOffset);
    if (!segment.attachTimes(config.indexIntervalBytes())) {
      indexesRebuilt++;
    }
    return true;
  }

  /** Like {@link #inspectSealed}, but validates every batch, because the log is known to contain an invalid one. */
  private boolean verifySealed(int i, long nextBase) throws IOException {
    Segment segment = segments.get(i);
    keep = i;
    findValidEnd(segment);
    if (endOffset != nextBase) {
      corruption =
          "the segment at " + segment.baseOffset() + " is valid up to " + endOffset + " instead of " + nextBase;
      return false;
    }
    segment.recovered(segment.size(), endOffset);
    segment.attachTimes(config.indexIntervalBytes());
    return true;
  }

  private static BatchWalk wholeWalk(Segment segment) {
    return new BatchWalk(segment.file(), 0, segment.size());
  }

  /** Rebuilds an inactive segment's offset index from its batch headers, and returns a new cursor over the segment. */
  private BatchWalk rebuildIndex(Segment segment) throws IOException {
    segment.rebuildOffsetIndex(config.indexIntervalBytes());
    indexesRebuilt++;
    return wholeWalk(segment);
  }

  /** Validates a corrupt inactive segment from its start, to find the end of the prefix that can be kept. */
  private void findValidEnd(Segment segment) throws IOException {
    segment.index().clear();
    scan(segment, 0, segment.baseOffset());
  }

  private void inspectLast(Segment segment) throws IOException {
    keep = segments.size() - 1;
    // All records before the last segment were flushed by a roll, and all records below the log start offset were
    // flushed before that offset advanced.
    knownDurable = Math.max(knownDurable, Math.max(segment.baseOffset(), logStart));
    boolean whole = segment.index().load(segment.size());
    int entries = deep ? 0 : segment.index().countUpToOffset(knownDurable - 1 - segment.baseOffset());
    BatchWalk walk = entries == 0 ? null : segment.walkAt(segment.index().entry(entries - 1), segment.size());
    boolean missing = segment.index().count() == 0 && segment.size() / 2 > config.indexIntervalBytes();
    boolean doubtful = !whole || missing || (entries > 0 && walk == null);
    if (doubtful) {
      indexesRebuilt++;
    }
    segment.index().truncate(walk == null ? 0 : entries);
    TailScan scan = walk == null ? scan(segment, 0, segment.baseOffset())
        : scan(segment, (int) walk.position(), walk.baseOffset());
    unflushedTail = scan.unflushedTail();
    if (endOffset < knownDurable) {
      corruption = "the log ends at " + endOffset + " although everything below " + knownDurable + " was flushed"
          + (scan.problem() == null ? "" : ": " + scan.problem());
    } else if (scan.problem() != null && (cacheIntact || deep)) {
      // A repair searches even after a reboot, so that it salvages the valid batches.
      inspectInvalidTail(segment, scan.problem());
    }
  }

  private void inspectInvalidTail(Segment segment, String problem) throws IOException {
    OptionalInt valid = new ValidBatchSearch(segment.file(), position, segment.size(), endOffset).run();
    if (valid.isEmpty()) {
      return;
    }
    corruption = "the log ends at " + endOffset + " although " + segment.file().name() + " has a valid batch at byte "
        + valid.getAsInt() + ": " + problem;
    if (!deep) {
      // After a reboot, the same bytes would count as a torn write.
      CorruptionMarker.write(directory, corruption);
    }
  }

  private TailScan scan(Segment segment, int from, long offset) throws IOException {
    if (!segment.resumeIndexing(from, offset, config.indexIntervalBytes())) {
      indexesRebuilt++;
    }
    TailScan scan = new TailScan(segment, from, offset, knownDurable);
    scan.run(config.indexIntervalBytes());
    scannedFrom = offset;
    bytesScanned += scan.position() - from;
    position = scan.position();
    endOffset = scan.nextOffset();
    scannedEpochs = scan.epochs();
    return scan;
  }

  private long bytesAfterValidEnd() {
    long bytes = keep < 0 ? 0 : segments.get(keep).size() - position;
    for (int i = keep + 1; i < segments.size(); i++) {
      bytes += segments.get(i).size();
    }
    return bytes;
  }

  // ---- truncation and flushing

  private void removeLeftovers() throws IOException {
    for (long base : leftovers) {
      directory.delete(SegmentNames.log(base));
      directory.delete(SegmentNames.index(base));
      directory.delete(SegmentNames.timeIndex(base));
    }
    for (String name : directory.list()) {
      if (name.endsWith(SegmentNames.DELETED_SUFFIX)) {
        directory.delete(name);
      }
    }
  }

  private PartitionLog truncateAndFlush(long bytesTruncated) throws IOException {
    if (endOffset < logStart) {
      // Only corruption leads here. All remaining records are below the log start offset, so none is readable.
      keep = -1;
      endOffset = logStart;
    }
    while (segments.size() > keep + 1) {
      segments.removeLast().delete(directory);
      directory.flush();
    }
    if (keep < 0) {
      // The request markers stay, because the bucket may still have the records below the log start offset.
      ProducerFiles.deleteAll(directory);
      segments.add(LogReset.finish(directory, logStart, true));
    } else {
      segments.get(keep).recovered(position, endOffset);
      if (bytesTruncated > 0) {
        segments.get(keep).truncate(position, endOffset, config.indexIntervalBytes());
      }
    }
    LeaderEpochCache epochs = copiedEpochs == null ? recoverEpochs() : copiedEpochs;
    Segment active = segments.getLast();
    if (!flushed || unflushedTail != null) {
      active.file().flush(); // the file may be shorter in the page cache than on disk
      directory.flush();
    } else if (copiedEpochs == null && bytesTruncated == 0) {
      active.assumeIndexesFlushed();
    }
    LogView view = new LogView(segments.toArray(Segment[]::new), logStart, active.nextOffset(), active.size(), 0);
    CleanerPoint cleaned = CleanerPoint.load(directory, endOffset);
    ProducerTracker producers =
        ProducerTracker.recover(directory, view, epochs, config.budget().producers(), cleaned.removalHorizon());
    try {
      GuardTracker guards = new GuardTracker(directory, epochs, config.budget().guards());
      guards.recover(view, config.guardLimits(), config.retention().isTiered());
      return new PartitionLog(new LogSegments(directory, view, config, journal), epochs, producers, guards,
          recoveryPoint, cleaned, margin);
    } catch (IOException | RuntimeException e) {
      producers.release();
      throw e;
    }
  }

  /**
   * Rebuilds the leader epoch cache. Uses the checkpoint for offsets below the scanned range and the scan for the rest,
   * and keeps a checkpointed epoch that starts at the log end offset and has no records yet.
   */
  private LeaderEpochCache recoverEpochs() throws IOException {
    List<EpochEntry> stored = LeaderEpochCache.load(directory);
    List<EpochEntry> epochs = stored == null ? epochsBelow(scannedFrom)
        : stored.stream().filter(entry -> entry.startOffset() < Math.min(scannedFrom, endOffset)).toList();
    for (EpochEntry entry : scannedEpochs) {
      epochs = LeaderEpochCache.with(epochs, entry.epoch(), entry.startOffset());
    }
    for (EpochEntry entry : stored == null ? List.<EpochEntry>of() : stored) {
      boolean later = epochs.isEmpty() || epochs.getLast().epoch() < entry.epoch();
      epochs = entry.startOffset() == endOffset && later
          ? LeaderEpochCache.with(epochs, entry.epoch(), endOffset)
          : epochs;
    }
    epochs = LeaderEpochCache.startingAt(epochs, logStart);
    List<EpochEntry> known = LeaderEpochCache.startingAt(stored == null ? List.of() : stored, logStart);
    LeaderEpochCache cache = new LeaderEpochCache(directory, known);
    boolean onlyAdds = epochs.size() > known.size() && epochs.subList(0, known.size()).equals(known);
    if (onlyAdds && unflushedTail != null && epochs.get(known.size()).startOffset() >= knownDurable) {
      // The tail stays in the last segment, so the next recovery would find these epochs again.
      cache.defer(epochs, epochs.get(known.size()).startOffset());
    } else {
      cache.replace(epochs);
    }
    return cache;
  }

  /** Reads the leader epochs from all batches below an offset. Needed only if the epoch checkpoint is lost. */
  private List<EpochEntry> epochsBelow(long offset) throws IOException {
    List<EpochEntry> epochs = List.of();
    for (Segment segment : segments) {
      BatchWalk walk = wholeWalk(segment);
      while (walk.next() && walk.baseOffset() < offset) {
        epochs = LeaderEpochCache.with(epochs, walk.epoch(), walk.baseOffset());
      }
    }
    return epochs;
  }

  private void closeSegments() {
    for (Segment segment : segments) {
      try {
        segment.close();
      } catch (IOException e) {
        LOG.debug("segment={} cannot be closed after its log failed to open", segment.baseOffset(), e);
      }
    }
  }
}
