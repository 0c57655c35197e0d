package io.ottla.broker.remote.upload;

import io.ottla.broker.log.Retention;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.RemoteObject;
import java.util.List;
import java.util.function.LongToIntFunction;
import java.util.stream.Stream;

/** The decisions about a remote log, as pure functions. */
final class UploadRules {
  private UploadRules() {
  }

  /**
   * Returns the end of the records whose upload is due.
   *
   * @param activeSegment the base offset of the local log's active segment
   * @param flush whether the records of the active segment are due too
   */
  static long dueEnd(long stableEnd, long activeSegment, boolean flush) {
    return flush ? stableEnd : Math.min(stableEnd, activeSegment);
  }

  /**
   * Returns whether waiting for the next check could exceed {@code remote.flush.ms}. The oldest record may have become
   * stable one interval before a check saw it.
   */
  static boolean isFlushDue(long waitedMs, long flushMs, long intervalMs) {
    return (flushMs - waitedMs) / 2 < intervalMs;
  }

  /**
   * Returns the log start after retention. As for local segments, the oldest objects are deleted for as long as each
   * one exceeds the time limit or the size limit.
   *
   * @param objects the committed objects that end after {@code start}
   * @param logBytes the size of those objects plus that of the local batches after them
   */
  static long retainedStart(long start, Iterable<RemoteObject> objects, long logBytes, Retention retention, Hold hold,
      long nowMs) {
    long excess = retention.maxBytes() < 0 ? -1 : logBytes - retention.maxBytes();
    long retained = start;
    for (RemoteObject object : objects) {
      boolean expired = retention.maxAgeMs() >= 0 && !object.untimed()
          && nowMs - object.maxTimestamp() > hold.maxAgeMs(object.endOffset(), retention.maxAgeMs());
      if (!expired && excess < object.size()) {
        break;
      }
      excess -= object.size();
      retained = object.endOffset();
    }
    return retained;
  }

  /**
   * Returns the offset up to which a manifest is compatible with the leader's log: the first offset at which their
   * leader epochs differ, or else the lower of their ends.
   */
  static long agreedEnd(Manifest manifest, long localStart, long localEnd, List<EpochEntry> localEpochs,
      LongToIntFunction localEpochOf) {
    long from = Math.max(localStart, manifest.startOffset());
    long end = Math.min(localEnd, manifest.endOffset());
    return Stream.concat(manifest.epochs().stream(), localEpochs.stream())
        .mapToLong(entry -> Math.max(from, entry.startOffset()))
        .filter(offset -> offset < end && manifest.epochOf(offset) != localEpochOf.applyAsInt(offset)).min()
        .orElse(end);
  }

  /**
   * Returns whether the leader's log must be reset to the end of a manifest: the log lacks some of the manifest's
   * records, and has no record of a later leader epoch.
   *
   * @param localLastEpoch the leader epoch of the last local record, or -1 if the local log is empty
   */
  static boolean supersedesLog(Manifest manifest, long agreedEnd, int localLastEpoch) {
    return manifest.startOffset() < manifest.endOffset() && agreedEnd < manifest.endOffset()
        && localLastEpoch <= manifest.lastEpoch();
  }
}
