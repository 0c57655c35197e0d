package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.TopicLookup;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.broker.kafka.api.KafkaNodes;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/** Serves Metadata and DescribeCluster from this broker's metadata image. */
public final class MetadataApis implements KafkaApi.Family {
  // Estimated heap sizes, including the serialized form. Replica lists are shared with the image.
  private static final int TOPIC_BYTES = 400;
  private static final int PARTITION_BYTES = 160;
  private static final byte BROKER_ENDPOINTS = 1;

  private final AdminCalls calls;

  public MetadataApis(AdminCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(KafkaApi.blocking(ApiKeys.METADATA, 0, 12, MetadataRequest.class, this::metadata),
        calls.api(ApiKeys.DESCRIBE_CLUSTER, 0, 2, DescribeClusterRequest.class, MetadataApis::describeCluster));
  }

  private MetadataResponse metadata(KafkaCall call, MetadataRequest request) {
    AuthorizedAdmin cluster = calls.cluster(call);
    List<TopicLookup.Result> topics = lookUp(call, new TopicLookup(cluster), request);
    ResponseMemory.chargeUpToAll(call, topics.stream().mapToLong(MetadataApis::sizeOf).sum());

    MetadataImage image = cluster.image();
    Map<Integer, Node> nodes = nodes(call, image);
    MetadataResponseData response = new MetadataResponseData().setClusterId(cluster.clusterId())
        .setControllerId(controllerId(cluster, nodes));
    nodes.values().forEach(node -> response.brokers().add(new MetadataResponseBroker().setNodeId(node.id())
        .setHost(node.host()).setPort(node.port()).setRack(node.rack())));
    for (TopicLookup.Result result : topics) {
      MetadataResponseTopic topic = switch (result) {
        case TopicLookup.Found(TopicImage found) -> describe(found, nodes).setIsInternal(image.isInternal(found));
        case TopicLookup.Failed failed -> describe(failed);
      };
      if (request.data().includeTopicAuthorizedOperations() && result instanceof TopicLookup.Found) {
        topic.setTopicAuthorizedOperations(AuthorizedOperations.onTopic(cluster, topic.name()));
      }
      response.topics().add(topic);
    }
    if (request.data().includeClusterAuthorizedOperations()) {
      response.setClusterAuthorizedOperations(AuthorizedOperations.onCluster(cluster));
    }
    return new MetadataResponse(response, call.version());
  }

  private List<TopicLookup.Result> lookUp(KafkaCall call, TopicLookup lookup, MetadataRequest request) {
    if (request.isAllTopics()) {
      return lookup.all();
    }
    Set<String> names = new LinkedHashSet<>();
    Set<UUID> ids = new LinkedHashSet<>();
    for (MetadataRequestTopic topic : request.data().topics()) {
      if (topic.name() != null && topic.topicId().equals(Uuid.ZERO_UUID)) {
        names.add(topic.name());
      } else if (call.version() >= 12) {
        ids.add(AdminCalls.fromKafka(topic.topicId()));
      } else {
        throw ErrorCode.INVALID_REQUEST.exception("Metadata requests before version 12 must identify topics by name.");
      }
    }
    List<TopicLookup.Result> results = lookup.find(names, ids);
    return request.allowAutoTopicCreation() ? lookup.createUnknown(results, calls.autoTopicCreation()) : results;
  }

  private static long sizeOf(TopicLookup.Result result) {
    return TOPIC_BYTES
        + (result instanceof TopicLookup.Found found ? (long) found.topic().partitions().size() * PARTITION_BYTES : 0);
  }

  private static MetadataResponseTopic describe(TopicImage topic, Map<Integer, Node> nodes) {
    List<MetadataResponsePartition> partitions = new ArrayList<>(topic.partitions().size());
    for (PartitionState state : topic.partitions()) {
      boolean hasLeader = nodes.containsKey(state.leader());
      partitions.add(new MetadataResponsePartition().setPartitionIndex(partitions.size())
          .setErrorCode((hasLeader ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE).code())
          .setLeaderId(hasLeader ? state.leader() : MetadataResponse.NO_LEADER_ID).setLeaderEpoch(state.leaderEpoch())
          .setReplicaNodes(state.replicas()).setIsrNodes(state.isr())
          .setOfflineReplicas(nodes.keySet().containsAll(state.replicas())
              ? List.of()
              : state.replicas().stream().filter(id -> !nodes.containsKey(id)).toList()));
    }
    return new MetadataResponseTopic().setName(topic.name()).setTopicId(AdminCalls.toKafka(topic.id()))
        .setPartitions(partitions);
  }

  private static MetadataResponseTopic describe(TopicLookup.Failed failed) {
    UUID id = failed.id();
    return new MetadataResponseTopic().setName(failed.name())
        .setTopicId(id == null ? Uuid.ZERO_UUID : AdminCalls.toKafka(id))
        .setErrorCode(KafkaErrors.of(failed.error(), Errors.TOPIC_AUTHORIZATION_FAILED).code());
  }

  private static DescribeClusterResponse describeCluster(KafkaCall call, AuthorizedAdmin cluster,
      DescribeClusterRequest request) {
    DescribeClusterResponseData response = new DescribeClusterResponseData();
    if (request.data().endpointType() != BROKER_ENDPOINTS) {
      return new DescribeClusterResponse(response.setErrorCode(Errors.MISMATCHED_ENDPOINT_TYPE.code())
          .setErrorMessage("Ottla's controllers do not serve the Kafka protocol. Use bootstrap.servers."));
    }
    MetadataImage image = cluster.image();
    for (BrokerRegistration broker : image.brokers().values()) {
      if (!broker.fenced() || request.data().includeFencedBrokers()) {
        KafkaNodes.advertised(broker, call.context().listener())
            .ifPresent(node -> response.brokers().add(new DescribeClusterBroker().setBrokerId(node.id())
                .setHost(node.host()).setPort(node.port()).setRack(node.rack()).setIsFenced(broker.fenced())));
      }
    }
    if (request.data().includeClusterAuthorizedOperations()) {
      response.setClusterAuthorizedOperations(AuthorizedOperations.onCluster(cluster));
    }
    return new DescribeClusterResponse(
        response.setClusterId(cluster.clusterId()).setControllerId(controllerId(cluster, nodes(call, image))));
  }

  /** Returns the brokers that the client can use, by id. */
  static Map<Integer, Node> nodes(KafkaCall call, MetadataImage image) {
    Map<Integer, Node> nodes = new LinkedHashMap<>();
    image.brokers().forEach(
        (id, broker) -> KafkaNodes.of(broker, call.context().listener()).ifPresent(node -> nodes.put(id, node)));
    return nodes;
  }

  /**
   * Returns the broker to which the client sends its admin requests. Every broker forwards them to the controllers, so
   * this broker names itself: the client is known to reach it.
   */
  private static int controllerId(AuthorizedAdmin cluster, Map<Integer, Node> nodes) {
    return Stream.concat(Stream.of(cluster.brokerId()), nodes.keySet().stream()).filter(nodes::containsKey)
        .findFirst().orElse(MetadataResponse.NO_CONTROLLER_ID);
  }
}
