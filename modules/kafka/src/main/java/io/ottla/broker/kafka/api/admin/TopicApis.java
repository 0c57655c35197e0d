package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.ConfigAdmin;
import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.jspecify.annotations.Nullable;

/** Serves CreateTopics, DeleteTopics and CreatePartitions. A response is sent after all brokers see the changes. */
public final class TopicApis implements KafkaApi.Family {
  /** The estimated heap size of the settings that are returned for a new topic. */
  private static final int SETTINGS_BYTES = 6_000;

  private final AdminCalls calls;
  private final ReportedConfigs reported;
  private final PartitionPolicy policy;

  /** Decides whether a topic may get more partitions. Blocks. */
  public interface PartitionPolicy {
    /** Throws if the topic must not have this many partitions. */
    void require(RequestContext context, String topic, int total);
  }

  public TopicApis(AdminCalls calls, ReportedConfigs reported, PartitionPolicy policy) {
    this.calls = calls;
    this.policy = policy;
    this.reported = reported;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(calls.bulkApi(ApiKeys.CREATE_TOPICS, 2, 7, CreateTopicsRequest.class,
        request -> request.data().timeoutMs(), this::createTopics),
        calls.bulkApi(ApiKeys.DELETE_TOPICS, 1, 6, DeleteTopicsRequest.class,
            request -> request.data().timeoutMs(), this::deleteTopics),
        calls.bulkApi(ApiKeys.CREATE_PARTITIONS, 0, 3, CreatePartitionsRequest.class,
            request -> request.data().timeoutMs(), this::createPartitions));
  }

  private CreateTopicsResponse createTopics(KafkaCall call, AuthorizedAdmin cluster, CreateTopicsRequest request) {
    ResponseMemory.charge(call, (long) request.data().topics().size() * SETTINGS_BYTES);
    CreateTopicsResponseData response = new CreateTopicsResponseData();
    response.topics().addAll(calls.eachOfBulk(call, request.data().topics(), CreatableTopic::name,
        topic -> create(cluster, topic, request.data().validateOnly()),
        (topic, failure) -> new CreatableTopicResult().setName(topic.name())
            .setErrorCode(AdminCalls.topicError(failure)).setErrorMessage(AdminCalls.message(failure))));
    return new CreateTopicsResponse(response);
  }

  private CreatableTopicResult create(AuthorizedAdmin cluster, CreatableTopic topic, boolean validateOnly) {
    Map<String, String> settings = settings(topic);
    CreateTopicResponse created = new TopicAdmin(cluster).create(new CreateTopicRequest(topic.name(),
        orDefault(topic.numPartitions()), orDefault(topic.replicationFactor()), assignments(topic), settings,
        validateOnly, null, 0, true));
    UUID id = created.topicId();
    CreatableTopicResult result = new CreatableTopicResult().setName(topic.name()).setErrorMessage(null)
        .setTopicId(id == null ? Uuid.ZERO_UUID : AdminCalls.toKafka(id));
    if (!cluster.allows(AclOperation.DESCRIBE_CONFIGS, topic.name())) {
      return result.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
    return result.setNumPartitions(created.partitions()).setReplicationFactor((short) created.replicationFactor())
        .setConfigs(new ConfigAdmin(cluster).ofNewTopic(topic.name(), settings).stream().map(reported::ofNewTopic)
            .map(setting -> new CreatableTopicConfigs().setName(setting.name()).setValue(setting.value())
                .setConfigSource(KafkaConfigs.source(setting.source())))
            .toList());
  }

  private static @Nullable Integer orDefault(int count) {
    return count == -1 ? null : count;
  }

  private static Map<String, String> settings(CreatableTopic topic) {
    Map<String, String> settings = new TreeMap<>();
    for (CreatableTopicConfig setting : topic.configs()) {
      if (setting.value() == null) {
        throw ErrorCode.INVALID_CONFIG.exception("Topic configuration " + setting.name() + " has a null value.");
      }
      settings.put(setting.name(), setting.value());
    }
    return settings;
  }

  private static @Nullable Map<Integer, List<Integer>> assignments(CreatableTopic topic) {
    Map<Integer, List<Integer>> assignments = new TreeMap<>();
    for (CreatableReplicaAssignment partition : topic.assignments()) {
      if (assignments.put(partition.partitionIndex(), partition.brokerIds()) != null) {
        throw ErrorCode.INVALID_REPLICA_ASSIGNMENT
            .exception("Partition " + partition.partitionIndex() + " has more than one assignment.");
      }
    }
    return assignments.isEmpty() ? null : assignments;
  }

  private DeleteTopicsResponse deleteTopics(KafkaCall call, AuthorizedAdmin cluster, DeleteTopicsRequest request) {
    TopicAdmin topics = new TopicAdmin(cluster);
    DeleteTopicsResponseData response = new DeleteTopicsResponseData();
    response.responses().addAll(calls.eachOfBulk(call, request.topics(), topic -> topic,
        topic -> delete(topics, topic),
        (topic, failure) -> new DeletableTopicResult().setName(topic.name()).setTopicId(topic.topicId())
            .setErrorCode(AdminCalls.topicError(failure)).setErrorMessage(AdminCalls.message(failure))));
    return new DeleteTopicsResponse(response);
  }

  private static DeletableTopicResult delete(TopicAdmin topics, DeleteTopicState topic) {
    boolean byId = !topic.topicId().equals(Uuid.ZERO_UUID);
    if (byId == (topic.name() != null)) {
      throw ErrorCode.INVALID_REQUEST.exception("Specify either the topic's name or its id.");
    }
    return byId
        ? new DeletableTopicResult().setTopicId(topic.topicId())
            .setName(topics.delete(AdminCalls.fromKafka(topic.topicId())))
        : new DeletableTopicResult().setName(topic.name()).setTopicId(AdminCalls.toKafka(topics.delete(topic.name())));
  }

  private CreatePartitionsResponse createPartitions(KafkaCall call, AuthorizedAdmin cluster,
      CreatePartitionsRequest request) {
    TopicAdmin topics = new TopicAdmin(cluster);
    return new CreatePartitionsResponse(new CreatePartitionsResponseData()
        .setResults(
            calls.eachOfBulk(call, request.data().topics(), topic -> topic.name(), topic -> {
              policy.require(call.context(), topic.name(), topic.count());
              topics.addPartitions(topic.name(), topic.count(), topic.assignments() == null
                  ? null
                  : topic.assignments().stream().map(CreatePartitionsAssignment::brokerIds).toList(),
                  request.data().validateOnly());
              return new CreatePartitionsTopicResult().setName(topic.name());
            }, (topic, failure) -> new CreatePartitionsTopicResult().setName(topic.name())
                .setErrorCode(AdminCalls.topicError(failure)).setErrorMessage(AdminCalls.message(failure)))));
  }
}
