package io.ottla.broker.mirror.core;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.mirror.Mirror;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the topics that a mirror's patterns match, but that have no copy. */
public final class UncopiedTopics {
  private static final String NOT_YET = "The mirror has not created it yet.";

  private UncopiedTopics() {
  }

  /**
   * @param image the metadata after a synchronization
   * @param inSource the topics that the synchronization has found in the source
   * @param problems why it could not read or create topics, by topic
   */
  public static List<Obstacle> of(MetadataImage image, Mirror mirror, Set<String> inSource,
      Map<String, String> problems) {
    return Stream.of(inSource.stream(), problems.keySet().stream(),
        mirror.topics().stream().filter(pattern -> !Mirror.isPrefix(pattern))).flatMap(names -> names)
        .filter(name -> lacks(image, mirror, name)).distinct().sorted()
        .map(name -> entry(name, problems.getOrDefault(name, cause(image, mirror, name, inSource.contains(name)))))
        .toList();
  }

  /** Returns the entry for a topic that a later synchronization will create. */
  static Obstacle pending(String name) {
    return entry(name, NOT_YET);
  }

  private static Obstacle entry(String name, String cause) {
    return Obstacle.Kind.TOPIC.of(name, "Topic " + name + " is not copied. " + cause);
  }

  static boolean lacks(MetadataImage image, Mirror mirror, String topic) {
    return !image.mirrors().topicsOf(mirror.name()).containsKey(topic) && mirror.matchesTopic(topic);
  }

  private static String cause(MetadataImage image, Mirror mirror, String name, boolean isInSource) {
    if (!isInSource) {
      return "The source has no topic of that name. Correct the name, or remove it from the mirror's topics.";
    }
    if (!mirror.selectsTopic(name)) {
      return "A topic that starts with __ needs a pattern that starts with __. Select the topic, or exclude it.";
    }
    return image.topic(name).isPresent()
        ? "This cluster already has a topic of that name. Delete or attach the local topic, or exclude it."
        : NOT_YET;
  }
}
