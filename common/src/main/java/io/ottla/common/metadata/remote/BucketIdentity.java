package io.ottla.common.metadata.remote;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A hash of a broker's {@code remote.storage.url}. The broker registers it as an additional feature range, so that the
 * controller knows whether all brokers use the same bucket.
 */
public final class BucketIdentity {
  private static final String NAME = "remote.storage.url";

  private BucketIdentity() {
  }

  /** Returns the features with the hash of the URL, or unchanged if the URL is null. */
  public static SortedMap<String, FeatureRange> announce(SortedMap<String, FeatureRange> features,
      @Nullable String url) {
    SortedMap<String, FeatureRange> all = new TreeMap<>(features);
    if (url != null) {
      all.put(NAME, new FeatureRange(0, url.hashCode() & Integer.MAX_VALUE));
    }
    return all;
  }

  public static boolean hasBucket(BrokerRegistration broker) {
    return broker.features().containsKey(NAME);
  }

  /** Returns why the cluster cannot start to use a bucket, or empty if all unfenced brokers have the same one. */
  public static Optional<String> problem(MetadataImage image) {
    List<Integer> without = unfenced(image).filter(broker -> !hasBucket(broker)).map(BrokerRegistration::brokerId)
        .toList();
    if (image.brokers().values().stream().noneMatch(BucketIdentity::hasBucket)) {
      return Optional.of("The cluster has no bucket. Set " + NAME + " on all brokers.");
    }
    return without.isEmpty()
        ? disagreement(image)
        : Optional.of("Brokers " + without + " have no bucket. Set " + NAME + " on all brokers.");
  }

  /** Returns an error message if two unfenced brokers have different buckets. */
  public static Optional<String> disagreement(MetadataImage image) {
    Map<FeatureRange, List<Integer>> groups = new LinkedHashMap<>();
    unfenced(image).filter(BucketIdentity::hasBucket).forEach(
        broker -> groups.computeIfAbsent(broker.features().get(NAME), _ -> new ArrayList<>()).add(broker.brokerId()));
    return groups.size() <= 1
        ? Optional.empty()
        : Optional.of(NAME + " differs between the brokers "
            + groups.values().stream().map(List::toString).collect(Collectors.joining(" and "))
            + ". Set the same URL on all brokers.");
  }

  private static Stream<BrokerRegistration> unfenced(MetadataImage image) {
    return image.brokers().values().stream().filter(broker -> !broker.fenced());
  }
}
