package io.ottla.controller.control.balance;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.settings.BalanceConfigs;
import io.ottla.controller.control.balance.BalanceInput.Scope;

/** The effective values of the {@link BalanceConfigs}. */
public record BalanceSettings(String mode, long brokerLostMs, int thresholdPercent, int diskMaxPercent,
    int maxMovesPerBroker) {
  public static BalanceSettings of(MetadataImage image) {
    return new BalanceSettings(image.clusterSetting(BalanceConfigs.MODE),
        Long.parseLong(image.clusterSetting(BalanceConfigs.BROKER_LOST_MS)),
        Integer.parseInt(image.clusterSetting(BalanceConfigs.THRESHOLD_PERCENT)),
        Integer.parseInt(image.clusterSetting(BalanceConfigs.DISK_MAX_PERCENT)),
        Integer.parseInt(image.clusterSetting(BalanceConfigs.MAX_MOVES_PER_BROKER)));
  }

  /** Returns the goals that the controller pursues without a request. */
  public Scope automaticScope() {
    return switch (mode) {
      case BalanceConfigs.AUTO -> Scope.LOAD;
      case BalanceConfigs.REPAIR -> Scope.RACKS;
      default -> Scope.NOTHING;
    };
  }
}
