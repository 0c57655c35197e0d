package io.ottla.controller.control;

import io.ottla.common.metadata.MetadataImage;
import java.util.Optional;

/** Finds topic names that collide. */
final class TopicNames {
  private TopicNames() {
  }

  /** The existing topic whose name differs from this one only in '.' and '_', which metric names cannot tell apart. */
  static Optional<String> collision(MetadataImage image, String name) {
    String folded = fold(name);
    boolean foldable = folded.indexOf('_') >= 0;
    return foldable
        ? image.topicIdsByName().keySet().stream().filter(other -> fold(other).equals(folded)).findFirst()
        : Optional.empty();
  }

  private static String fold(String name) {
    return name.replace('.', '_');
  }
}
