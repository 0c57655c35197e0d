package io.ottla.broker.gateway.produce;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.record.Compression;

/**
 * The topic settings that apply to produce requests, cached for one metadata image.
 *
 * @param imageIndex the index of the image that the settings were read from
 * @param compacted whether the topic is compacted, so that every record needs a key
 */
public record ProduceRules(long imageIndex, int maxBatchBytes, boolean compacted, Compression compression) {
  public static ProduceRules of(MetadataImage image, TopicImage topic) {
    TopicSettings settings = image.settings(topic);
    return new ProduceRules(image.index(), settings.maxMessageBytes(), settings.compacts(),
        Compression.ofTopicSetting(settings.compressionType()).orElse(Compression.NONE));
  }
}
