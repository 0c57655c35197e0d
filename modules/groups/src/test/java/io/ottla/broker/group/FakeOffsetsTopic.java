package io.ottla.broker.group;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateTopic;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.id.TopicIdPartition;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The offsets topic on broker 1.
 *
 * @param assigned tests whether the metadata names this broker as the leader of a partition
 * @param leaderships returns the leadership of an assigned partition
 */
public record FakeOffsetsTopic(int partitions, IntPredicate assigned, IntFunction<Leadership> leaderships)
    implements
      StateTopic {
  /** Creates a topic whose partitions this broker all leads. */
  public FakeOffsetsTopic(int partitions, IntFunction<Leadership> leaderships) {
    this(partitions, _ -> true, leaderships);
  }

  /** Returns the only partition of a topic. */
  static StatePartition only(Leadership leadership) {
    return Objects.requireNonNull(new FakeOffsetsTopic(1, _ -> leadership).lead(0));
  }

  @Override
  public String name() {
    return "offsets";
  }

  @Override
  public boolean isAssigned(int partition) {
    return assigned.test(partition);
  }

  @Override
  public @Nullable StatePartition lead(int partition) {
    return isAssigned(partition)
        ? new StatePartition(new TopicIdPartition(new UUID(0, 1), partition), partitions, 1,
            leaderships.apply(partition))
        : null;
  }
}
