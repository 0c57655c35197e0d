package io.ottla.broker.admin;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lists and changes the stored settings of groups, with the permissions of Kafka's config APIs. */
public final class GroupConfigAdmin {
  private final AuthorizedAdmin cluster;

  public GroupConfigAdmin(AuthorizedAdmin cluster) {
    this.cluster = cluster;
  }

  /** @param configs only the values that were set for the group, even if its queues have other values by now */
  public record Stored(String groupId, SortedMap<String, String> configs) {}

  /** Returns the groups that have settings, and on which the caller has DESCRIBE_CONFIGS, sorted by id. */
  public List<Stored> list() {
    MetadataImage image = cluster.image();
    return image.groupsWithConfigs().stream().filter(id -> cluster.allowsOnGroup(AclOperation.DESCRIBE_CONFIGS, id))
        .sorted().map(id -> {
          SortedMap<String, String> configs = new TreeMap<>(image.configs(ConfigResource.group(id)));
          configs.keySet().removeIf(name -> name.startsWith(ClusterConfigs.HIDDEN_PREFIX));
          return new Stored(id, configs);
        }).toList();
  }

  public void alter(String groupId, List<Change> changes, boolean validateOnly) {
    new ResourceConfigs(cluster).alter(ConfigResource.group(groupId), changes, validateOnly);
  }
}
