package io.ottla.broker.admin.storage;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.wire.replica.StorageMessages.LeaderStatus;
import io.ottla.common.wire.replica.StorageMessages.PositionsStatus;
import io.ottla.common.wire.replica.StorageMessages.StatusResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of tiered storage: the committed remote logs from the metadata, joined with the brokers' reports.
 *
 * @param problems the errors in the brokers' settings
 * @param topics the selected topics that the caller may describe, by name
 */
public record StorageOverview(MetadataImage image, List<String> problems, List<Broker> brokers, List<Topic> topics) {
  public RemoteImage remote() {
    return image.remote();
  }

  /** @param status null if the broker is fenced or has not responded */
  public record Broker(int id, @Nullable StatusResponse status) {}

  /** @param kind null if the topic does not use the bucket */
  public record Topic(String name, RemoteTopic.@Nullable Kind kind, List<Partition> partitions) {}

  /**
   * @param remote null if the topic does not use the bucket
   * @param local null if no leader has reported the partition
   */
  public record Partition(int id, int leader, State state, @Nullable RemoteLog remote, @Nullable LeaderStatus local) {}

  public enum State {
    ACTIVE,
    /** The topic has {@code remote.log.copy.disable}. */
    SUSPENDED,
    /** After a quorum recovery, the leader has yet to compare the metadata with the bucket. */
    UNVERIFIED,
    /** A restored compacted partition is downloading its copy. */
    DOWNLOADING,
    NO_LEADER
  }

  public boolean isEnabled() {
    return image.brokers().values().stream().anyMatch(BucketIdentity::hasBucket);
  }

  /** Returns the age of the newest checkpoint that a responding broker knows of, or null. */
  public @Nullable Long checkpointAgeMs() {
    return brokers.stream().flatMap(broker -> Stream.ofNullable(broker.status())).map(StatusResponse::checkpointAgeMs)
        .filter(age -> age >= 0).min(Long::compare).orElse(null);
  }

  /** Returns the age of the group offsets and queue positions that a restore would use, or null if it is unknown. */
  public @Nullable Long positionsAgeMs() {
    return positions().map(PositionsStatus::ageMs).filter(age -> age >= 0).orElse(null);
  }

  /** Returns a partition whose upload newer positions await, or null. The caller may describe its topic. */
  public @Nullable String positionsHeldBy() {
    // The image hides a topic only from lookups by name.
    return positions().flatMap(status -> Optional.ofNullable(status.heldBy()))
        .flatMap(id -> image.topic(id.topicId()).flatMap(topic -> image.topic(topic.name()))
            .map(topic -> topic.name() + "-" + id.partition()))
        .orElse(null);
  }

  private Optional<PositionsStatus> positions() {
    return brokers.stream().flatMap(broker -> Stream.ofNullable(broker.status()))
        .flatMap(status -> Stream.ofNullable(status.positions()))
        .min(Comparator.comparingLong(PositionsStatus::checkedAgeMs));
  }
}
