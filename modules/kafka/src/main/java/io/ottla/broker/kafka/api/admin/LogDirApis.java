package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.StatusAdmin;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.lifecycle.LogDirReport;
import io.ottla.common.security.AclOperation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterReplicaLogDirsRequest;
import org.apache.kafka.common.requests.AlterReplicaLogDirsResponse;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.jspecify.annotations.Nullable;

/** Serves DescribeLogDirs and AlterReplicaLogDirs for this broker's log directories. */
public final class LogDirApis implements KafkaApi.Family {
  /** The estimated heap size of one replica in a response, including its serialized form. */
  private static final int REPLICA_BYTES = 250;

  private final AdminCalls calls;
  private final StatusAdmin.Sources sources;

  public LogDirApis(AdminCalls calls, StatusAdmin.Sources sources) {
    this.calls = calls;
    this.sources = sources;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(calls.api(ApiKeys.DESCRIBE_LOG_DIRS, 1, 4, DescribeLogDirsRequest.class, this::describe),
        calls.api(ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, 2, AlterReplicaLogDirsRequest.class, this::alter));
  }

  private List<LogDirReport> logDirs(KafkaCall call, AuthorizedAdmin cluster) {
    List<LogDirReport> dirs = new StatusAdmin(cluster, sources).logDirs();
    ResponseMemory.chargeUpToAll(call, dirs.stream().mapToLong(dir -> dir.replicas().size()).sum() * REPLICA_BYTES);
    return dirs;
  }

  private DescribeLogDirsResponse describe(KafkaCall call, AuthorizedAdmin cluster, DescribeLogDirsRequest request) {
    List<LogDirReport> dirs = logDirs(call, cluster);
    Map<String, Set<Integer>> wanted = new HashMap<>();
    if (!request.isAllTopicPartitions()) {
      request.data().topics()
          .forEach(topic -> wanted.computeIfAbsent(topic.topic(), _ -> new HashSet<>()).addAll(topic.partitions()));
    }
    Predicate<LogDirReport.Replica> selected = replica -> request.isAllTopicPartitions()
        || wanted.getOrDefault(replica.topic(), Set.of()).contains(replica.partition());
    return new DescribeLogDirsResponse(
        new DescribeLogDirsResponseData().setResults(dirs.stream().map(dir -> describe(dir, selected)).toList()));
  }

  private static DescribeLogDirsResult describe(LogDirReport dir, Predicate<LogDirReport.Replica> selected) {
    DescribeLogDirsResult result = new DescribeLogDirsResult().setLogDir(dir.path());
    if (!dir.online()) {
      return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
    }
    if (dir.totalBytes() > 0) {
      result.setTotalBytes(dir.totalBytes()).setUsableBytes(dir.freeBytes());
    }
    return result.setTopics(AdminCalls.byTopic(dir.replicas().stream().filter(selected).toList(),
        LogDirReport.Replica::topic,
        replica -> new DescribeLogDirsPartition().setPartitionIndex(replica.partition())
            .setPartitionSize(replica.sizeBytes()),
        (topic, partitions) -> new DescribeLogDirsTopic().setName(topic).setPartitions(partitions)));
  }

  /**
   * Confirms the replicas that are already in the requested directory; Ottla does not move the others. The rollback
   * plan that {@code kafka-reassign-partitions} prints names the directories, so executing it sends this request.
   */
  private AlterReplicaLogDirsResponse alter(KafkaCall call, AuthorizedAdmin cluster,
      AlterReplicaLogDirsRequest request) {
    cluster.requireOnCluster(AclOperation.ALTER);
    Set<String> paths = new HashSet<>();
    Map<TopicPartition, String> current = new HashMap<>();
    for (LogDirReport dir : logDirs(call, cluster)) {
      paths.add(dir.path());
      dir.replicas()
          .forEach(replica -> current.put(new TopicPartition(replica.topic(), replica.partition()), dir.path()));
    }
    Map<TopicPartition, String> wanted = request.partitionDirs();
    ResponseMemory.charge(call, (long) wanted.size() * REPLICA_BYTES);
    return new AlterReplicaLogDirsResponse(new AlterReplicaLogDirsResponseData().setResults(
        AdminCalls.byTopic(wanted.entrySet(), move -> move.getKey().topic(),
            move -> new AlterReplicaLogDirPartitionResult().setPartitionIndex(move.getKey().partition())
                .setErrorCode(check(paths, current.get(move.getKey()), move.getValue()).code()),
            (topic, partitions) -> new AlterReplicaLogDirTopicResult().setTopicName(topic).setPartitions(partitions))));
  }

  private static Errors check(Set<String> paths, @Nullable String current, String wanted) {
    if (!paths.contains(wanted)) {
      return Errors.LOG_DIR_NOT_FOUND;
    }
    if (current == null) {
      return Errors.REPLICA_NOT_AVAILABLE;
    }
    return current.equals(wanted) ? Errors.NONE : Errors.POLICY_VIOLATION;
  }
}
