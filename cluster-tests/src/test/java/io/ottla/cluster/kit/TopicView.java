package io.ottla.cluster.kit;

import java.util.List;

/** A topic as a broker describes it to clients. */
public record TopicView(String name, List<Partition> partitions) {
  /** @param leader the leader's broker id, or -1 if there is no leader */
  public record Partition(int number, int leader, List<Integer> replicas, List<Integer> inSync) {}

  /** Returns whether the topic has at least one partition, and every partition has a leader and a full ISR. */
  public boolean isInSync() {
    return !partitions.isEmpty()
        && partitions.stream().allMatch(one -> one.leader() >= 0 && one.inSync().size() == one.replicas().size());
  }

  /** Returns whether each partition has a leader, and all its replicas on the other brokers are in sync. */
  public boolean isInSyncExcept(int broker) {
    return !partitions.isEmpty() && partitions.stream().allMatch(one -> one.leader() >= 0
        && one.replicas().stream().allMatch(replica -> replica == broker || one.inSync().contains(replica)));
  }

  /** Returns whether the partition and replica counts are as expected, and {@link #isInSync} is true. */
  public boolean isHealthy(int expectedPartitions, int expectedReplicas) {
    return isInSync() && partitions.size() == expectedPartitions
        && partitions.stream().allMatch(one -> one.replicas().size() == expectedReplicas);
  }

  public int leaderOf(int partition) {
    return partitions.stream().filter(one -> one.number() == partition).findFirst().orElseThrow().leader();
  }
}
