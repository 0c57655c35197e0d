package io.ottla.broker.kafka.api.admin;

import static io.ottla.broker.kafka.api.admin.AdminCalls.byTopic;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.LeaderElections;
import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.ReassignPartitionsRequest.Target;
import io.ottla.common.wire.admin.ReassignPartitionsResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;
import org.jspecify.annotations.Nullable;

/** Serves AlterPartitionReassignments, ListPartitionReassignments and ElectLeaders. */
public final class PartitionApis implements KafkaApi.Family {
  /** The estimated heap size of one partition's result, including an error message. */
  private static final int PARTITION_BYTES = 600;

  private final AdminCalls calls;

  public PartitionApis(AdminCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(
        calls.api(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, 0, AlterPartitionReassignmentsRequest.class,
            this::reassign),
        calls.api(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, 0, ListPartitionReassignmentsRequest.class,
            PartitionApis::list),
        calls.api(ApiKeys.ELECT_LEADERS, 0, 2, org.apache.kafka.common.requests.ElectLeadersRequest.class,
            (call, cluster, request) -> new org.apache.kafka.common.requests.ElectLeadersResponse(
                elect(call, cluster, request.data()))));
  }

  private AlterPartitionReassignmentsResponse reassign(KafkaCall call, AuthorizedAdmin cluster,
      AlterPartitionReassignmentsRequest request) {
    cluster.requireOnCluster(AclOperation.ALTER);
    List<Target> targets = request.data().topics().stream().flatMap(topic -> topic.partitions().stream()
        .map(partition -> new Target(topic.name(), partition.partitionIndex(), partition.replicas()))).toList();
    // The request to the controller and its response repeat the topic's name for each partition.
    ResponseMemory.charge(call,
        targets.stream().mapToLong(target -> PARTITION_BYTES + 8L * target.topic().length()).sum());
    List<ReassignPartitionsResponse.PartitionResult> results =
        calls.one(cluster.caller(), request.data().timeoutMs(), () -> new TopicAdmin(cluster).reassign(targets));
    return new AlterPartitionReassignmentsResponse(new AlterPartitionReassignmentsResponseData().setErrorMessage(null)
        .setResponses(byTopic(results, result -> result.topic(), PartitionApis::reassigned,
            (topic, partitions) -> new ReassignableTopicResponse().setName(topic).setPartitions(partitions))));
  }

  private static ReassignablePartitionResponse reassigned(ReassignPartitionsResponse.PartitionResult result) {
    ReassignablePartitionResponse response = new ReassignablePartitionResponse().setPartitionIndex(result.partition());
    ErrorCode error = result.error();
    if (error == null) {
      return response.setErrorMessage(null);
    }
    OttlaException failure = error.exception(Objects.requireNonNullElse(result.message(), error.name()));
    return response.setErrorCode(AdminCalls.clusterError(failure)).setErrorMessage(AdminCalls.message(failure));
  }

  private static ListPartitionReassignmentsResponse list(KafkaCall call, AuthorizedAdmin cluster,
      ListPartitionReassignmentsRequest request) {
    List<TopicAdmin.Reassignment> ongoing = new TopicAdmin(cluster).reassignmentsOfCluster();
    if (request.data().topics() != null) {
      Map<String, Set<Integer>> wanted = new HashMap<>();
      request.data().topics()
          .forEach(
              topic -> wanted.computeIfAbsent(topic.name(), _ -> new HashSet<>()).addAll(topic.partitionIndexes()));
      ongoing = ongoing.stream().filter(one -> wanted.getOrDefault(one.topic(), Set.of()).contains(one.partition()))
          .toList();
    }
    ResponseMemory.chargeUpToAll(call, (long) ongoing.size() * PARTITION_BYTES);
    return new ListPartitionReassignmentsResponse(new ListPartitionReassignmentsResponseData().setErrorMessage(null)
        .setTopics(byTopic(ongoing, TopicAdmin.Reassignment::topic,
            one -> new OngoingPartitionReassignment().setPartitionIndex(one.partition())
                .setReplicas(one.state().replicas()).setAddingReplicas(one.state().adding())
                .setRemovingReplicas(one.state().removing()),
            (topic, partitions) -> new OngoingTopicReassignment().setName(topic).setPartitions(partitions))));
  }

  private record Election(String topic, PartitionResult result) {
    Election(String topic, int partition, Errors error, @Nullable String message) {
      this(topic, new PartitionResult().setPartitionId(partition).setErrorCode(error.code()).setErrorMessage(message));
    }

    static Election failed(String topic, int partition, OttlaException failure) {
      return new Election(topic, partition, failure.code() == ErrorCode.LEADER_NOT_AVAILABLE
          ? Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE
          : Errors.forCode(AdminCalls.clusterError(failure)), AdminCalls.message(failure));
    }
  }

  private ElectLeadersResponseData elect(KafkaCall call, AuthorizedAdmin cluster, ElectLeadersRequestData request) {
    LeaderElections elections = new LeaderElections(cluster, type(request.electionType()));
    List<Election> results = request.topicPartitions() == null
        ? electAll(call, elections, request.timeoutMs())
        : electListed(call, elections, request);
    return new ElectLeadersResponseData().setReplicaElectionResults(byTopic(results, Election::topic, Election::result,
        (topic, partitions) -> new ReplicaElectionResult().setTopic(topic).setPartitionResult(partitions)));
  }

  private static ElectLeadersRequest.Type type(byte type) {
    if (type != ElectionType.PREFERRED.value && type != ElectionType.UNCLEAN.value) {
      throw ErrorCode.INVALID_REQUEST.exception("The election type " + type + " is unknown.");
    }
    return type == ElectionType.UNCLEAN.value ? ElectLeadersRequest.Type.UNCLEAN : ElectLeadersRequest.Type.PREFERRED;
  }

  /** As in Kafka, the result omits the partitions that needed no election. */
  private List<Election> electAll(KafkaCall call, LeaderElections elections, int timeoutMs) {
    SortedMap<String, List<Integer>> needed = elections.needed();
    ResponseMemory.chargeUpToAll(call, needed.values().stream().mapToLong(List::size).sum() * PARTITION_BYTES);
    return calls.each(call, timeoutMs, needed.entrySet(), Map.Entry::getKey,
        topic -> results(elections.elect(topic.getKey())),
        (topic, failure) -> topic.getValue().stream().map(number -> Election.failed(topic.getKey(), number, failure))
            .toList())
        .stream().flatMap(List::stream).toList();
  }

  private static List<Election> results(ElectLeadersResponse response) {
    return Stream
        .concat(response.elected().stream().map(one -> new Election(one.topic(), one.partition(), Errors.NONE, null)),
            response.failures().stream()
                .map(one -> Election.failed(one.topic(), one.partition(), one.code().exception(one.message()))))
        .toList();
  }

  private List<Election> electListed(KafkaCall call, LeaderElections elections, ElectLeadersRequestData request) {
    List<TopicPartition> partitions = request.topicPartitions().stream()
        .flatMap(topic -> topic.partitions().stream().map(number -> new TopicPartition(topic.topic(), number)))
        .distinct().toList();
    return calls.each(call, request.timeoutMs(), partitions, partition -> partition,
        one -> new Election(one.topic(), one.partition(),
            elections.elect(one.topic(), one.partition()) ? Errors.NONE : Errors.ELECTION_NOT_NEEDED, null),
        (one, failure) -> Election.failed(one.topic(), one.partition(), failure));
  }
}
