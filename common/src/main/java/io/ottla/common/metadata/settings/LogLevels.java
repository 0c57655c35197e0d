package io.ottla.common.metadata.settings;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The cluster settings {@code logging.level.LOGGER}. Libraries log headers and bodies at their lower levels, so only
 * Ottla's own loggers can become more verbose.
 */
public final class LogLevels {
  public static final String PREFIX = "logging.level.";
  /** The maximum number of loggers that have a level in the cluster's settings. */
  public static final int MAX_LOGGERS = 100;

  private static final String AUDIT = "audit";
  private static final String LOGGER = "[\\w$]{1,64}(\\.[\\w$]{1,64}){0,9}";

  private LogLevels() {
  }

  static Optional<ConfigKey> key(String name) {
    if (!name.startsWith(PREFIX)) {
      return Optional.empty();
    }
    String logger = name.substring(PREFIX.length());
    if (!logger.matches(LOGGER)) {
      return Optional.of(key(name, "no value, because the name is not that of a Java package or class"));
    }
    if (logger.equals(AUDIT)) {
      return Optional.of(key(name, "no value, because a client must not disable the audit log"));
    }
    return Optional.of(belongsToLibraries(logger)
        ? key(name, "error or off, because a logger outside io.ottla could expose credentials or records", "error",
            "off")
        : key(name, "trace, debug, info, warn, error or off", "trace", "debug", "info", "warn", "error", "off"));
  }

  /** Returns whether the logger's level can apply to other code than Ottla's. */
  private static boolean belongsToLibraries(String logger) {
    return !logger.equals(AUDIT) && !(logger + ".").startsWith("io.ottla.");
  }

  private static ConfigKey key(String name, String expected, String... levels) {
    return new ConfigKey(name, name, "", expected, "The level of this logger on all nodes.", null,
        ConfigKey.Type.STRING, value -> Stream.of(levels).filter(value::equalsIgnoreCase).findFirst().orElse(null));
  }

  /** Returns the valid levels among the cluster's settings, by logger. */
  public static SortedMap<String, String> of(Map<String, String> configs) {
    SortedMap<String, String> levels = new TreeMap<>();
    configs.forEach((name, value) -> key(name).flatMap(key -> key.canonical(value))
        .ifPresent(level -> levels.put(name.substring(PREFIX.length()), level)));
    return levels;
  }
}
