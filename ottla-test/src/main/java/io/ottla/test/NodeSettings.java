package io.ottla.test;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The settings of a test's nodes: the defaults that Kafka tests assume, overridden by the user's settings. */
final class NodeSettings {
  /** The settings that determine a node's identity, addresses and files. */
  private static final Set<String> MANAGED = Set.of("process.roles", "node.id", "listeners", "advertised.listeners",
      "controller.quorum.initial.voters", "management.server.address", "management.server.port", "log.dir", "log.dirs",
      "metadata.log.dir");

  private final Map<String, String> settings = new TreeMap<>(Map.of("auto.create.topics.enable", "true",
      "group.initial.rebalance.delay.ms", "0", "offsets.topic.num.partitions", "3"));

  void put(String name, String value) {
    if (!name.matches("\\w[^=\\s]*")) {
      throw new IllegalArgumentException("\"" + name + "\" is not the name of a setting. Pass a name such as "
          + "num.partitions, and pass its value separately.");
    }
    if (MANAGED.contains(name)) {
      throw new IllegalArgumentException("The setting " + name + " cannot be changed, because ottla-test chooses the "
          + "roles, addresses and directories of the nodes.");
    }
    settings.put(name, Objects.requireNonNull(value, () -> "The value of the setting " + name + " is null."));
  }

  /** Returns one argument of the form {@code <prefix><name>=<value>} for each setting. */
  List<String> arguments(String prefix) {
    return settings.entrySet().stream().map(setting -> prefix + setting.getKey() + "=" + setting.getValue()).toList();
  }
}
