package io.ottla.common.metadata;

import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.ThrottleConfigs;

/**
 * The effective rate of one broker's replication throttle in one direction.
 *
 * @param bytesPerSecond the limit, or {@link ThrottleConfigs#UNLIMITED}
 * @param setting the name of the setting that determines the limit
 */
public record ThrottleRate(long bytesPerSecond, String setting) {

  public static ThrottleRate sending(MetadataImage image, int brokerId) {
    return of(image, brokerId, ThrottleConfigs.LEADER_RATE);
  }

  public static ThrottleRate receiving(MetadataImage image, int brokerId) {
    return of(image, brokerId, ThrottleConfigs.FOLLOWER_RATE);
  }

  private static ThrottleRate of(MetadataImage image, int brokerId, ConfigKey override) {
    String own = image.configs(ConfigResource.broker(brokerId)).get(override.name());
    if (own != null) {
      return new ThrottleRate(Long.parseLong(own), override.name());
    }
    return new ThrottleRate(Long.parseLong(image.clusterSetting(ThrottleConfigs.RATE)), ThrottleConfigs.RATE.name());
  }
}
