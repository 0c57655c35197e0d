package io.ottla.controller.runtime;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.settings.DegradationConfigs;
import io.ottla.controller.control.ControlSettings;

/**
 * Detects that brokers cannot reach the active controller. A Raft leader opens its own connections, so it would keep
 * its leadership and fence every broker. If the brokers have really failed, the next controller never hears from them,
 * so the leadership moves only once. Used only on the Raft thread.
 */
public final class InboundWatch {
  private static final int MIN_SILENT_BROKERS = 2;

  private final int selfId;
  private final ControlSettings settings;
  /** Only a heartbeat after this time shows that brokers have reached this controller. */
  private long sinceMs = Long.MIN_VALUE;
  private long calledMs;
  private long resumedMs = Long.MIN_VALUE;

  public InboundWatch(int selfId, ControlSettings settings) {
    this.selfId = selfId;
    this.settings = settings;
  }

  /**
   * Returns whether to transfer the leadership now, before the sessions expire. Must be called at every tick.
   *
   * @param heardMs the arrival of the last heartbeat from a broker in another process
   */
  public boolean shouldResign(boolean active, MetadataImage image, long heardMs, long nowMs) {
    resumedMs = nowMs - calledMs > settings.stallThresholdMs() ? nowMs : resumedMs;
    calledMs = nowMs;
    boolean silent = heardMs > sinceMs
        && nowMs - Math.max(heardMs, resumedMs) >= Math.max(settings.quietMs(), settings.sessionTimeoutMs() * 2 / 3);
    if (silent || !active) {
      sinceMs = nowMs;
    }
    return active && silent && Boolean.parseBoolean(image.clusterSetting(DegradationConfigs.ENABLE))
        && image.brokers().keySet().stream().filter(id -> id != selfId && image.isActive(id))
            .count() >= MIN_SILENT_BROKERS;
  }
}
