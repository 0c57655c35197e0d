package io.ottla.common.metadata;

import java.util.Comparator;

/**
 * Orders the copies of one cluster's metadata, so that the greatest is the one to recover from.
 *
 * @param basis the source of an unfinished recovery, and otherwise equal to {@code position}, unless the copy is
 *     {@link #outdated}. It takes precedence, because a recovery from an outdated copy must not count as newer than
 *     the copies whose changes it lacks
 * @param position the copy's last entry
 */
public record CopyVersion(Position basis, Position position) implements Comparable<CopyVersion> {
  private static final Comparator<CopyVersion> ORDER =
      Comparator.comparing(CopyVersion::basis).thenComparing(CopyVersion::position);

  /** The position of an entry, ordered as Raft orders logs. */
  public record Position(long recoveryEpoch, long term, long index) implements Comparable<Position> {
    private static final Comparator<Position> ORDER = Comparator.comparingLong(Position::recoveryEpoch)
        .thenComparingLong(Position::term).thenComparingLong(Position::index);

    @Override
    public int compareTo(Position other) {
      return ORDER.compare(this, other);
    }

    public String describe() {
      return "recovery " + recoveryEpoch + ", term " + term + ", index " + index;
    }
  }

  public static CopyVersion of(MetadataImage image) {
    CopyVersion version = ofUnmarked(image);
    return LostHistory.isMarked(image) ? version.outdated() : version;
  }

  /**
   * Returns the version of a copy with the mark of {@link LostHistory}. It ranks below the unmarked copies, although a
   * restored controller usually has a higher term than the brokers.
   */
  public CopyVersion outdated() {
    return new CopyVersion(new Position(basis.recoveryEpoch(), 0, 0), position);
  }

  private static CopyVersion ofUnmarked(MetadataImage image) {
    Position position = new Position(QuorumRecovery.epoch(image), image.term(), image.index());
    RecoverySource source = RecoverySource.of(image).filter(_ -> QuorumRecovery.inProgress(image)).orElse(null);
    if (source != null && !QuorumRecovery.hasBrokerJoined(image)) {
      return source.copy(); // an unused recovery must not outrank one that the brokers have followed
    }
    return new CopyVersion(source == null || source.ignoresNewerCopies() ? position : source.copy().basis(), position);
  }

  @Override
  public int compareTo(CopyVersion other) {
    return ORDER.compare(this, other);
  }
}
