package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.DegradationConfigs;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The verdict that a broker is alive, but much slower than the others. A cluster has at most one verdict, which ends
 * with the broker's process. It is only a preference: no guarantee depends on whether it is true.
 *
 * @param reason completes the sentence "broker N is degraded: "
 * @param recoveryMs how long the broker must be healthy before the verdict ends
 */
public record Degradation(int brokerId, long brokerEpoch, long recoveryMs, String reason) {
  private static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.CLUSTER, "degraded broker");
  private static final String KEY = "verdict";
  private static final int MIN_COPIES = 2;

  public static Optional<Degradation> of(MetadataImage image) {
    return Optional.ofNullable(image.configs(RESOURCE).get(KEY)).map(Degradation::parse).filter(verdict -> image
        .broker(verdict.brokerId()).filter(broker -> broker.brokerEpoch() == verdict.brokerEpoch()).isPresent());
  }

  private static Degradation parse(String stored) {
    String[] fields = stored.split(" ", 4);
    return new Degradation(Integer.parseInt(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]),
        fields[3]);
  }

  /** Returns why a broker is degraded, or null if it is healthy or out of service. */
  public static @Nullable String reasonOf(MetadataImage image, int brokerId) {
    return of(image).filter(verdict -> verdict.brokerId() == brokerId && image.isActive(brokerId))
        .map(Degradation::reason).orElse(null);
  }

  public static long thresholdMs(MetadataImage image) {
    return Long.parseLong(image.clusterSetting(DegradationConfigs.LATENCY_MS));
  }

  /**
   * Returns whether an ISR is large enough without a degraded broker. A reassignment cannot complete without its new
   * replicas, and cannot count on those that it removes.
   *
   * @param members the members of the ISR, with or without the broker
   */
  public static boolean isDispensable(int brokerId, Collection<Integer> members, PartitionState state, int minIsr) {
    long others = members.stream().filter(id -> id != brokerId && !state.removing().contains(id)).count();
    return others >= Math.max(MIN_COPIES, minIsr) && !state.adding().contains(brokerId);
  }

  /** Returns the record that replaces any earlier verdict with this one. */
  public MetadataRecord toRecord() {
    return new ConfigRecord(RESOURCE, KEY, brokerId + " " + brokerEpoch + " " + recoveryMs + " " + reason);
  }

  public static MetadataRecord recordOfRecovery() {
    return new ConfigRecord(RESOURCE, KEY, null);
  }

  public String message() {
    return "broker " + brokerId + " is degraded: " + reason;
  }
}
