package io.ottla.broker.maintenance;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.wire.broker.ReplicaDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Tracks the replicas whose log directory differs from the directory in the metadata. A broker with several log
 * directories chooses the directory itself and reports it to the controllers, so that they know which replicas are lost
 * when a directory fails. This class is thread-safe.
 */
public final class MisplacedReplicas {
  private static final int MAX_REPORTED = 1_000;

  private final int brokerId;
  private final Map<TopicIdPartition, UUID> replicas = new TreeMap<>();

  public MisplacedReplicas(int brokerId) {
    this.brokerId = brokerId;
  }

  /** Tracks the replica if its actual directory differs from the one in the metadata, and otherwise untracks it. */
  public synchronized void update(TopicIdPartition id, UUID directory, PartitionState state) {
    int replica = state.replicas().indexOf(brokerId);
    if (replica < 0 || state.directories().get(replica).equals(directory)) {
      replicas.remove(id);
    } else {
      replicas.put(id, directory);
    }
  }

  public synchronized void forget(TopicIdPartition id) {
    replicas.remove(id);
  }

  /** Returns the directory assignments to report in the next heartbeat. */
  public synchronized List<ReplicaDirectory> toReport() {
    List<ReplicaDirectory> report = new ArrayList<>();
    replicas.forEach((id, directory) -> {
      if (report.size() < MAX_REPORTED) {
        report.add(new ReplicaDirectory(id.topicId(), id.partition(), directory));
      }
    });
    return report;
  }
}
