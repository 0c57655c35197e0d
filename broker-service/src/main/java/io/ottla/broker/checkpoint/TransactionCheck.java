package io.ottla.broker.checkpoint;

import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.wire.WireJson;
import io.ottla.formats.security.Hmac;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The topics in which a checkpoint's remote logs may lack a part of a transaction. An upload ends at or below the last
 * stable offset, so every uploaded transaction had written all its records before the checkpoint's image. A topic
 * therefore lacks none of them if its remote ends reach high watermarks that were read after that image.
 *
 * @param used whether the cluster has transaction coordinators
 * @param uploads identifies the remote ends. While they are unchanged, a complete topic stays complete.
 */
record TransactionCheck(boolean used, String uploads, List<String> incompleteTopics) {
  private static final String FIELD = "transactions";
  private static final String INCOMPLETE_TOPICS = "incomplete_topics";

  /** Returns the result without any high watermarks. */
  static TransactionCheck assumed(MetadataImage image, @Nullable TransactionCheck previous) {
    String uploads = uploads(image);
    if (image.topic(InternalTopic.TRANSACTIONS).isEmpty()) {
      return new TransactionCheck(false, uploads, List.of());
    }
    return new TransactionCheck(true, uploads,
        previous != null && previous.uploads().equals(uploads) ? previous.incompleteTopics()
            : image.topics().stream().filter(topic -> image.remote().topic(topic.id()) != null).map(TopicImage::name)
                .toList());
  }

  TransactionCheck updatedWith(UploadBacklog backlog, MetadataImage image) {
    return new TransactionCheck(used, uploads,
        incompleteTopics.stream().filter(name -> image.topic(name).filter(backlog::isUploaded).isEmpty()).toList());
  }

  private static String uploads(MetadataImage image) {
    ObjectNode json = CheckpointJson.object();
    for (TopicImage topic : image.topics()) {
      RemoteTopic remote = image.remote().topic(topic.id());
      for (int partition = 0; remote != null && partition < topic.partitions().size(); partition++) {
        json.withArrayProperty(topic.id() + "-" + remote.generation()).add(remote.log(partition).endOffset());
      }
    }
    return Hmac.digest(WireJson.write(json));
  }

  void addTo(ObjectNode checkpoint) {
    incompleteTopics
        .forEach(
            checkpoint.putObject(FIELD).put("used", used).put("uploads", uploads).putArray(INCOMPLETE_TOPICS)::add);
  }

  /** Returns null for a checkpoint from below level 6. */
  static @Nullable TransactionCheck of(JsonNode checkpoint) {
    JsonNode json = checkpoint.get(FIELD);
    return json == null ? null
        : new TransactionCheck(json.path("used").asBoolean(), json.path("uploads").asString(),
            json.path(INCOMPLETE_TOPICS).valueStream().map(JsonNode::asString).toList());
  }
}
