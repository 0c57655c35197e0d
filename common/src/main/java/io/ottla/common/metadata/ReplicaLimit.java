package io.ottla.common.metadata;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The maximum number of replicas that a broker can host, derived from its heap size. The broker registers the limit as
 * an additional feature range, so the limit needs no metadata record of its own.
 */
public final class ReplicaLimit {
  private static final String NAME = "replica.count";
  /** The heap per replica. A replica uses a fraction; the rest is for requests, groups, producers and metadata. */
  private static final long HEAP_PER_REPLICA = 64 * 1024;

  private ReplicaLimit() {
  }

  /** Returns the feature ranges that a broker registers, including the replica limit for its maximum heap size. */
  public static SortedMap<String, FeatureRange> featuresFor(long heapBytes) {
    SortedMap<String, FeatureRange> features = new TreeMap<>(MetadataLevel.FEATURES);
    features.put(NAME, new FeatureRange(0, Math.clamp(heapBytes / HEAP_PER_REPLICA, 0, Integer.MAX_VALUE)));
    return features;
  }

  /** Returns the replica limit in a broker's registered features, or the maximum int if it was stored without one. */
  public static int of(Map<String, FeatureRange> features) {
    FeatureRange range = features.get(NAME);
    return range == null ? Integer.MAX_VALUE : range.max();
  }
}
