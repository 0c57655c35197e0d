package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.metadata.remote.RemoteDeletion;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Enables tiering again for the topics whose enabling a quorum recovery has lost. A broker finds these topics in the
 * bucket. Regular elections do not wait for that check, because their leaders have every uploaded offset, and an outage
 * of the bucket must not block topics that were never tiered. This class is stateless.
 */
final class LostTiering {
  private static final int RECORDS_PER_TOPIC = 2;

  private LostTiering() {
  }

  /**
   * Returns the records of the next step. The last step records that the bucket has been checked.
   *
   * @param uploaded see {@link io.ottla.common.wire.broker.ReportLogsRequest#uploadedTopics}
   */
  static List<MetadataRecord> next(MetadataImage image, @Nullable Map<UUID, Long> uploaded, int maxRecords) {
    if (uploaded == null || !QuorumRecovery.awaitsBucketCheck(image)) {
      return List.of();
    }
    if (uploaded.values().stream().anyMatch(generation -> generation == null || generation < 0)) {
      throw ErrorCode.INVALID_REQUEST.exception("The report has an uploaded topic with an invalid generation.");
    }
    List<MetadataRecord> records = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      Long generation = uploaded.get(topic.id());
      RemoteDeletion deletion = image.remote().deletion(topic.id());
      if (generation == null || !QuorumRecovery.mayHaveLostTiering(image, topic)
          || QuorumRecovery.hasConflictingUploads(image, topic)
          || (deletion != null && deletion.generation() >= generation)) {
        continue;
      }
      if (!records.isEmpty() && records.size() + RECORDS_PER_TOPIC >= maxRecords) {
        return records;
      }
      if (image.settings(topic).compacts()) {
        // Only the operator may change the policy, because retention would then delete the topic's old records.
        records.add(QuorumRecovery.recordOfConflictingUploads(image, topic));
        continue;
      }
      records.add(new ConfigRecord(ConfigResource.topic(topic.name()), RemoteConfigs.STORAGE_ENABLE, "true"));
      // The initial generation 0 makes the logs unverified, so their leaders adopt the manifests.
      records.add(new RemoteRecord.Topic(topic.id(), RemoteTopic.Kind.TIERED, image.index() + 1, 0, List.of()));
    }
    records.add(QuorumRecovery.recordOfBucketCheck(image));
    return records;
  }

  /**
   * Returns the record that must follow the disabling of a copy if the bucket may have lost uploads of the topic. The
   * recovery has raised the copy's generation above theirs, so its deletion would include them. Newer objects of the
   * copy stay until the topic's next deletion.
   */
  static Optional<MetadataRecord> limitedDeletion(MetadataImage image, TopicImage topic, RemoteTopic disabled) {
    if (disabled.kind() != RemoteTopic.Kind.COPY
        || !(QuorumRecovery.awaitsBucketCheck(image) || QuorumRecovery.hasConflictingUploads(image, topic))) {
      return Optional.empty();
    }
    return Optional.ofNullable(image.remote().without(topic.id()).deletion(topic.id()))
        .map(whole -> new RemoteRecord.Deletion(topic.id(), disabled.initialGeneration(), whole.origins()));
  }

  /** Returns why neither an unclean election in the topic nor the end of the recovery is safe yet, if that is so. */
  static Optional<String> obstacle(MetadataImage image, TopicImage topic) {
    if (!QuorumRecovery.inProgress(image) || !QuorumRecovery.mayHaveLostTiering(image, topic)
        || image.settings(topic).remoteLossAccepted()) {
      return Optional.empty();
    }
    if (QuorumRecovery.hasConflictingUploads(image, topic)) {
      return Optional.of("The bucket has tiered records of topic '" + topic.name() + "', but the recovered metadata "
          + "does not tier it. Set " + TopicConfigs.CLEANUP_POLICY + "=delete and " + RemoteConfigs.STORAGE_ENABLE
          + "=true for the topic, or set " + RemoteConfigs.ACCEPT_LOSS + "=true to continue without these records.");
    }
    // The entry that unfences the first broker can also elect it.
    boolean allFenced = image.brokers().values().stream().allMatch(BrokerRegistration::fenced);
    boolean unchecked = QuorumRecovery.awaitsBucketCheck(image) && image.brokers().values().stream()
        .anyMatch(broker -> (allFenced || !broker.fenced()) && BucketIdentity.hasBucket(broker));
    return unchecked
        ? Optional.of("The recovery may have lost the enabling of tiered storage for topic '" + topic.name()
            + "', and no broker has been able to check the bucket yet. Make the bucket available and retry, or set "
            + RemoteConfigs.ACCEPT_LOSS + "=true for the topic or the cluster.")
        : Optional.empty();
  }
}
