package io.ottla.broker.group;

import java.util.Optional;
import java.util.UUID;

/**
 * The topics that groups may read, as some metadata image has them. Immutable, and compared often: best by identity.
 */
public interface Topics {
  Optional<Topic> topic(String name);

  Optional<Topic> topic(UUID id);

  /** The names in order that a member's pattern is matched with: of topics that it may read. */
  Iterable<String> names(MemberSettings member);

  /** The names of all topics, in order. */
  Iterable<String> allNames();

  /**
   * A topic.
   *
   * @param partitions how many it has
   */
  record Topic(UUID id, String name, int partitions) {}
}
