package io.ottla.common.metadata.settings;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The per-broker settings that are stored in the metadata log. These settings survive re-registration and are deleted
 * when the broker is unregistered. Clients can set the rates of {@link ThrottleConfigs}, and Kafka's settings for
 * features that Ottla lacks, which are stored without effect like the topic settings in {@link CompatibilityConfigs}.
 */
public final class BrokerConfigs {
  /** {@code true} while the broker is being decommissioned. It is not among the settings that clients can set. */
  public static final String DECOMMISSION = "decommission";

  private static final String RELOGIN = "sasl.kerberos.min.time.before.relogin";
  private static final String JITTER = "sasl.kerberos.ticket.renew.jitter";
  private static final String WINDOW = "sasl.kerberos.ticket.renew.window.factor";
  private static final List<ConfigKey> KERBEROS = Stream.of(
      ConfigKey.number(RELOGIN, RELOGIN, 60_000, 0, Long.MAX_VALUE, "milliseconds",
          "The minimum time between two attempts to renew a Kerberos ticket."),
      ConfigKey.ratio(JITTER, JITTER, "0.05", "The random share that is added to a Kerberos ticket's renewal time."),
      ConfigKey.ratio(WINDOW, WINDOW, "0.8", "The share of a Kerberos ticket's lifetime after which it is renewed."))
      .map(key -> key.withoutEffect("Ottla does not support Kerberos")).toList();
  private static final List<ConfigKey> KEYS =
      Stream.concat(Stream.of(ThrottleConfigs.FOLLOWER_RATE, ThrottleConfigs.LEADER_RATE), KERBEROS.stream()).toList();

  private BrokerConfigs() {
  }

  /** Returns the settings that clients can set, sorted by name. */
  public static List<ConfigKey> all() {
    return KEYS;
  }

  /** Finds a setting that clients can set. */
  public static Optional<ConfigKey> key(String name) {
    return KEYS.stream().filter(key -> key.name().equals(name)).findFirst();
  }
}
