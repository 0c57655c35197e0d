package io.ottla.broker.checkpoint;

import io.ottla.broker.admin.ConfigEntry;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigValue;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The settings and topics of a checkpoint, in the JSON of a backup's {@code cluster.json}. */
final class MetadataSections {
  /** The settings that a restore needs even if they are not set for the cluster. */
  private static final Set<String> READ_ONLY =
      Set.of("min.insync.replicas", "log.retention.queue.grace.ms", ClusterConfigs.FIRST_MESSAGE_MAX_ID.name());

  private MetadataSections() {
  }

  static void addTo(ObjectNode checkpoint, MetadataImage image) {
    checkpoint.put("next_producer_id", image.nextProducerId());
    ObjectNode configs = checkpoint.putObject("configs");
    ObjectNode readOnly = checkpoint.putObject("read_only_configs");
    for (ConfigEntry config : ConfigEntry.ofCluster(image)) {
      if (config.source() == ConfigEntry.Source.DYNAMIC_DEFAULT_BROKER_CONFIG && !config.isReadOnly()
          && !ClusterConfigs.changesOnlyByName(config.name())) {
        configs.put(config.name(), config.value());
      }
      if (READ_ONLY.contains(config.name())) {
        readOnly.put(config.name(), config.value());
      }
    }
    for (String group : image.groupsWithConfigs()) {
      ObjectNode values =
          checkpoint.withArrayProperty("group_configs").addObject().put("group_id", group).putObject("configs");
      image.configs(ConfigResource.group(group)).entrySet().stream()
          .filter(config -> !config.getKey().startsWith(ClusterConfigs.HIDDEN_PREFIX))
          .forEach(config -> values.put(config.getKey(), config.getValue()));
    }
    ArrayNode topics = checkpoint.putArray(CheckpointJson.TOPICS);
    image.topics().stream().filter(topic -> !image.isInternal(topic))
        .forEach(topic -> topics.add(CheckpointJson.pack(topic(image, topic))));
    ArrayNode deletions = checkpoint.putArray("remote_deletions");
    image.remote().deletions().forEach(deletion -> deletions.addObject().put("topic_id", deletion.topicId().toString())
        .put("generation", deletion.generation()));
  }

  private static JsonNode topic(MetadataImage image, TopicImage topic) {
    ObjectNode json = CheckpointJson.object().put("name", topic.name()).put("id", topic.id().toString())
        .put("partitions", topic.partitions().size())
        .put("replication_factor", topic.partitions().getFirst().target().size());
    ObjectNode configs = json.putObject("configs");
    image.topicConfigs(topic).stream().filter(config -> config.source() == ConfigValue.Source.TOPIC)
        .forEach(config -> configs.put(config.name(), config.value()));
    if (topic.hasSchema()) {
      json.put("schema", topic.schema().document());
    }
    RemoteTopic remote = image.remote().topic(topic.id());
    if (remote != null) {
      json.set("remote", remote(remote, topic.partitions().size()));
    }
    return json;
  }

  private static JsonNode remote(RemoteTopic remote, int partitions) {
    ObjectNode json = CheckpointJson.object().put("kind", remote.kind().name()).put("generation", remote.generation());
    ArrayNode origins = json.putArray("origins");
    remote.origins().forEach(origin -> origins.addObject().put("cluster_id", origin.clusterId())
        .put("topic_id", origin.topicId().toString()));
    ArrayNode logs = json.putArray("logs");
    for (int partition = 0; partition < partitions; partition++) {
      // A manifest can list deleted records, so a restore needs the committed start.
      RemoteLog log = remote.log(partition);
      logs.addObject().put("generation", log.generation()).put("start_offset", log.startOffset())
          .put("end_offset", log.endOffset());
    }
    return json;
  }
}
