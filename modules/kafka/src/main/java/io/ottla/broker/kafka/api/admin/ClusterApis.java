package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.BrokerAdmin;
import io.ottla.broker.admin.StatusAdmin;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse.Follower;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse.VoterWire;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeQuorumResponse;
import org.apache.kafka.common.requests.UnregisterBrokerRequest;
import org.apache.kafka.common.requests.UnregisterBrokerResponse;

/**
 * Serves DescribeQuorum and UnregisterBroker. Raft terms are reported as leader epochs and log indexes as offsets, so
 * the numbers match those of {@code ottla quorum}.
 */
public final class ClusterApis implements KafkaApi.Family {
  private static final String METADATA_TOPIC = "__cluster_metadata";

  private final AdminCalls calls;
  private final StatusAdmin.Sources sources;

  public ClusterApis(AdminCalls calls, StatusAdmin.Sources sources) {
    this.calls = calls;
    this.sources = sources;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(calls.api(ApiKeys.DESCRIBE_QUORUM, 0, 2, DescribeQuorumRequest.class, this::describeQuorum),
        calls.api(ApiKeys.UNREGISTER_BROKER, 0, 0, UnregisterBrokerRequest.class,
            (_, cluster, request) -> calls.one(cluster.caller(), () -> unregister(cluster, request))));
  }

  private DescribeQuorumResponse describeQuorum(KafkaCall call, AuthorizedAdmin cluster,
      DescribeQuorumRequest request) {
    if (!request.data().equals(DescribeQuorumRequest.singletonRequest(new TopicPartition(METADATA_TOPIC, 0)))) {
      throw ErrorCode.UNKNOWN_PARTITION.exception("Only partition 0 of " + METADATA_TOPIC + " has a quorum.");
    }
    QuorumStatusResponse quorum = calls.one(cluster.caller(), new StatusAdmin(cluster, sources)::quorum);
    long nowMs = System.currentTimeMillis();
    PartitionData partition = new PartitionData().setErrorMessage(null).setLeaderId(quorum.leaderId())
        .setLeaderEpoch((int) quorum.term()).setHighWatermark(quorum.commitIndex())
        .setCurrentVoters(quorum.voters().stream().map(voter -> state(quorum, voter, nowMs)).toList())
        .setObservers(quorum.observers().stream().map(observer -> state(quorum, observer, nowMs)).toList());
    DescribeQuorumResponseData response = new DescribeQuorumResponseData().setErrorMessage(null)
        .setTopics(List.of(new TopicData().setTopicName(METADATA_TOPIC).setPartitions(List.of(partition))));
    if (call.version() >= 2) {
      quorum.voters().forEach(voter -> response.nodes().add(node(voter)));
    } else {
      Stream.concat(partition.currentVoters().stream(), partition.observers().stream())
          .forEach(replica -> replica.setReplicaDirectoryId(Uuid.ZERO_UUID));
    }
    return new DescribeQuorumResponse(response);
  }

  private static ReplicaState state(QuorumStatusResponse quorum, VoterWire member, long nowMs) {
    ReplicaState state = new ReplicaState().setReplicaId(member.nodeId())
        .setReplicaDirectoryId(AdminCalls.toKafka(member.directoryId())).setLogEndOffset(-1);
    if (member.directoryId().equals(quorum.directoryId())) {
      return state.setLogEndOffset(quorum.lastIndex()).setLastFetchTimestamp(nowMs).setLastCaughtUpTimestamp(nowMs);
    }
    for (Follower follower : quorum.followers()) {
      if (follower.directoryId().equals(member.directoryId())) {
        long contactMs = follower.lastAckAgeMs() < 0 ? -1 : nowMs - follower.lastAckAgeMs();
        state.setLogEndOffset(follower.matchIndex()).setLastFetchTimestamp(contactMs)
            .setLastCaughtUpTimestamp(follower.lag() == 0 ? contactMs : -1);
      }
    }
    return state;
  }

  private static DescribeQuorumResponseData.Node node(VoterWire voter) {
    DescribeQuorumResponseData.Node node = new DescribeQuorumResponseData.Node().setNodeId(voter.nodeId());
    node.listeners().add(new DescribeQuorumResponseData.Listener().setName(Endpoint.INTERNAL).setHost(voter.host())
        .setPort(voter.port()));
    return node;
  }

  private static UnregisterBrokerResponse unregister(AuthorizedAdmin cluster, UnregisterBrokerRequest request) {
    try {
      new BrokerAdmin(cluster).unregister(request.data().brokerId());
    } catch (OttlaException e) {
      throw e.code() == ErrorCode.NOT_FOUND ? ErrorCode.UNKNOWN_BROKER.exception(e.getMessage()) : e;
    }
    return new UnregisterBrokerResponse(new UnregisterBrokerResponseData().setErrorMessage(null));
  }
}
