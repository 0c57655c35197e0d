package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicTyping;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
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

  /** Returns all effective settings of a topic or broker, or the settings stored for a group or the cluster. */
  public List<ConfigEntry> describe(ConfigResource resource) {
    return switch (resource.type()) {
      case TOPIC -> ofTopic(resource.name());
      case BROKER -> new ConfigAdmin(cluster).ofBroker(Integer.parseInt(resource.name()));
      case CLUSTER -> new ConfigAdmin(cluster).ofCluster().stream().filter(entry -> !entry.isDefault()).toList();
      case GROUP -> {
        cluster.requireOnGroup(AclOperation.DESCRIBE_CONFIGS, resource.name());
        yield ConfigEntry.ofGroup(cluster.image(), resource, topic -> cluster.allows(AclOperation.DESCRIBE, topic));
      }
    };
  }

  /** Returns the names of the topics on which the caller has DESCRIBE or DESCRIBE_CONFIGS. */
  public List<String> topics() {
    return cluster.image().topics().stream().map(TopicImage::name)
        .filter(
            name -> cluster.allows(AclOperation.DESCRIBE, name) || cluster.allows(AclOperation.DESCRIBE_CONFIGS, name))
        .toList();
  }

  /** Returns the ids of the groups with settings or queues on which the caller has DESCRIBE or DESCRIBE_CONFIGS. */
  public List<String> groups() {
    MetadataImage image = cluster.image();
    Stream<String> withQueues =
        image.queues().values().stream().filter(queue -> queue.kind() == QueueKind.QUEUE).map(QueueDefinition::name);
    return Stream.concat(image.groupsWithConfigs().stream(), withQueues).distinct().sorted()
        .filter(id -> cluster.allowsOnGroup(AclOperation.DESCRIBE, id)
            || cluster.allowsOnGroup(AclOperation.DESCRIBE_CONFIGS, id))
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

  /**
   * Applies the changes atomically, and leaves the resource's other settings unchanged. Ignores a reset of a topic's
   * key version: the controller stores that setting, and tools reset every setting that they have not set themselves.
   */
  public void alter(ConfigResource resource, List<Change> changes, boolean validateOnly) {
    Set<String> dynamic = dynamicNames(resource);
    Map<String, String> stored = cluster.image().configs(resource);
    // A client may reset a setting that is not set, or send back the current value of a setting that cannot change.
    List<Change> effective = changes.stream()
        .filter(change -> dynamic.contains(change.name()) || isChangeableByName(resource, change.name())
            || !Objects.equals(change.value(), stored.get(change.name())))
        .filter(change -> change.value() != null || !change.name().equals(TopicTyping.KEY_VERSION)).toList();
    switch (resource.type()) {
      case TOPIC -> cluster.administer(new AlterTopicConfigsRequest(resource.name(), effective, validateOnly, true));
      case CLUSTER -> cluster.administer(new AlterClusterConfigsRequest(effective, validateOnly));
      case BROKER -> {
        cluster.requireOnCluster(AclOperation.ALTER_CONFIGS);
        effective.stream().filter(change -> !dynamic.contains(change.name())).findFirst().ifPresent(change -> {
          throw ErrorCode.INVALID_CONFIG.exception("Cannot change " + change.name() + " for broker "
              + resource.name() + ": except for its throttle rates, a single broker's settings change only with a "
              + "restart. To change a cluster-wide default, omit the broker id (--entity-default).");
        });
        alterGroupOrBroker(resource, effective, validateOnly);
      }
      case GROUP -> {
        cluster.requireOnGroup(AclOperation.ALTER_CONFIGS, resource.name());
        alterGroupOrBroker(resource, effective, validateOnly);
      }
    }
  }

  private static boolean isChangeableByName(ConfigResource resource, String name) {
    return resource.equals(ConfigResource.CLUSTER) && ClusterConfigs.changesOnlyByName(name);
  }

  private void alterGroupOrBroker(ConfigResource resource, List<Change> changes, boolean validateOnly) {
    if (!changes.isEmpty()) {
      AlterResourceConfigsRequest request =
          new AlterResourceConfigsRequest(resource.type(), resource.name(), changes, validateOnly);
      cluster.administer(request.newDeadLetterTopic() == null || !cluster.enforcesAcls() ? request
          : new AlterResourceConfigsRequest(resource.type(), resource.name(), changes, validateOnly,
              QueueOwner.of(cluster.caller(), cluster.image().security())));
    }
  }

  /** Sets the given settings and resets all others, atomically. */
  public void replace(ConfigResource resource, List<Change> settings, boolean validateOnly) {
    Set<String> others = new TreeSet<>(dynamicNames(resource));
    settings.forEach(setting -> others.remove(setting.name()));
    alter(resource, Stream.concat(settings.stream(), others.stream().map(name -> new Change(name, null))).toList(),
        validateOnly);
  }

  private static Set<String> dynamicNames(ConfigResource resource) {
    return switch (resource.type()) {
      case TOPIC -> TopicConfigs.all().keySet();
      case BROKER -> names(BrokerConfigs.all());
      case GROUP -> names(GroupConfigs.all());
      case CLUSTER -> ClusterConfigs.dynamicNames();
    };
  }

  private static Set<String> names(List<ConfigKey> keys) {
    return Set.copyOf(keys.stream().map(ConfigKey::name).toList());
  }
}
