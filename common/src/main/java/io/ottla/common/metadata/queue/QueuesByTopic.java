package io.ottla.common.metadata.queue;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An immutable index of queues and subscriptions by the topics that they use. */
public final class QueuesByTopic {
  private final Map<UUID, List<QueueDefinition>> byTopic;
  private final Map<String, List<QueueDefinition>> byDeadLetterTopic;

  public QueuesByTopic(Collection<QueueDefinition> queues) {
    byTopic = queues.stream().collect(Collectors.groupingBy(QueueDefinition::topicId, Collectors.toUnmodifiableList()));
    byDeadLetterTopic = queues.stream().filter(queue -> queue.settings().deadLetterTopic() != null)
        .collect(Collectors.groupingBy(queue -> Objects.requireNonNull(queue.settings().deadLetterTopic()),
            Collectors.toUnmodifiableList()));
  }

  /** Returns the queues that deliver a topic's records. */
  public List<QueueDefinition> of(UUID topicId) {
    return byTopic.getOrDefault(topicId, List.of());
  }

  /** Returns the queues that deliver a topic's records in the order of their keys. */
  public List<QueueDefinition> orderedOf(UUID topicId) {
    return of(topicId).stream().filter(queue -> queue.settings().ordered()).toList();
  }

  /** Returns the queues that may need records of a topic, which is their topic or their dead-letter topic. */
  public List<QueueDefinition> using(UUID topicId, String topic) {
    List<QueueDefinition> redriving = withDeadLetterTopic(topic);
    return redriving.isEmpty() ? of(topicId) : Stream.concat(of(topicId).stream(), redriving.stream()).toList();
  }

  /** Returns the queues that copy their dead records to a topic. */
  public List<QueueDefinition> withDeadLetterTopic(String topic) {
    return byDeadLetterTopic.getOrDefault(topic, List.of());
  }
}
