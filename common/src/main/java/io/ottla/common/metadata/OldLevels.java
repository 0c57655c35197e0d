package io.ottla.common.metadata;

/**
 * The metadata levels below that of the last release. Only the migration, the bootstrap and the code for stored
 * metadata may use them, because no broker serves requests at these levels.
 */
public final class OldLevels {
  /** The level of a metadata log until a record raises it. A new cluster raises it in its first entry with records. */
  public static final int FIRST = 1;
  /** The levels of a broker whose registration was stored without any. */
  public static final FeatureRange ONLY_FIRST = new FeatureRange(FIRST, FIRST);

  private OldLevels() {
  }
}
