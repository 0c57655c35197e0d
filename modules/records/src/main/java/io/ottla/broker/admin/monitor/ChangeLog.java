package io.ottla.broker.admin.monitor;

import io.ottla.broker.catalog.MetadataListener;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** A ring buffer of the events of the latest metadata entries, from which all event streams read. Thread-safe. */
public final class ChangeLog implements MetadataListener {
  static final int MAX_ENTRIES = 1_000;
  /** An entry with more changes is reported as a reset. */
  static final int MAX_CHANGES_PER_ENTRY = 1_000;
  /** Bounds the memory of the buffer to about a megabyte. */
  static final int MAX_EVENTS = 20_000;

  private final LongSupplier wallClock;
  private final Deque<Seen> changes = new ArrayDeque<>();
  private int events;

  /** The events of the metadata entry at an index. */
  public record Change(long index, List<ClusterEvent> events) {
    static Change reset(long index) {
      return new Change(index, List.of(new ClusterEvent.Reset()));
    }
  }

  /** @param atMs when this broker applied the entry, in milliseconds since the epoch */
  record Seen(Change change, long atMs) {}

  public ChangeLog(LongSupplier wallClock) {
    this.wallClock = wallClock;
  }

  @Override
  public void onEntries(MetadataDelta combined, List<MetadataDelta> entries) {
    entries.forEach(this::onDelta);
  }

  @Override
  public void onDelta(MetadataDelta delta) {
    long index = delta.image().index();
    boolean snapshot = index != delta.before().index() + 1;
    int topics = delta.deletedTopics().size() + delta.changedConfigs().size();
    add(snapshot || Math.max(topics, delta.changedPartitions().size()) > MAX_CHANGES_PER_ENTRY ? Change.reset(index)
        : new Change(index, eventsOf(delta)));
  }

  private static List<ClusterEvent> eventsOf(MetadataDelta delta) {
    MetadataImage image = delta.image();
    Set<ClusterEvent> found = new LinkedHashSet<>();
    Set<Integer> brokers = new LinkedHashSet<>(delta.changedBrokers());
    Degradation.of(delta.before()).ifPresent(verdict -> brokers.add(verdict.brokerId()));
    Degradation.of(image).ifPresent(verdict -> brokers.add(verdict.brokerId()));
    for (int id : brokers) {
      ClusterEvent.BrokerChanged now = ClusterEvent.BrokerChanged.of(image, id);
      if (!now.equals(ClusterEvent.BrokerChanged.of(delta.before(), id))) {
        found.add(now);
      }
    }
    delta.deletedTopics().values().forEach(topic -> found.add(new ClusterEvent.TopicChanged(topic.name(), true)));
    delta.createdTopics().values().forEach(topic -> found.add(new ClusterEvent.TopicChanged(topic.name(), false)));
    for (ConfigResource resource : delta.changedConfigs()) {
      if (resource.type() == ConfigResource.Type.TOPIC && image.topic(resource.name()).isPresent()) {
        found.add(new ClusterEvent.TopicChanged(resource.name(), false));
      }
    }
    delta.changedPartitions().forEach((id, state) -> image.topic(id.topicId())
        .ifPresent(topic -> found.add(PartitionSummary.of(topic.name(), id.partition(), state))));
    delta.changedPartitions().keySet().stream().flatMap(id -> remappedKeys(delta, id)).limit(MAX_CHANGES_PER_ENTRY)
        .forEach(found::add);
    return List.copyOf(found);
  }

  /** Returns an event for each ordered queue if the partition is the first that was added to an existing topic. */
  private static Stream<ClusterEvent.KeysRemapped> remappedKeys(MetadataDelta delta, TopicIdPartition id) {
    return delta.before().topic(id.topicId()).filter(topic -> topic.partitions().size() == id.partition()).stream()
        .flatMap(topic -> delta.image().queuesByTopic().orderedOf(topic.id()).stream()
            .map(queue -> new ClusterEvent.KeysRemapped(topic.name(), queue.name())));
  }

  private synchronized void add(Change change) {
    changes.addLast(new Seen(change, wallClock.getAsLong()));
    events += change.events().size();
    while (changes.size() > MAX_ENTRIES || events > MAX_EVENTS) {
      events -= changes.removeFirst().change().events().size();
    }
  }

  /** Returns the changes after one index and up to another, or a single reset if the buffer lacks any of them. */
  synchronized List<Change> between(long after, long upTo) {
    Deque<Change> found = new ArrayDeque<>();
    for (Seen seen : changes.reversed()) {
      Change change = seen.change();
      if (change.index() <= after) {
        break;
      }
      if (change.index() <= upTo) {
        found.addFirst(change);
      }
    }
    return found.size() == upTo - after ? List.copyOf(found) : List.of(Change.reset(upTo));
  }

  synchronized List<Seen> newestFirst() {
    return List.copyOf(changes.reversed());
  }
}
