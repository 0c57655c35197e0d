package io.ottla.broker.admin;

import io.ottla.broker.security.AuthorizedAdmin;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes and changes the settings of any {@link ConfigResource}, with the rules of Kafka's config APIs. Unlike in
 * {@link ConfigAdmin}, the permission for settings suffices without DESCRIBE, and resetting a setting that does not
 * exist succeeds. An instance serves one request.
 */
public final class ResourceConfigs {
  private final AuthorizedAdmin cluster;
  private @Nullable Boolean caughtUp;

  public ResourceConfigs(AuthorizedAdmin cluster) {
    this.cluster = cluster;
  }

  /** Returns all effective settings of a topic or broker, or the settings that are stored for the whole cluster. */
  public List<ConfigEntry> describe(ConfigResource resource) {
    return switch (resource.type()) {
      case TOPIC -> ofTopic(resource.name());
      case BROKER -> new ConfigAdmin(cluster).ofBroker(Integer.parseInt(resource.name()));
      case CLUSTER -> new ConfigAdmin(cluster).ofCluster().stream().filter(entry -> !entry.isDefault()).toList();
    };
  }

  /** Returns the names of the topics on which the caller has DESCRIBE or DESCRIBE_CONFIGS. */
  public List<String> topics() {
    return cluster.image().topics().stream().map(TopicImage::name)
        .filter(
            name -> cluster.allows(AclOperation.DESCRIBE, name) || cluster.allows(AclOperation.DESCRIBE_CONFIGS, name))
        .toList();
  }

  private List<ConfigEntry> ofTopic(String name) {
    cluster.requireOnTopic(AclOperation.DESCRIBE_CONFIGS, name);
    if (cluster.image().topic(name).isEmpty() && !catchUpOnce()) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE
          .exception("Cannot determine whether the topic exists, because no controller responds. Retry the request.");
    }
    MetadataImage image = cluster.image();
    TopicImage topic =
        image.topic(name).orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC.exception("Topic " + name + " not found."));
    return image.topicConfigs(topic).stream().map(value -> ConfigEntry.ofTopic(image, topic, value)).toList();
  }

  private synchronized boolean catchUpOnce() {
    if (caughtUp == null) {
      caughtUp = cluster.catchUp();
    }
    return caughtUp;
  }

  /** Applies the changes atomically, and leaves the resource's other settings unchanged. */
  public void alter(ConfigResource resource, List<Change> changes, boolean validateOnly) {
    if (changes.stream().anyMatch(change -> change.operation() != null)) {
      cluster.requireLevel(MetadataLevel.KAFKA_PROTOCOL, "Appending to or subtracting from a setting");
    }
    Set<String> dynamic = dynamicNames(resource);
    Map<String, String> stored = cluster.image().configs(resource);
    // A client may reset a setting that is not set, or send back the current value of a setting that cannot change.
    List<Change> effective = changes.stream()
        .filter(change -> dynamic.contains(change.name()) || !Objects.equals(change.value(), stored.get(change.name())))
        .toList();
    switch (resource.type()) {
      case TOPIC -> cluster.administer(new AlterTopicConfigsRequest(resource.name(), effective, validateOnly, true));
      case CLUSTER -> new ConfigAdmin(cluster).applyToCluster(effective, validateOnly);
      case BROKER -> {
        cluster.requireOnCluster(AclOperation.ALTER_CONFIGS);
        if (!effective.isEmpty()) {
          throw ErrorCode.INVALID_CONFIG.exception("Cannot change " + effective.getFirst().name() + " for broker "
              + resource.name() + ": the settings of a single broker change only with a restart, and replication "
              + "cannot be throttled. To change a cluster-wide default, omit the broker id (--entity-default).");
        }
      }
    }
  }

  /** Sets the given settings and resets all others, atomically. */
  public void replace(ConfigResource resource, List<Change> settings, boolean validateOnly) {
    Set<String> others = new TreeSet<>(dynamicNames(resource));
    settings.forEach(setting -> others.remove(setting.name()));
    alter(resource, Stream.concat(settings.stream(), others.stream().map(name -> new Change(name, null))).toList(),
        validateOnly);
  }

  private Set<String> dynamicNames(ConfigResource resource) {
    return switch (resource.type()) {
      case TOPIC -> Set.copyOf(TopicConfigs.supported(cluster.image().level()).stream().map(ConfigKey::name).toList());
      case BROKER -> Set.of();
      case CLUSTER -> ClusterConfigs.dynamicNames(cluster.image().level());
    };
  }
}
