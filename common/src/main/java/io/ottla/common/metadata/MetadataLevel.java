package io.ottla.common.metadata;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The feature {@code metadata.level}: which kinds of records the metadata log may have. A node refuses a cluster whose
 * level it does not know, and the level is raised only when all nodes know the next one; so nodes of two versions work
 * together, and until it is raised the older version may come back.
 */
public final class MetadataLevel {
  /** Name of the feature. */
  public static final String FEATURE = "metadata.level";
  /** Clusters from before there were levels. */
  public static final int FIRST = 1;
  /** Users, API keys, access control entries and quotas. */
  public static final int SECURITY = 2;
  /** What nodes support that do not say it: they are from before there were levels. */
  public static final FeatureRange BEFORE_LEVELS = new FeatureRange(FIRST, FIRST);
  /** Levels that this version knows. The property makes it behave like an older one in tests. */
  public static final FeatureRange SUPPORTED = new FeatureRange(FIRST,
      Integer.getInteger("ottla.metadata.level.newest", SECURITY));
  /** What this version tells when it registers. */
  public static final SortedMap<String, FeatureRange> FEATURES = Collections
      .unmodifiableSortedMap(new TreeMap<>(Map.of(FEATURE, SUPPORTED)));

  /** The version of this build, as its jar has it. */
  public static final String VERSION = Objects
      .requireNonNullElse(MetadataLevel.class.getPackage().getImplementationVersion(), "unknown");

  private MetadataLevel() {
  }

  /**
   * Checks a level that was found in the log or in a snapshot.
   *
   * @throws UnsupportedLevelException when this version does not know it
   */
  public static int known(int level) {
    if (!SUPPORTED.includes(level)) {
      throw new UnsupportedLevelException(level);
    }
    return level;
  }

  /**
   * The cluster's {@link MetadataLevel} is one that this version does not know. Nothing is damaged: a newer version can
   * go on here.
   */
  public static final class UnsupportedLevelException extends MetadataReplayException {
    private static final long serialVersionUID = 1L;

    UnsupportedLevelException(int level) {
      super("The cluster has " + MetadataLevel.FEATURE + " " + level + ", and this version supports "
          + MetadataLevel.SUPPORTED + ": start a newer version.");
    }
  }
}
