package io.ottla.common.metadata.queue;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A persistent map of the queues and subscriptions, by name and topic. A name has several queues only if a share group
 * reads several topics. At most one of them was not {@linkplain QueueDefinition#ofShareGroup created for the group}.
 */
public final class QueueImage {
  public static final QueueImage EMPTY =
      new QueueImage(TreePMap.empty(Comparator.comparing(Key::name).thenComparing(Key::topicId)));
  /** The order in which the queues of a name were created. A queue that is not of a share group is always first. */
  public static final Comparator<QueueDefinition> OLDEST_FIRST =
      Comparator.comparing(QueueDefinition::ofShareGroup).thenComparingLong(QueueDefinition::createdMs);
  private static final UUID LOWEST = new UUID(Long.MIN_VALUE, Long.MIN_VALUE);
  private static final UUID HIGHEST = new UUID(Long.MAX_VALUE, Long.MAX_VALUE);

  private final TreePMap<Key, QueueDefinition> queues;

  private record Key(String name, UUID topicId) {}

  private QueueImage(TreePMap<Key, QueueDefinition> queues) {
    this.queues = queues;
  }

  /** Returns all queues and subscriptions, sorted by name and topic id. */
  public Collection<QueueDefinition> values() {
    return queues.values();
  }

  public boolean isEmpty() {
    return queues.isEmpty();
  }

  public boolean containsKey(String name) {
    Key first = queues.ceilingKey(new Key(name, LOWEST));
    return first != null && first.name().equals(name);
  }

  /** Returns the queues, or the subscription, with a name, sorted by topic id. */
  public List<QueueDefinition> named(String name) {
    return List.copyOf(queues.subMap(new Key(name, LOWEST), true, new Key(name, HIGHEST), true).values());
  }

  public @Nullable QueueDefinition get(String name, UUID topicId) {
    return queues.get(new Key(name, topicId));
  }

  /**
   * Returns the queue that a name selects without a topic, or null if there is none. Among several, that is the oldest
   * queue, so that a share consumer of another topic cannot take the name from its workers.
   */
  public @Nullable QueueDefinition get(String name) {
    return named(name).stream().min(OLDEST_FIRST).orElse(null);
  }

  /** Returns the latest revision of a queue, or null if the queue was deleted. */
  public @Nullable QueueDefinition current(QueueDefinition queue) {
    QueueDefinition current = get(queue.name(), queue.topicId());
    return current != null && current.queueId().equals(queue.queueId()) ? current : null;
  }

  public QueueImage plus(QueueDefinition queue) {
    return new QueueImage(queues.plus(new Key(queue.name(), queue.topicId()), queue));
  }

  public QueueImage minus(QueueDefinition queue) {
    return new QueueImage(queues.minus(new Key(queue.name(), queue.topicId())));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof QueueImage image && queues.equals(image.queues));
  }

  @Override
  public int hashCode() {
    return queues.hashCode();
  }

  @Override
  public String toString() {
    return queues.keySet().toString();
  }
}
