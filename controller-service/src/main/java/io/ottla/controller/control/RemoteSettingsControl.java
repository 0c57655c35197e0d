package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.remote.RemoteTopic.Kind;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the settings of tiered storage, and keeps each topic's {@link RemoteTopic} consistent with them. Its
 * records belong in the entry that changes the settings.
 */
final class RemoteSettingsControl {
  /** Bounds the metadata while the bucket is unavailable and clients keep creating and deleting topics. */
  static final int MAX_PENDING_DELETIONS = 10_000;

  private static final String TRUE = "true";

  private RemoteSettingsControl() {
  }

  /**
   * Validates the settings of a new topic, adds those that the cluster default or a restore implies, and returns how
   * the topic uses the bucket.
   *
   * @param restored the kind of a restored topic, or null
   */
  static @Nullable Kind prepareCreation(MetadataImage image, String name, int partitions, Map<String, String> configs,
      @Nullable Kind restored) {
    if (restored != null) {
      configs.put(restored == Kind.TIERED ? RemoteConfigs.STORAGE_ENABLE : RemoteConfigs.BACKUP_ENABLE, TRUE);
    }
    TopicSettings settings = image.settings(configs);
    validate(image, name, image.settings(Map.of()), settings, false);
    if (!settings.compacts() && image.clusterConfig(RemoteConfigs.DEFAULT_STORAGE_ENABLE).equals(Optional.of(TRUE))) {
      configs.putIfAbsent(RemoteConfigs.STORAGE_ENABLE, TRUE);
    }
    Kind kind = kindOf(image.settings(configs));
    if (restored != null && kind != restored) {
      throw invalid("Topic '" + name + "' cannot be restored from a copy, because it is not compacted.");
    }
    if (kind != null) {
      requireCapacity(image, name, partitions);
    }
    requireLocalLimits(configs, image.settings(configs));
    return kind;
  }

  /** Returns the record that makes a new topic use the bucket. */
  static MetadataRecord recordOfCreation(MetadataImage image, UUID topicId, Kind kind) {
    return new RemoteRecord.Topic(topicId, kind, image.index() + 1, image.index() + 1, List.of());
  }

  /** Validates a change of a topic's own settings to {@code wanted}, and returns the records that it implies. */
  static List<MetadataRecord> recordsOfChange(MetadataImage image, TopicImage topic, Map<String, String> wanted) {
    TopicSettings before = image.settings(topic);
    TopicSettings after = image.settings(wanted);
    validate(image, topic.name(), before, after, image.isInternal(topic));
    Map<String, String> stored = image.configs(ConfigResource.topic(topic.name()));
    // A cluster default may have fallen below a local limit since, which must not block unrelated changes.
    if (Stream.of(RemoteConfigs.STORAGE_ENABLE, RemoteConfigs.LOCAL_RETENTION_MS, RemoteConfigs.LOCAL_RETENTION_BYTES,
        TopicConfigs.RETENTION_MS, TopicConfigs.RETENTION_BYTES)
        .anyMatch(name -> !Objects.equals(stored.get(name), wanted.get(name)))) {
      requireLocalLimits(wanted, after);
    }
    return transition(image, topic, after);
  }

  /** Validates the records of a change of cluster settings, and returns the records that it implies for topics. */
  static List<MetadataRecord> recordsOfDefaults(MetadataImage image, List<MetadataRecord> changes) {
    List<MetadataRecord> records = new ArrayList<>();
    MetadataImage after = MetadataDelta.apply(image, image.index() + 1, image.term(), changes);
    for (String name : List.of(RemoteConfigs.DEFAULT_STORAGE_ENABLE, RemoteConfigs.DEFAULT_BACKUP_ENABLE)) {
      if (after.clusterConfig(name).equals(Optional.of(TRUE))
          && !image.clusterConfig(name).equals(Optional.of(TRUE))) {
        requireBucket(image, name);
      }
    }
    for (TopicImage topic : image.topics()) {
      TopicSettings settings = after.settings(topic);
      requireNotTieredAndCompacted(topic.name(), settings);
      records.addAll(transition(image, topic, settings));
    }
    return records;
  }

  /** Rejects a partition count with which a topic that uses the bucket could not be restored. */
  static void requireRestorable(String name, int partitions) {
    if (partitions > RemoteTopic.MAX_PARTITIONS) {
      throw ErrorCode.INVALID_PARTITIONS.exception("Topic '" + name + "' cannot use the bucket with " + partitions
          + " partitions, because a restore is limited to " + RemoteTopic.MAX_PARTITIONS + " partitions per topic.");
    }
  }

  private static List<MetadataRecord> transition(MetadataImage image, TopicImage topic, TopicSettings after) {
    RemoteTopic current = image.remote().topic(topic.id());
    Kind kind = image.isInternal(topic) ? null : kindOf(after);
    if (kind == (current == null ? null : current.kind())) {
      return List.of();
    }
    List<MetadataRecord> records = new ArrayList<>();
    if (current != null) {
      requireDisposable(topic.name(), current, after);
      records.add(new RemoteRecord.Disable(topic.id()));
      LostTiering.limitedDeletion(image, topic, current).ifPresent(records::add);
    }
    if (kind != null) {
      requireCapacity(image, topic.name(), topic.partitions().size());
      long generation = image.index() + 1;
      // A quorum recovery may have lost an earlier enabling, after which only the bucket holds the older records.
      boolean verify = kind == Kind.TIERED && QuorumRecovery.epoch(image) > 0;
      records.add(new RemoteRecord.Topic(topic.id(), kind, generation, verify ? 0 : generation, List.of()));
    }
    return records;
  }

  private static void requireDisposable(String name, RemoteTopic current, TopicSettings after) {
    if (current.kind() == Kind.TIERED && !after.remoteDeleteOnDisable()) {
      throw invalid("Disabling or resetting " + RemoteConfigs.STORAGE_ENABLE + " deletes the remote records of topic '"
          + name + "'. To confirm, also set " + RemoteConfigs.DELETE_ON_DISABLE + "=true. To stop uploads and keep the "
          + "records, set " + RemoteConfigs.COPY_DISABLE + "=true instead.");
    }
    if (!current.downloads().isEmpty()) {
      throw invalid("Topic '" + name + "' is still being restored from its copy, so it must stay compacted and keep "
          + RemoteConfigs.BACKUP_ENABLE + "=true. Wait for the download, or delete the topic.");
    }
  }

  private static @Nullable Kind kindOf(TopicSettings settings) {
    if (settings.compacts()) {
      return settings.remoteBackupEnabled() ? Kind.COPY : null;
    }
    return settings.remoteStorageEnabled() ? Kind.TIERED : null;
  }

  /** Checks only the values that change, so that a client can send back the settings that it has read. */
  private static void validate(MetadataImage image, String name, TopicSettings before, TopicSettings after,
      boolean internal) {
    if (after.remoteStorageEnabled() && !before.remoteStorageEnabled()) {
      requireUserTopic(name, internal, RemoteConfigs.STORAGE_ENABLE);
      requireBucket(image, RemoteConfigs.STORAGE_ENABLE);
    }
    requireNotTieredAndCompacted(name, after);
    if (after.remoteBackupEnabled() && !before.remoteBackupEnabled()) {
      requireUserTopic(name, internal, RemoteConfigs.BACKUP_ENABLE);
      requireBucket(image, RemoteConfigs.BACKUP_ENABLE);
      if (!after.compacts() && !image.settings(Map.of()).remoteBackupEnabled()) {
        throw invalid(RemoteConfigs.BACKUP_ENABLE + " is for compacted topics, and topic '" + name
            + "' is not compacted. Set " + RemoteConfigs.STORAGE_ENABLE + "=true instead.");
      }
    }
  }

  private static void requireUserTopic(String name, boolean internal, String setting) {
    if (internal) {
      throw invalid("Topic '" + name + "' is internal, so it cannot have " + setting + "=true.");
    }
  }

  private static void requireNotTieredAndCompacted(String name, TopicSettings settings) {
    if (settings.remoteStorageEnabled() && settings.compacts()) {
      throw invalid("Topic '" + name + "' cannot be compacted and have " + RemoteConfigs.STORAGE_ENABLE
          + "=true. For a copy of a compacted topic in the bucket, set " + RemoteConfigs.BACKUP_ENABLE + "=true.");
    }
  }

  private static void requireBucket(MetadataImage image, String setting) {
    BucketIdentity.problem(image).ifPresent(problem -> {
      throw invalid(setting + " cannot be true. " + problem);
    });
  }

  private static void requireCapacity(MetadataImage image, String name, int partitions) {
    requireRestorable(name, partitions);
    if (image.remote().deletions().size() >= MAX_PENDING_DELETIONS) {
      throw invalid("Topic '" + name + "' cannot use the bucket while the objects of " + MAX_PENDING_DELETIONS
          + " topics await deletion. To find the cause, run: ottla storage status.");
    }
  }

  /** Checks a tiered topic's own local limits. A larger cluster default is capped instead. */
  private static void requireLocalLimits(Map<String, String> own, TopicSettings settings) {
    if (settings.remoteStorageEnabled()) {
      requireWithin(own, RemoteConfigs.LOCAL_RETENTION_MS, TopicConfigs.RETENTION_MS, settings.retentionMs());
      requireWithin(own, RemoteConfigs.LOCAL_RETENTION_BYTES, TopicConfigs.RETENTION_BYTES, settings.retentionBytes());
    }
  }

  private static void requireWithin(Map<String, String> own, String localName, String wholeName, long whole) {
    long local = own.containsKey(localName) ? Long.parseLong(own.get(localName)) : RemoteConfigs.SAME_AS_RETENTION;
    if (whole >= 0 && (local == -1 || local > whole)) {
      throw invalid(localName + "=" + local + " exceeds " + wholeName + "=" + whole
          + ", which limits the local and the remote records together.");
    }
  }

  private static OttlaException invalid(String message) {
    return ErrorCode.INVALID_CONFIG.exception(message);
  }
}
