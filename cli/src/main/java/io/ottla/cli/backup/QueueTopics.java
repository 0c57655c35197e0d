package io.ottla.cli.backup;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The topics and dead-letter topics of the queues that a restore creates. */
interface QueueTopics {
  /** Returns the topics by name, as the backup has them. */
  Map<String, ? extends RestoredTopic> stored();

  /** Returns a queue's topic. Fails if the cluster's topic has other records, for which positions have no meaning. */
  RestoredTopic topic(String name) throws InterruptedException;

  /** Returns a dead-letter topic, or null unless it has the backup's records. */
  @Nullable
  RestoredTopic letters(String name, List<String> warnings) throws InterruptedException;
}
