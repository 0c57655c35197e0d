package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Leader elections for many partitions. The constructor requires ALTER on the cluster and fetches the latest metadata,
 * so that a partition that needs no election costs no request to the controller. Thread-safe.
 */
public final class LeaderElections {
  private final AuthorizedAdmin cluster;
  private final ElectLeadersRequest.Type type;

  public LeaderElections(AuthorizedAdmin cluster, ElectLeadersRequest.Type type) {
    cluster.requireOnCluster(AclOperation.ALTER);
    cluster.requireLatest();
    this.cluster = cluster;
    this.type = type;
  }

  /** Returns, by topic, the partitions that need an election. Topics without such partitions are omitted. */
  public SortedMap<String, List<Integer>> needed() {
    SortedMap<String, List<Integer>> needed = new TreeMap<>();
    cluster.image().forEachPartition((topic, number, state) -> {
      if (isNeeded(state)) {
        needed.computeIfAbsent(topic.name(), _ -> new ArrayList<>()).add(number);
      }
    });
    return needed;
  }

  /** Elects the leaders of all partitions of a topic that need an election. */
  public ElectLeadersResponse elect(String topic) {
    return cluster.administer(new ElectLeadersRequest(type, topic, null));
  }

  /** Elects a partition's leader, and returns whether that was needed. Throws if the election fails. */
  public boolean elect(String topic, int partition) {
    PartitionState state = cluster.image().topic(topic).flatMap(found -> found.partition(partition)).orElseThrow(
        () -> ErrorCode.UNKNOWN_PARTITION
            .exception("The topic does not exist, or has no partition " + partition + "."));
    if (!isNeeded(state)) {
      return false;
    }
    ElectLeadersResponse response = cluster.administer(new ElectLeadersRequest(type, topic, partition));
    if (!response.failures().isEmpty()) {
      ElectLeadersResponse.Failure failure = response.failures().getFirst();
      throw failure.code().exception(failure.message());
    }
    return !response.elected().isEmpty();
  }

  private boolean isNeeded(PartitionState state) {
    return type == ElectLeadersRequest.Type.PREFERRED ? state.leader() != state.preferredLeader() : !state.hasLeader();
  }
}
