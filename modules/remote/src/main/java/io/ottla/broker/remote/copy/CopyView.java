package io.ottla.broker.remote.copy;

import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.TopicSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metadata about the copy of one partition.
 *
 * @param index the index of the metadata
 * @param log the committed copy, which has an older generation after a quorum recovery
 * @param download the copy that the partition must download first, or null
 * @param adopted the directories of the partition's copies in the clusters that the operator has declared gone
 * @param restored whether the topic was restored from another cluster
 * @param recovering whether a quorum recovery is in progress, during which the local log may be the wrong one
 */
record CopyView(long index, long generation, RemoteLog log, @Nullable RemoteLog download, List<String> adopted,
    boolean restored, boolean recovering, long flushMs, long deleteDelayMs) {
  /** Returns null unless the partition's topic is copied. */
  static @Nullable CopyView of(MetadataImage image, TopicIdPartition id) {
    RemoteTopic topic = image.remote().topic(id.topicId());
    if (topic == null || topic.kind() != RemoteTopic.Kind.COPY) {
      return null;
    }
    TopicSettings settings = image.settings(image.topic(id.topicId()).orElseThrow());
    List<String> adopted = image.remote().deletable(topic.origins()).stream()
        .map(origin -> ObjectKeys.copyDirectory(origin.clusterId(),
            new TopicIdPartition(origin.topicId(), id.partition())))
        .toList();
    return new CopyView(image.index(), topic.generation(), topic.log(id.partition()), topic.download(id.partition()),
        adopted, !topic.origins().isEmpty(), QuorumRecovery.inProgress(image), settings.remoteFlushMs(),
        settings.fileDeleteDelayMs());
  }

  boolean isVerified() {
    return log.generation() == generation;
  }
}
