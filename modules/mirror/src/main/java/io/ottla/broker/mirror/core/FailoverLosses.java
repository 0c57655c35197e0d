package io.ottla.broker.mirror.core;

import io.ottla.broker.mirror.core.Obstacle.Kind;
import io.ottla.common.metadata.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Lists what a failover leaves behind, as far as the mirror's last contact with its source shows it. */
public final class FailoverLosses {
  private FailoverLosses() {
  }

  /**
   * @param before the mirror's description before the failover
   * @param isAll whether the failover also ends the selection of topics
   */
  public static List<Obstacle> of(MirrorReport before, Set<String> topics, boolean isAll) {
    List<Obstacle> losses = new ArrayList<>();
    if (before.error() != null) {
      losses.add(Kind.MIRROR.of(before.mirror().name(),
          "The last changes of topics, settings and group offsets may be missing. " + before.error()));
    }
    for (MirrorReport.Topic topic : before.topics()) {
      MirrorTopic stored = topic.stored();
      if (stored != null && topics.contains(topic.name())) {
        losses.addAll(ofTopic(topic, stored));
      }
    }
    before.uncopied().stream().filter(entry -> switch (entry.kind()) {
      case TOPIC -> isAll;
      case SETTING, LOCAL_SETTING -> topics.contains(entry.name().substring(0, entry.name().indexOf('/')));
      default -> true;
    }).forEach(losses::add);
    before.skippedGroups().forEach(group -> losses.add(group.obstacle()));
    return losses;
  }

  private static List<Obstacle> ofTopic(MirrorReport.Topic topic, MirrorTopic stored) {
    String name = topic.name();
    List<Obstacle> losses = new ArrayList<>();
    if (stored.failure() != null) {
      losses.add(Kind.RECORDS.of(name, "Topic " + name + " has failed ("
          + stored.failure().name().toLowerCase(Locale.ROOT) + "), and lacks the source's later records."));
    } else if (topic.lag() == null) {
      losses.add(Kind.RECORDS.of(name, "Topic " + name + " may lack records, because its lag is unknown."));
    } else if (topic.lag() > 0) {
      losses
          .add(Kind.RECORDS.of(name, "Topic " + name + " lacks at least " + topic.lag() + " of the source's offsets."));
    }
    if (stored.mayLackTombstones()) {
      losses.add(SwitchRules.missingTombstones(stored));
    }
    return losses;
  }
}
