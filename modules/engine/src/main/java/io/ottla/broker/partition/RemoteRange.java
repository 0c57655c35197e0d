package io.ottla.broker.partition;

import io.ottla.broker.log.OffsetAtTimestamp;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.TimestampSearch;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.remote.RemoteLog;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The offsets {@code [start, localStart)} of a {@link CommittedLog}, which only the bucket has. The range is empty for
 * a partition that is not tiered. Methods throw like {@link RemoteRecords}, and never access the log directory.
 *
 * @param committed null unless the partition is tiered
 */
record RemoteRange(PartitionLog log, RemoteRecords records, @Nullable RemoteLog committed, long start,
    long localStart) {

  boolean isEmpty() {
    return start >= localStart;
  }

  boolean contains(long offset) {
    return offset >= start && offset < localStart;
  }

  /** See {@link RemoteRecords.Log#read}. The batches can extend beyond this range. */
  RemoteRecords.Batches read(long offset, long upTo, int maxBytes, boolean atLeastOne, HeldMemory memory) {
    return open(offset + 1).read(offset, upTo, maxBytes, atLeastOne, memory);
  }

  /** Returns the first record of this range whose timestamp is at least the given one. */
  Optional<OffsetAtTimestamp> offsetForTimestamp(long timestamp, long upTo) {
    return isEmpty() ? Optional.empty()
        : open(localStart).offsetForTimestamp(timestamp, start, Math.min(upTo, localStart),
            log.config().budget().searches());
  }

  /** Returns the first record with the largest timestamp, given that record of the local log. */
  Optional<OffsetAtTimestamp> offsetOfMaxTimestamp(Optional<OffsetAtTimestamp> local, long upTo) {
    if (isEmpty()) {
      return local;
    }
    RemoteRecords.Log remote = open(localStart);
    // The search includes the uploaded records that are also local. The bound is then usually exact, and one probe
    // is enough.
    return TimestampSearch.largest(local.map(found -> found.timestamp() - 1).orElse(-1L), remote.maxTimestamp(start),
        probe -> remote.offsetForTimestamp(probe, start, upTo, log.config().budget().searches())).or(() -> local);
  }

  /** Returns where a leader epoch ends. The local log has forgotten the epochs that end before its start. */
  EpochEnd endOfEpoch(int epoch) {
    EpochEnd local = log.endOffsetForEpoch(epoch);
    List<EpochEntry> known = log.epochs();
    if (!known.isEmpty() && known.getFirst().epoch() <= epoch) {
      return local;
    }
    requireSameLocalStart();
    if (isEmpty()) {
      return local;
    }
    long end = localStart;
    for (EpochEntry entry : open(localStart).epochs().reversed()) {
      if (entry.epoch() <= epoch && entry.startOffset() < localStart) {
        return new EpochEnd(entry.epoch(), end);
      }
      end = Math.clamp(entry.startOffset(), start, end);
    }
    return new EpochEnd(epoch, end);
  }

  /**
   * Checks the result of a search of the local log. The search has missed records if they have left the disk since
   * this range was determined, and it can find deleted records until the replica has applied the committed start.
   */
  Optional<OffsetAtTimestamp> checked(Optional<OffsetAtTimestamp> local) {
    requireSameLocalStart();
    if (local.isPresent() && local.get().offset() < start) {
      throw RemotePending.moved();
    }
    return local;
  }

  private void requireSameLocalStart() {
    if (committed != null && log.logStartOffset() != localStart) {
      throw RemotePending.moved();
    }
  }

  /** Opens the committed manifest, which after a restart or a quorum recovery may not reach the local log yet. */
  private RemoteRecords.Log open(long neededEnd) {
    String manifest = committed == null || committed.endOffset() < neededEnd ? null : committed.manifest();
    if (manifest == null) {
      throw ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception("Offset " + (neededEnd - 1) + " is in tiered storage, but "
          + "this broker's metadata does not list its object yet. Retry the request.");
    }
    return records.open(manifest);
  }
}
