package io.ottla.broker.remote.upload;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.DeletionBackoff;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectKeys.Name;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.status.RemoteStatus.Activity;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.remote.RemoteDeletion;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.wire.admin.FinishRemoteDeletionRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects of the topics that were deleted or no longer use the bucket. The active brokers divide the
 * pending deletions by topic id. It is safe if two brokers work on one, because each key has its generation.
 */
final class TopicDeletions {
  private static final Logger LOG = LoggerFactory.getLogger(TopicDeletions.class);
  private static final int DELETIONS_PER_STEP = 1_000;

  private final BrokerView view;
  private final Cluster cluster;
  private final Bucket bucket;
  private final RemoteStatus status;
  private final Consumer<FinishRemoteDeletionRequest> controller;
  private final Map<RemoteDeletion, Long> firstSeenMs = new HashMap<>();
  private final Map<RemoteDeletion, DeletionBackoff> backoffs = new HashMap<>();

  TopicDeletions(BrokerView view, Cluster cluster, UploadContext context,
      Consumer<FinishRemoteDeletionRequest> controller) {
    this.view = view;
    this.cluster = cluster;
    this.bucket = context.bucket();
    this.status = context.status();
    this.controller = controller;
  }

  /** Advances each deletion that is due, and returns whether the caller should call again immediately. */
  boolean step() {
    MetadataImage image = view.image();
    firstSeenMs.keySet().retainAll(new HashSet<>(image.remote().deletions()));
    backoffs.keySet().retainAll(firstSeenMs.keySet());
    List<Integer> brokers = image.brokers().keySet().stream().filter(image::isActive).toList();
    boolean again = false;
    for (RemoteDeletion deletion : image.remote().deletions()) {
      long waitedMs = cluster.monotonicMs() - firstSeenMs.computeIfAbsent(deletion, _ -> cluster.monotonicMs());
      DeletionBackoff backoff = backoffs.computeIfAbsent(deletion, _ -> new DeletionBackoff());
      if (!backoff.isDue(cluster.monotonicMs())) {
        continue;
      }
      long delayMs =
          image.topic(deletion.topicId()).map(image::settings).orElse(image.settings(Map.of())).fileDeleteDelayMs();
      if (waitedMs >= delayMs && !brokers.isEmpty() && !QuorumRecovery.inProgress(image) && cluster.allowsDeletion()
          && brokers.get(Math.floorMod(deletion.topicId().hashCode(), brokers.size())) == view.brokerId()) {
        try {
          again |= advance(deletion, image);
          backoff.succeeded();
          status.succeeded(Activity.DELETE);
        } catch (RuntimeException e) {
          backoff.failed(cluster.monotonicMs());
          LOG.warn("event=remote_deletion_failed topicId={} reason=\"{}\"", deletion.topicId(), e.getMessage());
          status.failed(Activity.DELETE, String.valueOf(e.getMessage()));
        }
      }
    }
    return again;
  }

  /** Finishes the deletion only after listings that find nothing, and otherwise returns true. */
  private boolean advance(RemoteDeletion deletion, MetadataImage image) {
    String directory = ObjectKeys.topicDirectory(cluster.id(), deletion.topicId());
    if (deleteSome(directory, deletion.generation())) {
      return true;
    }
    for (RemoteOrigin origin : Tiering.deletable(image.remote(), deletion.origins())) {
      if (deleteSome(ObjectKeys.topicDirectory(origin.clusterId(), origin.topicId()), Long.MAX_VALUE)) {
        return true;
      }
    }
    controller.accept(new FinishRemoteDeletionRequest(deletion.topicId(), deletion.generation()));
    LOG.info("event=remote_topic_deleted topicId={} generation={}", deletion.topicId(), deletion.generation());
    return false;
  }

  private boolean deleteSome(String directory, long maxGeneration) {
    int deleted = 0;
    for (Bucket.Entry entry : bucket.entries(directory, false)) {
      Name name = ObjectKeys.parse(entry.key());
      if (name != null && name.generation() <= maxGeneration) {
        bucket.delete(entry.key());
        status.add(Counter.DELETED_OBJECTS, 1);
        if (++deleted == DELETIONS_PER_STEP) {
          break;
        }
      }
    }
    return deleted > 0;
  }
}
