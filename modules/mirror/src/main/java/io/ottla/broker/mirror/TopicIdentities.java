package io.ottla.broker.mirror;

import io.ottla.broker.mirror.core.MirrorStatus;
import io.ottla.broker.mirror.source.Source;
import io.ottla.broker.mirror.source.SourceErrors;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.mirror.MirrorTopic;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Confirms that what was read from the source by name, before the creation of this object, belongs to the topics that
 * the mirror has copied so far. The settings of a re-created topic could compact the old copy.
 */
final class TopicIdentities {
  /** The time in which every partition that is being copied gets a response from the source. */
  private static final long FETCH_MS = 1_000;

  private final MirrorServices services;
  private final Source source;
  private final long readAtMs;
  private @Nullable MirrorStatus status;
  private long readAgoMs;

  TopicIdentities(MirrorServices services, Source source) {
    this.services = services;
    this.source = source;
    this.readAtMs = services.clock().millis();
  }

  /** Throws unless the topic's id is unchanged or, if the source had none, its records still match. */
  void require(MirrorTopic topic) {
    if (topic.sourceTopicId() != null) {
      var _ = source.metadata(List.of(topic.topic())).require(topic);
      return;
    }
    MetadataImage image = services.view().image();
    if (status == null) {
      Futures.sleep(Math.max(0, readAtMs + FETCH_MS - services.clock().millis()));
      readAgoMs = services.clock().millis() - readAtMs;
      status = services.status(image, topic.mirror());
    }
    if (!status.isChecked(topic.topicId(), TopicImage.partitionCount(image.topic(topic.topicId()).orElse(null)),
        readAgoMs)) {
      throw SourceErrors.of("Topic " + topic.topic() + " has changed in a source without topic ids. The change is "
          + "copied when all partitions have passed the overlap check.");
    }
  }
}
