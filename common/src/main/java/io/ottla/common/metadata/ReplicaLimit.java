package io.ottla.common.metadata;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The maximum number of replicas that a broker can host, derived from its heap size. The broker registers the limit as
 * an additional feature range. Controllers of every version store feature ranges, so the limit needs no new metadata
 * record.
 */
public final class ReplicaLimit {
  private static final String NAME = "replica.count";
  /** A replica uses a fraction of this amount. The rest is for requests, groups, producer state and metadata. */
  private static final long HEAP_PER_REPLICA = 64 * 1024;

  private ReplicaLimit() {
  }

  /** Returns the features to register for a broker with this maximum heap size. */
  public static SortedMap<String, FeatureRange> featuresFor(long heapBytes) {
    SortedMap<String, FeatureRange> features = new TreeMap<>(MetadataLevel.FEATURES);
    features.put(NAME, new FeatureRange(0, Math.clamp(heapBytes / HEAP_PER_REPLICA, 0, Integer.MAX_VALUE)));
    return features;
  }

  /** Returns the limit in a broker's registered features. An older broker has no limit. */
  public static int of(Map<String, FeatureRange> features) {
    FeatureRange range = features.get(NAME);
    return range == null ? Integer.MAX_VALUE : range.max();
  }
}
