package io.ottla.broker.gateway.produce;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.record.Compression;

/**
 * What a topic's settings mean for a produce, read once for each image of the metadata.
 *
 * @param imageIndex of that image
 * @param compacted whether every record needs a key
 */
public record ProduceRules(long imageIndex, int maxBatchBytes, boolean compacted, Compression compression) {
  public static ProduceRules of(MetadataImage image, TopicImage topic) {
    TopicSettings settings = image.settings(topic);
    return new ProduceRules(image.index(), settings.maxMessageBytes(), settings.compacts(),
        Compression.ofTopicSetting(settings.compressionType()).orElse(Compression.NONE));
  }
}
