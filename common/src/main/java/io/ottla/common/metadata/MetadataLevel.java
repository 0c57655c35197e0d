package io.ottla.common.metadata;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The {@code metadata.level} feature, which corresponds to Kafka's {@code metadata.version}. It determines which record
 * types the metadata log may contain. A node does not join a cluster whose level it does not support, and the level is
 * raised only when all nodes support the new level. This allows rolling upgrades, and downgrades until the level is
 * raised.
 */
public final class MetadataLevel {
  public static final String FEATURE = "metadata.level";
  /** The level of release 0.4, and the lowest at which a broker serves requests. */
  public static final int RELEASE_0_4 = 5;
  /** The metadata level for all settings, stored records and requests between nodes that version 0.5 adds. */
  public static final int RELEASE_0_5 = 6;
  /** The levels that this version can replay, which include the {@link OldLevels} that it migrates. */
  public static final FeatureRange SUPPORTED = new FeatureRange(OldLevels.FIRST, RELEASE_0_5);
  /** The supported feature ranges that a broker of this version reports when it registers. */
  public static final SortedMap<String, FeatureRange> FEATURES = Collections
      .unmodifiableSortedMap(new TreeMap<>(Map.of(FEATURE, SUPPORTED)));

  /** The version of this build, from the jar's manifest. */
  public static final String VERSION = Objects
      .requireNonNullElse(MetadataLevel.class.getPackage().getImplementationVersion(), "unknown");

  private MetadataLevel() {
  }

  /**
   * Returns {@code level}, which was read from the metadata log or a snapshot, if this version supports it.
   *
   * @throws UnsupportedLevelException if this version does not support the level
   */
  public static int requireSupported(int level) {
    if (!SUPPORTED.includes(level)) {
      throw new UnsupportedLevelException(level);
    }
    return level;
  }

  /**
   * Thrown if this version does not support the cluster's {@link MetadataLevel}. The data is not corrupt, and a newer
   * version can continue from it.
   */
  public static final class UnsupportedLevelException extends MetadataReplayException {
    private static final long serialVersionUID = 1L;

    UnsupportedLevelException(int level) {
      super("The cluster has " + MetadataLevel.FEATURE + " " + level + ", and this version supports "
          + MetadataLevel.SUPPORTED + ": start a newer version.");
    }
  }
}
