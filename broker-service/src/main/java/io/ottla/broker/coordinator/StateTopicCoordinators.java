package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a coordinator for each partition of an internal topic that this broker leads. A coordinator is loaded when the
 * leadership begins, is closed when it ends, and is loaded again if it has closed itself. One background thread follows
 * the metadata and delegates the work to {@link PartitionTasks}. Thread-safe.
 *
 * @param <S> the coordinator of one partition
 */
public final class StateTopicCoordinators<S extends StateTopicCoordinators.Shard> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StateTopicCoordinators.class);
  private static final long TICK_MS = 100;
  private static final long IDLE_MS = 5_000;
  private static final long RELOAD_BACKOFF_MS = 1_000;

  /** The coordinator of one partition for one leader epoch. */
  public interface Shard {
    /** Runs timers and applies the latest metadata. Called about ten times a second, never concurrently. */
    void tick();

    boolean isClosed();

    /** Fails all requests. When this method returns, the coordinator no longer appends records. */
    void close();
  }

  /** @param <S> the coordinator of one partition */
  @FunctionalInterface
  public interface Loader<S> {
    /** Replays the partition and returns its coordinator. Blocks. */
    S load(StatePartition partition);
  }

  private record Loaded<S>(StatePartition partition, @Nullable S shard, long loadedMs) {}

  private final InternalTopic topic;
  private final BrokerView view;
  private final Function<TopicIdPartition, @Nullable Leadership> leaderships;
  private final MonotonicClock clock;
  private final Loader<S> loader;
  private final PartitionTasks tasks;
  private final Map<Integer, Loaded<S>> loaded = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** @param leaderships returns this broker's leadership of a partition, or null if the broker is not the leader */
  public StateTopicCoordinators(InternalTopic topic, BrokerView view,
      Function<TopicIdPartition, @Nullable Leadership> leaderships, MonotonicClock clock, Loader<S> loader) {
    this.topic = topic;
    this.view = view;
    this.leaderships = leaderships;
    this.clock = clock;
    this.loader = loader;
    this.tasks = new PartitionTasks(task -> NodeThreads.startVirtual("ottla-coordinator-task", task));
  }

  public void start() {
    NodeThreads.startVirtual("ottla-coordinators", () -> {
      try {
        while (!closed) {
          MetadataImage image = view.image();
          view.pauseUntilChanged(image, Duration.ofMillis(reconcile(image) ? TICK_MS : IDLE_MS));
        }
      } catch (InterruptedException e) {
        LOG.debug("event=coordinators_stopped topic={}", topic);
      }
    });
  }

  /** Loads, ticks and closes the coordinators once, and returns whether there are any. */
  public boolean reconcile(MetadataImage image) {
    TopicImage found = image.topic(topic).orElse(null);
    if (found == null) {
      return false;
    }
    List<Integer> numbers = IntStream.range(0, found.partitions().size())
        .filter(number -> found.partitions().get(number).leader() == view.brokerId() || loaded.containsKey(number))
        .boxed().toList();
    tasks.run(numbers, number -> reconcile(new TopicIdPartition(found.id(), number), found.partitions().size()));
    return !numbers.isEmpty();
  }

  private void reconcile(TopicIdPartition id, int partitions) {
    Loaded<S> current = loaded.get(id.partition());
    if (current != null) {
      S shard = current.shard();
      boolean leads = current.partition().isLedIn(view.image());
      if (leads && shard != null && !shard.isClosed()) {
        shard.tick();
        return;
      }
      if (shard != null) {
        shard.close();
      }
      if (leads && clock.millis() - current.loadedMs() < RELOAD_BACKOFF_MS) {
        return;
      }
      loaded.remove(id.partition());
    }
    // The leadership is read only now, so that its start offset includes every record of the old coordinator.
    Leadership leadership = closed ? null : leaderships.apply(id);
    if (leadership != null) {
      load(new StatePartition(id, partitions, view.brokerId(), leadership));
    }
  }

  private void load(StatePartition partition) {
    if (!partition.isLedIn(view.image())) {
      return; // the replica has its role before the image is published
    }
    long beganMs = clock.millis();
    S shard = null;
    try {
      shard = loader.load(partition);
      LOG.info("event=coordinator_loaded topic={} partition={} epoch={} ms={}", topic.usualName(),
          partition.id().partition(), partition.leadership().epoch(), clock.millis() - beganMs);
    } catch (OttlaException | RecordReader.MalformedStateException e) {
      LOG.warn("event=coordinator_not_loaded topic={} partition={} reason=\"{}\"", topic.usualName(),
          partition.id().partition(), e.getMessage());
    }
    loaded.put(partition.id().partition(), new Loaded<>(partition, shard, clock.millis()));
    if (closed && shard != null) {
      shard.close();
    }
  }

  /**
   * Returns the coordinator for a key.
   *
   * @throws OttlaException NOT_COORDINATOR if this broker has not loaded the key's partition
   */
  public S shardOf(String key) {
    Loaded<S> found = view.image().topic(topic)
        .map(known -> loaded.get(StatePartition.partitionOf(key, known.partitions().size()))).orElse(null);
    S shard = found == null ? null : found.shard();
    if (shard == null) {
      throw StatePartition.notCoordinator();
    }
    return shard;
  }

  /** Returns the coordinators that are serving. */
  public List<S> shards() {
    return loaded.values().stream().map(Loaded::shard).filter(Objects::nonNull).filter(shard -> !shard.isClosed())
        .toList();
  }

  @Override
  public void close() {
    closed = true;
    shards().forEach(Shard::close);
  }
}
