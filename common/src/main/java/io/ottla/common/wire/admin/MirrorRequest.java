package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A request that changes a mirror or one of its topics. */
public sealed interface MirrorRequest extends AdminRequest<AlterTopicConfigsResponse> {
  /** Creates a mirror or replaces its definition. An existing mirror stays paused or active. */
  record Put(Mirror mirror) implements MirrorRequest {}

  record Alter(String mirror, Alter.Action action) implements MirrorRequest {
    public enum Action {
      PAUSE,
      RESUME,
      /** Empties the patterns of the selected topics. */
      DESELECT,
      DELETE
    }
  }

  /**
   * Creates a mirror topic. For an existing one, adds the missing partitions, or else changes the settings.
   *
   * @param topicId the id of the existing topic, or null to create one
   * @param configs the settings to store; all others are unchanged
   * @param awaitedQueues the number of the source's queues to store, or null to leave it unchanged
   */
  record Sync(String mirror, String topic, @Nullable UUID topicId, @Nullable UUID sourceTopicId, int partitions,
      Map<String, String> configs, long timeMs,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer awaitedQueues) implements MirrorRequest {
    public Sync(String mirror, String topic, @Nullable UUID topicId, @Nullable UUID sourceTopicId, int partitions,
        Map<String, String> configs, long timeMs) {
      this(mirror, topic, topicId, sourceTopicId, partitions, configs, timeMs, null);
    }
  }

  /** Records facts about a topic. A null or false field is unchanged. */
  record Mark(String mirror, String topic, UUID topicId, MirrorTopic.@Nullable Failure failure,
      @Nullable Long caughtUpAtMs, boolean mayLackTombstones, @Nullable List<Long> promotedOffsets)
      implements
        MirrorRequest {
    public static Mark failed(MirrorTopic of, MirrorTopic.Failure failure) {
      return new Mark(of.mirror(), of.topic(), of.topicId(), failure, null, false, null);
    }

    public static Mark caughtUp(MirrorTopic of, long timeMs) {
      return new Mark(of.mirror(), of.topic(), of.topicId(), null, timeMs, false, null);
    }

    public static Mark lacksTombstones(MirrorTopic of) {
      return new Mark(of.mirror(), of.topic(), of.topicId(), null, null, true, null);
    }

    public static Mark promotedAt(MirrorTopic of, List<Long> offsets) {
      return new Mark(of.mirror(), of.topic(), of.topicId(), null, null, false, offsets);
    }
  }

  /**
   * Hands a topic from its mirror to clients or back, and raises its leader epochs.
   *
   * @param partitions the partition count that the sender has checked
   * @param sourceTopicId the id of the source's topic for an attachment, if it has one
   */
  record Switch(String mirror, String topic, UUID topicId, Switch.Action action, int partitions,
      @Nullable UUID sourceTopicId, long timeMs) implements MirrorRequest {
    public enum Action {
      PROMOTE,
      PROMOTE_WITHOUT_TOMBSTONES,
      FAILOVER,
      ATTACH
    }
  }
}
