package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.MirrorRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorImage;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.mirror.MirrorTopic.State;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.MirrorChecks;
import io.ottla.common.wire.admin.MirrorRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Decides the requests about mirrors. A broker has read the source and the logs before it sends one, so this class
 * checks again whatever may have changed in the metadata since then.
 */
final class MirrorControl {
  private MirrorControl() {
  }

  static Decision<AlterTopicConfigsResponse> decide(MetadataImage image, MirrorRequest request, TopicControl topics) {
    MirrorImage mirrors = image.mirrors();
    List<MetadataRecord> records = switch (request) {
      case MirrorRequest.Put(Mirror mirror) -> put(mirrors, mirror);
      case MirrorRequest.Alter alter -> alter(mirrors, MirrorChecks.existing(mirrors, alter.mirror()), alter.action());
      case MirrorRequest.Sync sync -> sync(image, MirrorChecks.existing(mirrors, sync.mirror()), sync, topics);
      case MirrorRequest.Mark mark -> mark(mirrors, mark);
      case MirrorRequest.Switch change when change.action() == MirrorRequest.Switch.Action.ATTACH ->
          attach(image, MirrorChecks.existing(mirrors, change.mirror()), change);
      case MirrorRequest.Switch change -> promote(image, MirrorChecks.existing(mirrors, change.mirror()), change);
    };
    EntrySize size = EntrySize.of(records);
    require(size.fits(), "The topic has too many partitions for a mirror: the change takes " + size.describe() + ".");
    return Decision.accept(records, new AlterTopicConfigsResponse(image.index() + (records.isEmpty() ? 0 : 1)),
        image.index());
  }

  /** Throws TOPIC_READ_ONLY if the topic belongs to a mirror. */
  static void requireNotMirrored(MetadataImage image, String name, String change) {
    MirrorTopic topic = image.topic(name).map(found -> image.mirrors().mirrored(found.id())).orElse(null);
    if (topic != null) {
      throw ErrorCode.TOPIC_READ_ONLY.exception("Topic " + name + " is a mirror topic, so " + change
          + ". Change the topic in the source, or promote it first.");
    }
  }

  private static List<MetadataRecord> put(MirrorImage mirrors, Mirror wanted) {
    MirrorChecks.validate(wanted);
    Mirror old = mirrors.all().get(wanted.name());
    if (old == null) {
      require(mirrors.all().size() < Mirror.MAX_PER_CLUSTER,
          "A cluster can have at most " + Mirror.MAX_PER_CLUSTER + " mirrors.");
      return List.of(new MirrorRecord.Put(wanted.withPaused(false)));
    }
    if (!old.sourceClusterId().equals(wanted.sourceClusterId())) {
      throw ErrorCode.INVALID_MIRROR_SOURCE.exception("The mirror belongs to cluster " + old.sourceClusterId()
          + ", but the source is cluster " + wanted.sourceClusterId() + ".");
    }
    return replace(old, wanted.withPaused(old.paused()));
  }

  private static List<MetadataRecord> replace(Mirror old, Mirror next) {
    return old.equals(next) ? List.of() : List.of(new MirrorRecord.Put(next));
  }

  private static List<MetadataRecord> replace(MirrorTopic old, MirrorTopic next) {
    return old.equals(next) ? List.of() : List.of(new MirrorRecord.Topic(next));
  }

  private static List<MetadataRecord> alter(MirrorImage mirrors, Mirror mirror, MirrorRequest.Alter.Action action) {
    return switch (action) {
      case PAUSE -> replace(mirror, mirror.withPaused(true));
      case RESUME -> replace(mirror, mirror.withPaused(false));
      case DESELECT -> replace(mirror, mirror.withoutTopics());
      case DELETE -> {
        List<String> left = mirrors.topicsOf(mirror.name()).values().stream()
            .filter(topic -> topic.state() != State.PROMOTED).map(MirrorTopic::topic).toList();
        if (!left.isEmpty()) {
          throw conflict("The mirror still has " + left.size() + " mirror topics, such as " + left.getFirst()
              + ". Promote them, fail them over, or deselect and delete them first.");
        }
        yield List.of(new MirrorRecord.Remove(mirror.name()));
      }
    };
  }

  private static List<MetadataRecord> sync(MetadataImage image, Mirror mirror, MirrorRequest.Sync request,
      TopicControl topics) {
    require(!mirror.paused(), "The mirror is paused.");
    String name = request.topic();
    UUID topicId = request.topicId();
    if (topicId == null) {
      return create(image, mirror, request, topics);
    }
    MirrorTopic topic = find(image.mirrors(), mirror.name(), name, topicId);
    require(topic.state() == State.MIRRORING && topic.isCopyOf(request.sourceTopicId()),
        "Topic " + name + " is no longer mirrored.");
    if (request.partitions() > TopicControl.require(image, name).partitions().size()) {
      return topics.createPartitions(image,
          new CreatePartitionsRequest(name, request.partitions(), false).at(request.timeMs())).records();
    }
    List<AlterTopicConfigsRequest.Change> changes = request.configs().entrySet().stream()
        .map(one -> new AlterTopicConfigsRequest.Change(one.getKey(), one.getValue())).toList();
    List<MetadataRecord> records = new ArrayList<>(
        TopicConfigControl.alterForMirror(image, new AlterTopicConfigsRequest(name, changes, false)).records());
    UUID sourceId = request.sourceTopicId();
    records.addAll(replace(topic, sourceId == null ? topic : topic.withSourceTopicId(sourceId)));
    records.addAll(awaitedQueues(image, request));
    return records;
  }

  private static List<MetadataRecord> awaitedQueues(MetadataImage image, MirrorRequest.Sync request) {
    Integer count = request.awaitedQueues();
    return count == null ? List.of() : AwaitedQueues.recordsOf(image, request.topic(), count);
  }

  private static List<MetadataRecord> create(MetadataImage image, Mirror mirror, MirrorRequest.Sync request,
      TopicControl topics) {
    String name = request.topic();
    if (image.mirrors().topicsOf(mirror.name()).containsKey(name)) {
      return List.of(); // a retry, or a topic that has been promoted
    }
    require(mirror.selectsTopic(name), "Topic " + name + " is no longer selected.");
    Decision<CreateTopicResponse> creation = topics.create(image, 0,
        new CreateTopicRequest(name, request.partitions(), null, null, request.configs(), false));
    List<MetadataRecord> records = new ArrayList<>(creation.records());
    records.addAll(awaitedQueues(image, request));
    records.add(new MirrorRecord.Topic(MirrorTopic.started(mirror.name(), name,
        Objects.requireNonNull(creation.value().orElseThrow().topicId()), request.sourceTopicId(), request.timeMs())));
    return records;
  }

  private static List<MetadataRecord> mark(MirrorImage mirrors, MirrorRequest.Mark request) {
    MirrorTopic old = find(mirrors, request.mirror(), request.topic(), request.topicId());
    List<Long> offsets = request.promotedOffsets();
    if (offsets != null) {
      require(old.state() == State.PROMOTED && offsets.size() == old.promotedEpochs().size(),
          "Topic " + old.topic() + " is not promoted.");
      return replace(old, old.promotedOffsets().isEmpty() ? old.promoted(old.promotedEpochs(), offsets) : old);
    }
    require(old.state() == State.MIRRORING, "Topic " + old.topic() + " is no longer mirrored.");
    MirrorTopic next = request.mayLackTombstones() ? old.lackingTombstones() : old;
    next = request.caughtUpAtMs() == null ? next : next.caughtUpAt(request.caughtUpAtMs());
    return replace(old, request.failure() == null ? next : next.failed(request.failure()));
  }

  private static List<MetadataRecord> promote(MetadataImage image, Mirror mirror, MirrorRequest.Switch request) {
    MirrorTopic topic = find(image.mirrors(), mirror.name(), request.topic(), request.topicId());
    if (topic.state() == State.PROMOTED) {
      return List.of();
    }
    TopicImage local = TopicControl.require(image, topic.topic());
    if (request.action() != MirrorRequest.Switch.Action.FAILOVER) {
      require(!mirror.paused(), "The mirror is paused.");
      require(topic.state() == State.MIRRORING, "Topic " + topic.topic() + " has failed.");
      require(!topic.mayLackTombstones() || request.action() == MirrorRequest.Switch.Action.PROMOTE_WITHOUT_TOMBSTONES,
          "Topic " + topic.topic() + " may lack tombstones.");
      requirePartitions(local, request);
    }
    List<MetadataRecord> records = newLeaderEpochs(local);
    records.addAll(AwaitedQueues.recordsOfSwitch(image, local));
    records.add(new MirrorRecord.Topic(
        topic.promoted(local.partitions().stream().map(state -> state.leaderEpoch() + 1).toList(), List.of())));
    return records;
  }

  private static List<MetadataRecord> attach(MetadataImage image, Mirror mirror, MirrorRequest.Switch request) {
    TopicImage local = TopicControl.require(image, request.topic());
    require(local.id().equals(request.topicId()), "Topic " + local.name() + " has been re-created.");
    MirrorTopic current = image.mirrors().mirrored(local.id());
    if (current != null) {
      require(current.mirror().equals(mirror.name()), "Topic " + local.name() + " belongs to another mirror.");
      return List.of();
    }
    require(image.settings(local).readOnly(), "Topic " + local.name() + " needs the setting read.only=true.");
    requirePartitions(local, request);
    List<MetadataRecord> records = newLeaderEpochs(local);
    records.add(new ConfigRecord(ConfigResource.topic(local.name()), TopicConfigs.READ_ONLY, null));
    records.addAll(AwaitedQueues.recordsOf(image, local.name(), AwaitedQueues.UNKNOWN)); // until the next round
    records.add(new MirrorRecord.Topic(
        MirrorTopic.started(mirror.name(), local.name(), local.id(), request.sourceTopicId(), request.timeMs())));
    return records;
  }

  private static void requirePartitions(TopicImage local, MirrorRequest.Switch request) {
    require(local.partitions().size() == request.partitions(),
        "The partition count of topic " + local.name() + " has changed.");
  }

  /** A partition without a leader needs no record, because its next election starts a new epoch. */
  private static List<MetadataRecord> newLeaderEpochs(TopicImage topic) {
    List<MetadataRecord> records = new ArrayList<>();
    for (int number = 0; number < topic.partitions().size(); number++) {
      PartitionState state = topic.partitions().get(number);
      if (state.hasLeader()) {
        records.add(PartitionChange.between(topic.id(), number, state, state, true));
      }
    }
    return records;
  }

  private static MirrorTopic find(MirrorImage mirrors, String mirror, String name, UUID topicId) {
    MirrorTopic topic = mirrors.topicsOf(MirrorChecks.existing(mirrors, mirror).name()).get(name);
    if (topic == null || !topic.topicId().equals(topicId)) {
      throw conflict("Topic " + name + " has been deleted.");
    }
    return topic;
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw conflict(message);
    }
  }

  private static OttlaException conflict(String message) {
    return ErrorCode.MIRROR_CONFLICT.exception(message);
  }
}
