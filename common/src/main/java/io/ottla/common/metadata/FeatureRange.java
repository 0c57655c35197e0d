package io.ottla.common.metadata;

/** The inclusive range of feature levels that a node supports. */
public record FeatureRange(int min, int max) {
  public FeatureRange {
    if (min > max) {
      throw new IllegalArgumentException("feature range " + min + ".." + max + " is empty");
    }
  }

  public boolean includes(int level) {
    return level >= min && level <= max;
  }

  @Override
  public String toString() {
    return min + " to " + max;
  }
}
