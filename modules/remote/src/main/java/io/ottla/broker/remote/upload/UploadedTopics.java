package io.ottla.broker.remote.upload;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectKeys.Name;
import io.ottla.broker.runtime.BucketCheck;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.remote.RemoteDeletion;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the topics that have manifests in the bucket, although the recovered metadata does not tier them. One listing
 * of the cluster's directory excludes all topics that were never tiered.
 */
public final class UploadedTopics implements BucketCheck {
  private static final Logger LOG = LoggerFactory.getLogger(UploadedTopics.class);

  private final Bucket bucket;

  public UploadedTopics(Bucket bucket) {
    this.bucket = bucket;
  }

  @Override
  public @Nullable Map<UUID, Long> uploadedTopics(String clusterId, MetadataImage image) {
    Map<String, UUID> candidates = new HashMap<>();
    image.topics().stream().filter(topic -> QuorumRecovery.mayHaveLostTiering(image, topic))
        .forEach(topic -> candidates.put(ObjectKeys.topicDirectory(clusterId, topic.id()), topic.id()));
    if (candidates.isEmpty()) {
      return Map.of();
    }
    Map<UUID, Long> found = new HashMap<>();
    try {
      for (Bucket.Entry directory : bucket.entries(clusterId + "/", true)) {
        UUID id = candidates.get(directory.key());
        if (id != null) {
          liveGeneration(directory.key(), image.remote().deletion(id)).ifPresent(live -> found.put(id, live));
        }
      }
    } catch (BucketException e) {
      LOG.warn("event=bucket_check_failed reason=\"{}\" effect=\"the quorum recovery cannot finish yet\"",
          e.getMessage());
      return null;
    }
    found.keySet().forEach(id -> LOG.warn("event=lost_tiering_found topic={} effect=\"the controller enables tiered "
        + "storage again, unless the topic is compacted; check the topic's settings\"",
        image.topic(id).orElseThrow().name()));
    return found;
  }

  /** Returns the generation of any manifest of the topic that does not await deletion. */
  private OptionalLong liveGeneration(String topicDirectory, @Nullable RemoteDeletion deletion) {
    for (Bucket.Entry partition : bucket.entries(topicDirectory, true)) {
      for (Bucket.Entry entry : bucket.entries(ObjectKeys.manifests(partition.key()), true)) {
        Name name = ObjectKeys.parse(entry.key());
        if (name != null && (deletion == null || name.generation() > deletion.generation())) {
          return OptionalLong.of(name.generation());
        }
      }
    }
    return OptionalLong.empty();
  }
}
