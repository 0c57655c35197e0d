package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A client for the routes with which brokers restore a topic from their bucket. */
final class BucketTopics {
  static final String PATH = "/storage/restored-topics";
  private static final int EXISTS_CODE = 40_002;
  private static final int CORRUPT_CODE = 50_002;
  /** The broker lists the objects of all partitions before it responds. */
  private static final Duration LISTING_LIMIT = Duration.ofMinutes(30);

  private final ClusterClient client;
  private final JsonNode checkpoint;
  private final TopicRestore settings;

  BucketTopics(ClusterClient client, JsonNode checkpoint, TopicRestore settings) {
    this.client = client;
    this.checkpoint = checkpoint;
    this.settings = settings;
  }

  /**
   * Returns the records that the bucket has for a topic, and changes nothing. Fails with "conflict" if a topic of that
   * name exists and was not restored from these records, and with "partly done" if objects are missing.
   */
  BucketTopic inspect(JsonNode entry) {
    return entry.has(BucketTopic.REMOTE) ? send(entry, true) : new BucketTopic(entry, List.of());
  }

  /** Creates a topic, whose retention and compaction are paused. */
  BucketTopic create(JsonNode entry) {
    if (entry.has(BucketTopic.REMOTE)) {
      return send(entry, false);
    }
    new Topics(client).create(settings.pausedTopic(entry));
    return inspect(entry);
  }

  private BucketTopic send(JsonNode entry, boolean validateOnly) {
    NewTopic topic = settings.pausedTopic(entry);
    JsonNode remote = entry.path(BucketTopic.REMOTE);
    ObjectNode body = Json.object().put("topic_name", topic.name())
        .put("replication_factor", topic.replicationFactor().orElseThrow()).put("kind", remote.path("kind").asString())
        .put("next_producer_id", checkpoint.path("next_producer_id").asLong()).put("validate_only", validateOnly);
    topic.configs().forEach(body.putObject("configs")::put);
    body.putArray("origins").add(Json.object().put("cluster_id", checkpoint.path("cluster_id").asString())
        .put("topic_id", entry.path("id").asString())).addAll(remote.path("origins").valueStream().toList());
    body.set("partitions", remote.path("logs"));
    Reply reply = client.write("POST", PATH, body, LISTING_LIMIT);
    if (reply.errorCode() == CORRUPT_CODE) {
      throw new CommandFailure(ExitCode.PARTLY_DONE, reply.errorMessage());
    }
    // The API uses the same error code for an existing topic as for invalid settings.
    if (reply.errorCode() == EXISTS_CODE && new Topics(client).exists(topic.name())) {
      throw new CommandFailure(ExitCode.CONFLICT, reply.errorMessage());
    }
    return new BucketTopic(entry, ClusterClient.checked(reply).json().path("partitions").valueStream().toList());
  }

  /**
   * Limits a compacted topic to the records of an earlier download, because a running source has newer copies. A
   * stalled partition reports no offsets, so it keeps the end of the source's copy.
   */
  BucketTopic asDownloaded(BucketTopic topic, DownloadWatch downloads) {
    List<JsonNode> partitions = new ArrayList<>();
    for (int partition = 0; partition < topic.partitionCount(); partition++) {
      long end = downloads.isStalled(topic.name(), partition) ? topic.end(partition)
          : Math.min(topic.end(partition), new Topics(client).offsets(topic.name(), partition).highWatermark());
      partitions.add(topic.partitions().get(partition).asObject().deepCopy().put("end_offset", end));
    }
    return new BucketTopic(topic.entry(), partitions);
  }
}
