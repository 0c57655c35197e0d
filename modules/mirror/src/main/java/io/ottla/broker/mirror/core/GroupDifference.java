package io.ottla.broker.mirror.core;

import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a group's local offsets with those of the source. */
public final class GroupDifference {
  private GroupDifference() {
  }

  /** @param source the source's offsets, lowered to the local high watermarks */
  public static Optional<Obstacle> of(String group, List<OffsetCommit> source, List<OffsetCommit> local) {
    Map<TopicPartition, Long> there = byPartition(source);
    Map<TopicPartition, Long> here = byPartition(local);
    List<TopicPartition> differing = Stream.concat(there.keySet().stream(), here.keySet().stream()).distinct()
        .filter(partition -> !Objects.equals(there.get(partition), here.get(partition))).sorted().toList();
    return differing.stream().findFirst()
        .map(first -> Obstacle.Kind.GROUP.of(group, "Group '" + group + "' has " + describe(here.get(first))
            + " in partition " + first + ", but " + describe(there.get(first)) + " in the source"
            + (differing.size() > 1 ? ", and differs in " + differing.size() + " partitions in all" : "")
            + ". To continue as in the source, stop the group's consumers here, and delete those offsets here."));
  }

  private static Map<TopicPartition, Long> byPartition(List<OffsetCommit> offsets) {
    return offsets.stream()
        .collect(Collectors.toMap(OffsetCommit::partition, one -> one.position().offset(), (_, last) -> last));
  }

  private static String describe(@Nullable Long offset) {
    return offset == null ? "no offset" : "offset " + offset;
  }
}
