package io.ottla.common.metadata;

import java.util.Comparator;

/**
 * The target of a setting. The name is a topic name, a group id, a decimal broker id, or an empty string for the
 * cluster. The controller also stores its own state in cluster resources with other names, which no request can
 * specify.
 */
public record ConfigResource(Type type, String name) implements Comparable<ConfigResource> {
  public static final ConfigResource CLUSTER = new ConfigResource(Type.CLUSTER, "");

  private static final Comparator<ConfigResource> ORDER = Comparator.comparing(ConfigResource::type)
      .thenComparing(ConfigResource::name);

  public enum Type {
    CLUSTER,
    BROKER,
    TOPIC,
    /** The group does not have to exist. */
    GROUP
  }

  public static ConfigResource topic(String name) {
    return new ConfigResource(Type.TOPIC, name);
  }

  public static ConfigResource group(String id) {
    return new ConfigResource(Type.GROUP, id);
  }

  public static ConfigResource broker(int brokerId) {
    return new ConfigResource(Type.BROKER, Integer.toString(brokerId));
  }

  @Override
  public int compareTo(ConfigResource other) {
    return ORDER.compare(this, other);
  }
}
