package io.ottla.broker.coordinator;

import io.ottla.broker.partition.Leadership;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.process.NodeThreads;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An internal topic on a running broker.
 *
 * @param leaderships returns this broker's leadership of a partition, or null if the broker is not the leader
 */
public record HostedStateTopic(InternalTopic topic, BrokerView view,
    Function<TopicIdPartition, @Nullable Leadership> leaderships) implements StateTopic {
  /** Starts a thread that runs the rounds of a runtime until it is closed: when due, and after each metadata change. */
  public void drive(CoordinatorRuntime<?> runtime) {
    NodeThreads.startVirtual("ottla-coordinators", () -> {
      try {
        while (!runtime.isClosed()) {
          MetadataImage image = view.image();
          view.pauseUntilChanged(image, Duration.ofMillis(runtime.round()));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
  }

  @Override
  public String name() {
    return topic.usualName();
  }

  @Override
  public int partitions() {
    return view.image().topic(topic).map(found -> found.partitions().size()).orElse(0);
  }

  @Override
  public boolean isAssigned(int partition) {
    return view.image().topic(topic).flatMap(found -> found.partition(partition))
        .filter(state -> state.leader() == view.brokerId()).isPresent();
  }

  @Override
  public @Nullable StatePartition lead(int partition) {
    TopicImage found = view.image().topic(topic).orElse(null);
    if (found == null) {
      return null;
    }
    TopicIdPartition id = new TopicIdPartition(found.id(), partition);
    Leadership leadership = leaderships.apply(id);
    if (leadership == null) {
      return null;
    }
    StatePartition led = new StatePartition(id, found.partitions().size(), view.brokerId(), leadership);
    return led.isLedIn(view.image()) ? led : null; // the replica has its role before the image is published
  }
}
