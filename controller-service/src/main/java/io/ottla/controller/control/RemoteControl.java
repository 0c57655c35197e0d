package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.metadata.remote.RemoteDeletion;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.wire.admin.AdoptClusterRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CompleteRestoreRequest;
import io.ottla.common.wire.admin.FinishRemoteDeletionRequest;
import io.ottla.common.wire.admin.RaiseProducerIdRequest;
import io.ottla.common.wire.admin.RemoteRequest;
import io.ottla.common.wire.admin.RestoreTopicRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Decides the requests about the bucket: commits, finished deletions, restores and adoptions. */
final class RemoteControl {
  static final int MAX_RESTORED_CLUSTERS = 1_000;
  private static final int MAX_CLUSTER_ID_LENGTH = 255;
  private static final int MAX_ORIGINS = 100;
  /** These limits leave room for the counters to grow after a restore. */
  private static final long MAX_PRODUCER_ID = Long.MAX_VALUE / 2;
  private static final int MAX_LEADER_EPOCH = Integer.MAX_VALUE / 2;

  private RemoteControl() {
  }

  /** @param removedUpTo a metadata log index after which no topic has been deleted */
  static Decision<?> decide(MetadataImage image, RemoteRequest<?> request, TopicControl topics, long removedUpTo) {
    return switch (request) {
      case CommitRemoteLogsRequest commit -> RemoteLogControl.commit(image, commit);
      case FinishRemoteDeletionRequest finish -> finish(image, finish);
      case AdoptClusterRequest(String clusterId) -> adopt(image, clusterId);
      case CompleteRestoreRequest(String clusterId) -> complete(image, clusterId);
      case RaiseProducerIdRequest(long next) -> {
        requireValid(next <= MAX_PRODUCER_ID, "The next producer id must be at most " + MAX_PRODUCER_ID + ".");
        yield changeIf(next > image.nextProducerId(), image, new MetadataRecord.NextProducerId(next));
      }
      case RestoreTopicRequest restore -> {
        requireValid(restore.topic().topicId() != null, "A restored topic needs an id.");
        requireValid(restore.generation() > 0 && restore.generation() <= image.index(),
            "The generation " + restore.generation() + " is not an index of this cluster's metadata log.");
        requireValid(restore.leaderEpoch() <= MAX_LEADER_EPOCH,
            "The leader epoch must be at most " + MAX_LEADER_EPOCH + ".");
        requireValid(restore.origins().size() <= MAX_ORIGINS, "A topic can have at most " + MAX_ORIGINS + " origins.");
        yield topics.create(image, removedUpTo, restore.topic(), restore);
      }
    };
  }

  private static Decision<?> finish(MetadataImage image, FinishRemoteDeletionRequest request) {
    // The sender may have listed the wrong bucket.
    BucketIdentity.disagreement(image).ifPresent(problem -> {
      throw ErrorCode.INVALID_CONFIG.exception(problem);
    });
    RemoteDeletion pending = image.remote().deletion(request.topicId());
    return changeIf(pending != null && pending.generation() == request.generation(), image,
        new RemoteRecord.FinishDeletion(request.topicId()));
  }

  private static Decision<?> adopt(MetadataImage image, String clusterId) {
    boolean adopted = image.remote().isAdopted(clusterId);
    Set<String> sources = image.remote().sourceClusters();
    requireValid(adopted || sources.contains(clusterId), "No topic has objects of this cluster id. "
        + (sources.isEmpty() ? "No topic was restored from a bucket." : "Topics were restored from " + sources + "."));
    return changeIf(!adopted, image, new RemoteRecord.Adoption(clusterId));
  }

  private static Decision<?> complete(MetadataImage image, String clusterId) {
    Set<String> restored = image.remote().restoredClusters();
    requireValid(clusterId.length() <= MAX_CLUSTER_ID_LENGTH,
        "A cluster id has at most " + MAX_CLUSTER_ID_LENGTH + " characters.");
    requireValid(restored.contains(clusterId) || restored.size() < MAX_RESTORED_CLUSTERS,
        "A cluster records the restores of at most " + MAX_RESTORED_CLUSTERS + " other clusters.");
    return changeIf(!restored.contains(clusterId), image, new RemoteRecord.CompleteRestore(clusterId));
  }

  /** Returns the records that follow those of a restored topic's partitions. */
  static List<MetadataRecord> recordsOfRestore(MetadataImage image, UUID topicId, int partitions,
      RestoreTopicRequest request) {
    requireValid(request.logs().size() == partitions,
        "The topic has " + partitions + " partitions, but the request has " + request.logs().size() + " logs.");
    long generation = request.generation();
    List<MetadataRecord> records = takeOverOrigins(image, request.origins());
    records.add(new RemoteRecord.Topic(topicId, request.kind(), generation, generation, request.origins()));
    for (int partition = 0; partition < partitions; partition++) {
      RemoteLog log = request.logs().get(partition);
      if (request.kind() == RemoteTopic.Kind.TIERED) {
        records.add(new RemoteRecord.Log(topicId, partition, new RemoteLog(generation, log.manifest(),
            log.startOffset(), log.endOffset(), log.lastEpoch(), log.bytes())));
      } else if (log.manifest() != null) {
        records.add(new RemoteRecord.Download(topicId, partition, log));
      }
    }
    return records;
  }

  /**
   * Makes the new topic the only owner of its origins' objects, because the retention or the deletion of a second owner
   * would delete its records. A pending deletion has not touched an origin whose cluster is not adopted.
   */
  private static List<MetadataRecord> takeOverOrigins(MetadataImage image, List<RemoteOrigin> origins) {
    image.remote().topics().forEach((id, other) -> requireValid(Collections.disjoint(other.origins(), origins),
        "Topic '" + image.topic(id).orElseThrow().name() + "' was already restored from the same objects."));
    List<MetadataRecord> records = new ArrayList<>();
    for (RemoteDeletion pending : image.remote().deletions()) {
      if (!Collections.disjoint(pending.origins(), origins)) {
        requireValid(pending.origins().stream().filter(origins::contains)
            .noneMatch(origin -> image.remote().isAdopted(origin.clusterId())),
            "The objects are being deleted, because an earlier restore of the topic was deleted after the adoption.");
        records.add(new RemoteRecord.Deletion(pending.topicId(), pending.generation(),
            pending.origins().stream().filter(origin -> !origins.contains(origin)).toList()));
      }
    }
    return records;
  }

  private static Decision<?> changeIf(boolean needed, MetadataImage image, MetadataRecord change) {
    return Decision.accept(needed ? List.of(change) : List.of(),
        new AlterTopicConfigsResponse(image.index() + (needed ? 1 : 0)), image.index());
  }

  private static void requireValid(boolean holds, String message) {
    if (!holds) {
      throw ErrorCode.INVALID_REQUEST.exception(message);
    }
  }
}
