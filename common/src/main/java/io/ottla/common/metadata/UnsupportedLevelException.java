package io.ottla.common.metadata;

/**
 * The cluster's {@link MetadataLevel} is one that this version does not know. Nothing is damaged: a newer version can
 * go on here.
 */
public final class UnsupportedLevelException extends MetadataReplayException {
  private static final long serialVersionUID = 1L;

  UnsupportedLevelException(int level) {
    super("The cluster has " + MetadataLevel.FEATURE + " " + level + ", and this version supports "
        + MetadataLevel.SUPPORTED + ": start a newer version.");
  }
}
