package io.ottla.common.metadata;

import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a committed metadata entry for Raft's log matching. Index and term are not sufficient, because a
 * controller whose disk was restored uses its terms a second time.
 *
 * @param checksum the CRC32C of the entry's records, or null if only a snapshot of the entry is available
 */
public record EntryId(long recoveryEpoch, long term, long index, @Nullable Integer checksum) {
  /** The position before the first entry. */
  public static final EntryId NONE = new EntryId(0, 0, 0, null);

  /** Returns the id of an image's last entry, without a checksum. */
  public static EntryId of(MetadataImage image) {
    return new EntryId(QuorumRecovery.epoch(image), image.term(), image.index(), null);
  }

  /** Returns the id of another entry of the same log, whose records are a JSON array in UTF-8. */
  public EntryId sibling(long entryIndex, long entryTerm, byte[] records) {
    CRC32C crc = new CRC32C();
    crc.update(records);
    return new EntryId(recoveryEpoch, entryTerm, entryIndex, (int) crc.getValue());
  }

  /** Returns whether one log cannot contain both entries. Entries of different recovery epochs are not comparable. */
  public boolean conflictsWith(EntryId other) {
    if (recoveryEpoch != other.recoveryEpoch) {
      return false;
    }
    if (index != other.index) {
      return index < other.index ? term > other.term : term < other.term;
    }
    return term != other.term || (checksum != null && other.checksum != null && !checksum.equals(other.checksum));
  }
}
