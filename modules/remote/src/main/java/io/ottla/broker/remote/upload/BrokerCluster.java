package io.ottla.broker.remote.upload;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.random.RandomSource;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The cluster as a running broker sees it. */
record BrokerCluster(BrokerView view, Supplier<Now> clock, RandomSource randomSource) implements Cluster {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

  @Override
  public String id() {
    return view.clusterId();
  }

  @Override
  public @Nullable Tiering tiering(TopicIdPartition partition) {
    return Tiering.of(view.image(), partition);
  }

  @Override
  public long recoveryEpoch() {
    return QuorumRecovery.epoch(view.image());
  }

  @Override
  public boolean allowsDeletion() {
    return !view.outdated() && !view.stopped() && !QuorumRecovery.inProgress(view.image());
  }

  @Override
  public boolean catchUp() {
    try {
      return view.catchUp(CATCH_UP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public long monotonicMs() {
    return clock.get().monotonicMs();
  }

  @Override
  public long earliestMs() {
    return clock.get().earliestMs();
  }

  @Override
  public long recordTimeMs() {
    return view.recordTimeMs();
  }

  @Override
  public long random() {
    return randomSource.nextLong();
  }
}
