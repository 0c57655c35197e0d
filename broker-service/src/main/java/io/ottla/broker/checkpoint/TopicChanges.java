package io.ottla.broker.checkpoint;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.util.List;

/**
 * Tracks the last change to the topics and schemas, which a restore needs to interpret uploads. Each upload raises the
 * metadata index, so uploads that waited for the current index would each need a checkpoint. Not thread-safe.
 */
final class TopicChanges {
  private MetadataImage seen = MetadataImage.EMPTY;
  private long changedIndex;

  /** Returns the index of the first observed image from which the topics and schemas have been those of this image. */
  long observe(MetadataImage image) {
    if (image.index() != seen.index() && hasChanges(image)) {
      changedIndex = image.index();
    }
    seen = image;
    return changedIndex;
  }

  private boolean hasChanges(MetadataImage image) {
    return image.registry().revision() != seen.registry().revision() || image.topics().stream().anyMatch(
        topic -> seen.topic(topic.id()).filter(old -> describe(seen, old).equals(describe(image, topic))).isEmpty());
  }

  private static List<Object> describe(MetadataImage image, TopicImage topic) {
    RemoteTopic remote = image.remote().topic(topic.id());
    return List.of(topic.partitions().size(), topic.schema(), topic.typing(),
        image.configs(ConfigResource.topic(topic.name())), remote == null ? -1L : remote.generation());
  }
}
