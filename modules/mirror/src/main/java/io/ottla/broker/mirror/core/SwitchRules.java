package io.ottla.broker.mirror.core;

import io.ottla.broker.mirror.core.Obstacle.Kind;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the obstacles to a promotion in the state of topics and partitions. */
public final class SwitchRules {
  static final String NO_LEADER = "The partition has no leader, or its leader has not responded.";

  private SwitchRules() {
  }

  /** Returns the topics that a promotion or a failover must still change. A null list selects all of them. */
  public static List<MirrorTopic> select(MetadataImage image, String mirror, @Nullable List<String> names) {
    Map<String, MirrorTopic> known = image.mirrors().topicsOf(mirror);
    Collection<String> wanted = names == null ? known.keySet() : names;
    return wanted.stream().distinct().map(known::get).filter(Objects::nonNull)
        .filter(topic -> topic.state() != MirrorTopic.State.PROMOTED).toList();
  }

  /** Returns the names of a request that are not topics of the mirror. */
  public static List<Obstacle> ofNames(MetadataImage image, String mirror, @Nullable List<String> names) {
    return names == null ? List.of()
        : names.stream().distinct().filter(name -> !image.mirrors().topicsOf(mirror).containsKey(name))
            .map(name -> Kind.STATE.of(name, "Topic " + name + " is not a mirror topic of this mirror. Check its "
                + "spelling, or look up in the mirror's description why it is not copied."))
            .toList();
  }

  /** Returns the obstacles that no waiting removes. */
  public static List<Obstacle> ofState(Mirror mirror, List<MirrorTopic> topics) {
    List<Obstacle> obstacles = new ArrayList<>();
    if (mirror.paused()) {
      obstacles.add(Kind.MIRROR.of(mirror.name(), "The mirror is paused."));
    }
    for (MirrorTopic topic : topics) {
      if (topic.failure() != null) {
        obstacles.add(Kind.STATE.of(topic.topic(), "Topic " + topic.topic() + " has failed ("
            + topic.failure().name().toLowerCase(Locale.ROOT) + "). Fail it over, or delete it to copy it again."));
      } else if (topic.mayLackTombstones()) {
        obstacles.add(missingTombstones(topic));
      }
    }
    return obstacles;
  }

  public static Obstacle missingTombstones(MirrorTopic topic) {
    return Kind.TOMBSTONES.of(topic.topic(), "Topic " + topic.topic() + " may lack tombstones, so it may keep keys "
        + "that the source has deleted. Before a switch, you can delete the topic to copy it again.");
  }

  /**
   * Returns the partitions that have not reached the source's high watermarks.
   *
   * @param readAgoMs the time from the reading of the high watermarks to the request for the status. An overlap check
   *     counts only if the source has confirmed it since then.
   */
  public static List<Obstacle> ofProgress(MirrorTopic topic, List<Long> sourceEnds, MirrorStatus status,
      long readAgoMs) {
    List<Obstacle> obstacles = new ArrayList<>();
    for (int number = 0; number < sourceEnds.size(); number++) {
      BrokerStatus.Partition partition = status.partition(topic.topicId(), number);
      Cause cause = causeOf(partition, sourceEnds.get(number), readAgoMs);
      if (cause != null) {
        obstacles.add(ofPartition(cause.kind(), topic.topic(), number, cause.message()));
        if (cause.kind() == Kind.EMPTY_END && partition != null && partition.openTransaction() != null) {
          obstacles.add(
              ofPartition(Kind.TRANSACTION, topic.topic(), number, openTransaction(partition, sourceEnds.get(number))));
        }
      }
    }
    return obstacles;
  }

  private record Cause(Kind kind, String message) {}

  private static @Nullable Cause causeOf(BrokerStatus.@Nullable Partition status, long sourceEnd, long readAgoMs) {
    if (status == null || status.endOffset() == null) {
      return new Cause(Kind.PARTITION, NO_LEADER);
    }
    if (status.error() != null) {
      return new Cause(Kind.PARTITION, status.error());
    }
    if (status.emptyFrom() != null) {
      return new Cause(Kind.EMPTY_END, "The source returns no records from offset " + status.emptyFrom()
          + " to its end at " + status.sourceStableOffset() + ". If it has compacted them, accept this obstacle to "
          + "skip these offsets. A source that cannot read its tiered storage must be repaired instead.");
    }
    if (status.endOffset() < sourceEnd && !status.awaitsTransaction()) {
      return new Cause(Kind.PARTITION, "The copy ends at offset " + status.endOffset() + ", and the source at "
          + sourceEnd + ". The mirror is behind"
          + (status.sourceStableOffset() == null ? ", or the source has an open transaction." : "."));
    }
    if (status.checkedAgoMs() == null || status.checkedAgoMs() > readAgoMs) {
      return new Cause(Kind.PARTITION, "The partition has not passed the overlap check.");
    }
    return status.endOffset() >= sourceEnd ? null : new Cause(Kind.TRANSACTION, openTransaction(status, sourceEnd));
  }

  private static String openTransaction(BrokerStatus.Partition status, long sourceEnd) {
    return "The source has an open transaction at offset " + status.openTransaction()
        + ", so no record from there to its end at " + sourceEnd + " is copied, even if it is not part of the "
        + "transaction. Commit or abort the transaction in the source.";
  }

  public static Obstacle ofPartition(Kind kind, String topic, int number, String message) {
    String name = topic + "-" + number;
    return kind.of(name, "Partition " + name + ": " + message);
  }

  /** Returns those of a topic's first partitions whose local high watermark is unknown. */
  public static List<Obstacle> ofLeaders(MirrorTopic topic, int count, MirrorStatus status) {
    return IntStream.range(0, count).filter(number -> status.endOffset(topic.topicId(), number) == null)
        .mapToObj(number -> ofPartition(Kind.PARTITION, topic.topic(), number, NO_LEADER)).toList();
  }

  /**
   * Returns the topics whose high watermarks have changed in the source, or are below the local ones. A copy that ends
   * earlier is the subject of {@link #ofProgress}, because the operator may have accepted the cause.
   */
  public static List<Obstacle> ofWrites(List<MirrorTopic> topics, Map<String, List<Long>> first,
      Map<String, List<Long>> second, MirrorStatus status) {
    List<Obstacle> obstacles = new ArrayList<>();
    for (MirrorTopic topic : topics) {
      List<Long> ends = second.get(topic.topic());
      if (ends == null || !ends.equals(first.get(topic.topic())) || IntStream.range(0, ends.size()).anyMatch(
          number -> Objects.requireNonNullElse(status.endOffset(topic.topicId(), number), 0L) > ends.get(number))) {
        obstacles.add(Kind.WRITES.of(topic.topic(), "Topic " + topic.topic() + " is still changing in the source. "
            + "Stop its producers, and block their writes."));
      } else {
        obstacles.addAll(ofLeaders(topic, ends.size(), status));
      }
    }
    return obstacles;
  }

  /** Throws MIRROR_CONFLICT with the obstacles, if there are any. */
  public static void requireNone(List<Obstacle> obstacles) {
    var _ = SwitchReport.of(List.of(), obstacles, Acceptance.NONE).requireNoObstacle();
  }
}
