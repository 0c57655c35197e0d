package io.ottla.common.metadata.settings;

/**
 * The names of the per-broker settings that are stored in the metadata log. These settings survive re-registration and
 * are deleted when the broker is unregistered.
 */
public final class BrokerConfigs {
  /** {@code true} while the broker is being decommissioned. */
  public static final String DECOMMISSION = "decommission";

  private BrokerConfigs() {
  }
}
