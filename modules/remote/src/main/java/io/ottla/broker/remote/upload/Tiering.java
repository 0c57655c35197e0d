package io.ottla.broker.remote.upload;

import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteDeletion;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.TopicSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a tiered partition, taken from one image.
 *
 * @param index the index of that image
 * @param deletedGeneration the highest generation whose objects await deletion, or -1
 * @param adoptedDirectories the directories of the partitions from which this partition was restored, as far as their
 *     objects may be deleted
 * @param schemas a value that changes whenever a restore would need a newer checkpoint for the next records
 */
record Tiering(long index, int leaderEpoch, long generation, RemoteLog log, long deletedGeneration,
    List<String> adoptedDirectories, Object schemas, Settings settings) {
  record Settings(boolean copyDisabled, long flushMs, long objectBytes, long deleteDelayMs, boolean lossAccepted) {}

  /** Returns null unless the partition exists and is tiered. */
  static @Nullable Tiering of(MetadataImage image, TopicIdPartition id) {
    RemoteTopic remote = image.remote().topic(id.topicId());
    TopicImage topic = image.topic(id.topicId()).orElse(null);
    if (remote == null || remote.kind() != RemoteTopic.Kind.TIERED || topic == null
        || id.partition() >= topic.partitions().size()) {
      return null;
    }
    RemoteDeletion deletion = image.remote().deletion(id.topicId());
    TopicSettings settings = image.settings(topic);
    return new Tiering(image.index(), topic.partitions().get(id.partition()).leaderEpoch(), remote.generation(),
        remote.log(id.partition()), deletion == null ? -1 : deletion.generation(),
        deletable(image.remote(), remote.origins()).stream()
            .map(origin -> ObjectKeys.directory(origin.clusterId(),
                new TopicIdPartition(origin.topicId(), id.partition())))
            .toList(),
        List.of(remote.generation(), image.registry().revision(), topic.schema(), topic.typing()),
        new Settings(settings.remoteCopyDisabled(), settings.remoteFlushMs(), settings.segmentBytes(),
            settings.fileDeleteDelayMs(), settings.remoteLossAccepted()));
  }

  /** Returns the origins whose objects may be deleted. The controller gives each origin to at most one topic. */
  static List<RemoteOrigin> deletable(RemoteImage remote, List<RemoteOrigin> origins) {
    return remote.deletable(origins).stream().filter(origin -> remote.topic(origin.topicId()) == null).toList();
  }

  /** Returns false if a quorum recovery may have lost commits of this partition. */
  boolean isVerified() {
    return log.generation() == generation;
  }
}
