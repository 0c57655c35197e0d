package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsResponse.Result;
import io.ottla.common.wire.admin.CommitRemoteLogsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides the commits of remote logs. Like an ISR change, a commit is a compare-and-set that only the current leader
 * can make, so a deposed leader can leave only orphans in the bucket. One instance handles one request.
 */
final class RemoteLogControl {
  private final MetadataImage image;
  private final int brokerId;
  private final Optional<String> disagreement;
  private final List<MetadataRecord> records = new ArrayList<>();
  /** Includes the accepted commits of this request, which may name a partition twice. */
  private RemoteImage remote;

  private RemoteLogControl(MetadataImage image, int brokerId) {
    this.image = image;
    this.brokerId = brokerId;
    this.disagreement = BucketIdentity.disagreement(image);
    this.remote = image.remote();
  }

  static Decision<CommitRemoteLogsResponse> commit(MetadataImage image, CommitRemoteLogsRequest request) {
    if (request.commits().size() > CommitRemoteLogsRequest.MAX_COMMITS) {
      throw ErrorCode.INVALID_REQUEST.exception("The request has " + request.commits().size()
          + " commits, but the limit is " + CommitRemoteLogsRequest.MAX_COMMITS + ".");
    }
    if (image.broker(request.brokerId()).filter(broker -> broker.brokerEpoch() == request.brokerEpoch()).isEmpty()) {
      throw ErrorCode.STALE_BROKER_EPOCH
          .exception("Broker " + request.brokerId() + " is not registered with epoch " + request.brokerEpoch() + ".");
    }
    RemoteLogControl control = new RemoteLogControl(image, request.brokerId());
    List<Result> results = request.commits().stream().map(control::resultOf).toList();
    return Decision.accept(control.records,
        new CommitRemoteLogsResponse(results, image.index() + (control.records.isEmpty() ? 0 : 1)), image.index());
  }

  private Result resultOf(Commit commit) {
    try {
      decide(commit);
      return Result.ACCEPTED;
    } catch (OttlaException rejection) {
      return new Result(rejection.code(), rejection.getMessage());
    }
  }

  private void decide(Commit commit) {
    requireLeader(commit);
    RemoteTopic topic = remote.topic(commit.topicId());
    if (topic == null) {
      throw outdated("The topic does not use the bucket.");
    }
    RemoteLog old = topic.log(commit.partition());
    long generation = commit.log().generation();
    // A client may delete records while the log is unverified, and the log then stays unverified.
    // A download's log has the generation of the source.
    boolean keepsGeneration = commit.type() == CommitRemoteLogsRequest.Type.DOWNLOADED
        || (commit.type() == CommitRemoteLogsRequest.Type.START && generation == old.generation());
    if (generation != topic.generation() && !keepsGeneration) {
      throw outdated("The commit has generation " + generation + ", but the topic has " + topic.generation() + ".");
    }
    switch (commit.type()) {
      case MANIFEST -> {
        replace(commit, old, withManifest(topic, old, commit));
        if (topic.kind() == RemoteTopic.Kind.TIERED && !topic.isVerified(commit.partition())
            && !commit.log().isEmpty()) {
          // The adopted log may reach beyond the leader's. A replica compares the two when its leader epoch starts.
          records.add(new PartitionChange(commit.topicId(), commit.partition(), null, null, null, null, null, null,
              brokerId, null, null));
        }
      }
      case START -> {
        if (topic.kind() != RemoteTopic.Kind.TIERED) {
          throw outdated("The topic is not tiered.");
        }
        replace(commit, old, old.startingAt(commit.log().startOffset()));
      }
      case DOWNLOADED -> {
        if (topic.download(commit.partition()) != null) {
          add(new RemoteRecord.Download(commit.topicId(), commit.partition(), null));
        }
      }
    }
  }

  private RemoteLog withManifest(RemoteTopic topic, RemoteLog old, Commit commit) {
    RemoteLog wanted = commit.log();
    boolean verified = topic.isVerified(commit.partition());
    boolean repeated = verified && Objects.equals(old.manifest(), wanted.manifest());
    if (repeated) {
      return topic.kind() == RemoteTopic.Kind.TIERED ? old.startingAt(wanted.startOffset()) : old;
    }
    if (!Objects.equals(old.manifest(), commit.previousManifest())) {
      throw outdated("The commit follows manifest " + commit.previousManifest() + ", but the current one is "
          + old.manifest() + ".");
    }
    // The next leader could not read the objects, although the replicas would delete their local segments.
    if (disagreement.isPresent()) {
      throw ErrorCode.INVALID_CONFIG.exception(disagreement.get());
    }
    if (topic.kind() == RemoteTopic.Kind.COPY) {
      return wanted;
    }
    RemoteLog next = wanted.startingAt(old.startOffset());
    if (verified && next.endOffset() < old.endOffset()) {
      throw outdated("The commit ends at " + next.endOffset() + ", before the remote end " + old.endOffset() + ".");
    }
    return next;
  }

  private void requireLeader(Commit commit) {
    PartitionState state = image.partition(commit.topicId(), commit.partition())
        .orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC_ID
            .exception("Partition " + commit.partition() + " of topic " + commit.topicId() + " does not exist."));
    if (state.leaderEpoch() != commit.leaderEpoch()) {
      throw ErrorCode.FENCED_LEADER_EPOCH.exception(
          "The commit has leader epoch " + commit.leaderEpoch() + ", but the partition has " + state.leaderEpoch()
              + ".");
    }
    if (state.leader() != brokerId) {
      throw ErrorCode.NOT_LEADER.exception("Broker " + brokerId + " does not lead the partition.");
    }
  }

  private void replace(Commit commit, RemoteLog old, RemoteLog next) {
    if (!next.equals(old)) {
      add(new RemoteRecord.Log(commit.topicId(), commit.partition(), next));
    }
  }

  private void add(RemoteRecord change) {
    remote = remote.apply(change, id -> image.topic(id).orElseThrow().partitions().size());
    records.add(change);
  }

  private static OttlaException outdated(String message) {
    return ErrorCode.INVALID_UPDATE_VERSION.exception(message);
  }
}
