package io.ottla.broker.group;

import io.ottla.broker.coordinator.CoordinatorRuntime;
import io.ottla.broker.coordinator.Feature;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateTopic;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.Topics;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The production runtime and shard on one leadership of an offsets topic with a single partition. It replaces {@link
 * GroupCoordinators}, so that a simulation can supply the topics and a state machine with an injected bug.
 */
public final class SimGroupRuntime {
  private final CoordinatorRuntime<GroupShard> runtime;
  private KnownTopics known = KnownTopics.none((_, _, _) -> true);
  private @Nullable GroupShard shard;

  public SimGroupRuntime(StateTopic topic, Scheduler scheduler, Supplier<Now> time,
      Function<StateLog, GroupCoordinator> machine) {
    GroupServices services = new GroupServices(scheduler, time, () -> known, join -> {
      throw new AssertionError("the simulation has no transactions: " + join);
    }, new LongAdder());
    this.runtime = new CoordinatorRuntime<>(topic, new Feature<>() {
      @Override
      public GroupShard create(StatePartition partition) {
        GroupShard created = new GroupShard(partition, services, GroupMemory.unlimited().open(), machine);
        shard = created;
        return created;
      }

      @Override
      public boolean canKeepLoaded(long moreBytes) {
        return true;
      }
    }, scheduler, () -> time.get().monotonicMs());
  }

  /** Passes on a version of the topics, counted from 0, and runs a round as a broker does after a metadata change. */
  public void onTopics(Topics topics, int version) {
    if (known.image().index() != metadataIndex(version)) {
      known = new KnownTopics(MetadataDelta.apply(MetadataImage.EMPTY, metadataIndex(version), 1, List.of()), topics,
          known.authorizer());
    }
    round();
  }

  /** Returns the index of the metadata image that has this version of the topics. */
  public static long metadataIndex(int version) {
    return version + 2L;
  }

  public void round() {
    runtime.round();
  }

  public <A> CompletableFuture<A> call(GroupCall<A> call) {
    try {
      return runtime.coordinatorOf(call.group()).call(call);
    } catch (OttlaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Like {@link #call}, but also reaches a shard that is loading, whose state machine must then reject the request. */
  public <A> CompletableFuture<A> callShard(GroupCall<A> call) {
    return shard == null ? call(call) : shard.call(call);
  }
}
