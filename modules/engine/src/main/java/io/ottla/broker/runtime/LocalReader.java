package io.ottla.broker.runtime;

import io.ottla.broker.partition.ConsumerReads;
import io.ottla.broker.partition.DelayedPoll;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.PartitionReader;
import io.ottla.broker.partition.Purgatory;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.partition.RemotePending;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Reads this broker's replicas in the roles that a {@link ReplicaChoice} allows. Thread-safe. */
final class LocalReader implements PartitionReader {
  /** Nothing wakes a consumer when a follower loses its lease or its leader's responses, so it must read again. */
  private static final long MAX_FOLLOWER_WAIT_MS = 5_000;
  /** How long a read of several partitions waits for downloads. After 500 ms, other brokers skip this one as slow. */
  private static final long REMOTE_WAIT_MS = 200;

  private final int brokerId;
  private final HostedPartitions partitions;
  private final Purgatory purgatory;
  private final ReplicaChoice choice;

  LocalReader(int brokerId, HostedPartitions partitions, Purgatory purgatory, ReplicaChoice choice) {
    this.brokerId = brokerId;
    this.partitions = partitions;
    this.purgatory = purgatory;
    this.choice = choice;
  }

  @Override
  public CompletableFuture<ReadOutcome> read(TopicIdPartition partition, OffsetSpec from, Isolation isolation,
      int maxBytes, int minBytes,
      long maxWaitMs, HeldMemory memory) {
    Partition hosted = partitions.get(partition);
    return hosted == null
        ? CompletableFuture.completedFuture(notHosted(partition))
        : hosted.reads(choice).read(from, isolation, maxBytes, minBytes, maxWaitMs, memory);
  }

  @Override
  public CompletableFuture<List<ReadOutcome>> readMany(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      int maxBytes, HeldMemory memory) {
    long deadlineNanos = RemotePending.deadline(REMOTE_WAIT_MS);
    while (true) {
      List<RemotePending> downloads = new ArrayList<>();
      List<ReadOutcome> outcomes = readNow(topicId, positions, isolation, maxBytes, memory, downloads);
      downloads.removeIf(RemotePending::isOverdue);
      if (downloads.isEmpty()
          || outcomes.stream().anyMatch(one -> one instanceof ReadOutcome.Ok found && found.batches().hasRemaining())
          || !RemotePending.awaitAny(downloads, deadlineNanos)) {
        return CompletableFuture.completedFuture(outcomes);
      }
    }
  }

  private List<ReadOutcome> readNow(UUID topicId, List<ReadPosition> positions, Isolation isolation, int maxBytes,
      HeldMemory memory, List<RemotePending> downloads) {
    List<ReadOutcome> outcomes = new ArrayList<>(positions.size());
    int left = maxBytes;
    for (ReadPosition one : positions) {
      if (left <= 0) {
        break;
      }
      int share = Math.max(1, left / (positions.size() - outcomes.size()));
      TopicIdPartition partition = new TopicIdPartition(topicId, one.partition());
      Partition hosted = partitions.get(partition);
      ReadOutcome outcome = hosted == null ? notHosted(partition)
          : hosted.reads(choice).readNow(one.from(), isolation, share, memory, downloads);
      left -= outcome instanceof ReadOutcome.Ok found ? found.batches().remaining() : 0;
      outcomes.add(outcome);
    }
    return outcomes;
  }

  private ReadOutcome notHosted(TopicIdPartition partition) {
    return new ReadOutcome.Failed(ErrorCode.NOT_LEADER, "broker " + brokerId + " does not host " + partition);
  }

  @Override
  public CompletableFuture<Boolean> awaitRecords(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      long maxWaitMs) {
    Map<ConsumerReads, Long> ends = new LinkedHashMap<>();
    for (ReadPosition one : positions) {
      Partition hosted = partitions.get(new TopicIdPartition(topicId, one.partition()));
      if (hosted == null || !(one.from() instanceof OffsetSpec.At(long end))) {
        return CompletableFuture.completedFuture(true);
      }
      ends.put(hosted.reads(choice), end);
    }
    long waitMs = choice == ReplicaChoice.LEADER ? maxWaitMs : Math.min(maxWaitMs, MAX_FOLLOWER_WAIT_MS);
    CompletableFuture<Boolean> wait = DelayedPoll.await(ends, isolation, waitMs, purgatory);
    return wait == null ? PartitionReader.super.awaitRecords(topicId, positions, isolation, maxWaitMs) : wait;
  }
}
