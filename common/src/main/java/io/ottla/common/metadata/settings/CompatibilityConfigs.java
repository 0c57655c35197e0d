package io.ottla.common.metadata.settings;

import java.util.List;
import java.util.stream.Stream;

/**
 * Defines Kafka's topic settings for features that Ottla lacks. Tools that copy or reconcile topics send them and
 * expect to read them back. A setting accepts only Kafka's default if any other value would promise a behavior.
 */
final class CompatibilityConfigs {
  private static final String FIXED_LEVEL = "brokers compress with a fixed level";
  private static final String ONE_FORMAT = "records always have format version 2";

  private CompatibilityConfigs() {
  }

  static List<ConfigKey> all() {
    return Stream.of(compressionLevel("gzip", -1, -1, 9), compressionLevel("lz4", 9, 1, 17),
        compressionLevel("zstd", 3, -131_072, 22),
        flag("errors.deadletterqueue.group.enable", "Whether share groups may use the topic for dead letters.")
            .withoutEffect("a share group can use any topic on which its owner has WRITE"),
        ThrottleConfigs.replicas("follower"), ThrottleConfigs.replicas("leader"),
        ConfigKey.fixed("max.decompressed.message.bytes", ConfigKey.Type.INT, "2147483639",
            "The maximum size of a record after decompression.", "Ottla limits the size of whole batches instead"),
        ConfigKey.flag("message.downconversion.enable", "log.message.downconversion.enable", true,
            "Whether Kafka 3 converts records for old consumers.").withoutEffect(ONE_FORMAT),
        ConfigKey.pattern("message.format.version", "log.message.format.version", "3.0-IV1",
            "\\d{1,2}(\\.\\d{1,2}){1,3}(-IV\\d)?", "a Kafka version such as 3.0-IV1",
            "The record format that Kafka 3 writes.").withoutEffect(ONE_FORMAT))
        .toList();
  }

  private static ConfigKey compressionLevel(String codec, int defaultLevel, int min, int max) {
    String name = "compression." + codec + ".level";
    return ConfigKey.number(name, name, defaultLevel, min, max, "level",
        "The compression level if `compression.type` is `" + codec + "`.").withoutEffect(FIXED_LEVEL);
  }

  private static ConfigKey flag(String name, String meaning) {
    return ConfigKey.flag(name, name, meaning);
  }
}
