package io.ottla.broker.mirror;

import io.ottla.broker.mirror.core.Obstacle;
import io.ottla.broker.mirror.core.SwitchRules;
import io.ottla.broker.mirror.source.Source;
import io.ottla.broker.mirror.source.SourceMetadata;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.wire.admin.MirrorRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks that existing topics are prefixes of their sources, so that a mirror can continue them. */
final class Attachment {
  private final MirrorServices services;
  private final MetadataImage image;
  private final Mirror mirror;
  private final Source source;
  private final List<Obstacle> obstacles = new ArrayList<>();

  Attachment(MirrorServices services, MetadataImage image, Mirror mirror, Source source) {
    this.services = services;
    this.image = image;
    this.mirror = mirror;
    this.source = source;
  }

  /**
   * Returns the changes that attach the topics, or throws MIRROR_CONFLICT.
   *
   * @param names null for all selected topics that both clusters have
   */
  List<MirrorRequest.Switch> plan(@Nullable List<String> names) {
    List<String> candidates =
        names != null ? names : image.topicIdsByName().keySet().stream().filter(mirror::selectsTopic).toList();
    SourceMetadata metadata = source.metadata(candidates);
    List<MirrorRequest.Switch> switches = new ArrayList<>();
    List<String> matched = candidates.stream().distinct()
        .filter(name -> names != null || metadata.topics().containsKey(name) || metadata.errors().containsKey(name))
        .toList();
    if (matched.isEmpty()) {
      obstacles.add(Obstacle.Kind.MIRROR.of(mirror.name(), "The mirror selects no topic that both clusters have. "
          + "A promotion or a failover of all topics empties the selection. Select the topics, or name them."));
    }
    matched.forEach(name -> plan(name, metadata).ifPresent(switches::add));
    SwitchRules.requireNone(obstacles);
    return switches;
  }

  private Optional<MirrorRequest.Switch> plan(String name, SourceMetadata metadata) {
    TopicImage local =
        image.topic(name).filter(topic -> !Mirror.isInternal(name) && !image.isInternal(topic)).orElse(null);
    if (local == null) {
      return blocked(name, "does not exist, or is internal.");
    }
    MirrorTopic current = image.mirrors().mirrored(local.id());
    if (current != null) {
      return current.mirror().equals(mirror.name()) ? Optional.empty()
          : blocked(name, "belongs to mirror " + current.mirror() + ".");
    }
    if (!image.settings(local).readOnly()) {
      return blocked(name, "needs the setting read.only=true.");
    }
    SourceMetadata.Topic original = metadata.require(name);
    int partitions = local.partitions().size();
    if (original.partitions() < partitions) {
      return blocked(name, "has more partitions than its source.");
    }
    for (int number = 0; number < partitions; number++) {
      String obstacle = new PartitionComparison(services, source.logs(), original.requireLeader(number), local)
          .obstacleToAttachment();
      if (obstacle != null) {
        obstacles.add(SwitchRules.ofPartition(Obstacle.Kind.PARTITION, name, number, obstacle));
        return Optional.empty();
      }
    }
    // The copy has been behind since an unknown time, so any gap that it meets may have held a tombstone.
    return Optional.of(new MirrorRequest.Switch(mirror.name(), name, local.id(), MirrorRequest.Switch.Action.ATTACH,
        partitions, original.id(), 0));
  }

  private Optional<MirrorRequest.Switch> blocked(String topic, String problem) {
    obstacles.add(Obstacle.Kind.STATE.of(topic, "Topic " + topic + " " + problem));
    return Optional.empty();
  }
}
