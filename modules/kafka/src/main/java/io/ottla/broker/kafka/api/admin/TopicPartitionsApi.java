package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.TopicLookup;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;

/** Serves DescribeTopicPartitions (KIP-966), which pages through partitions in the order of topic name and number. */
public final class TopicPartitionsApi implements KafkaApi.Family {
  /** The largest page, which is Kafka's default for {@code max.request.partition.size.limit}. */
  private static final int MAX_PARTITIONS = 2_000;
  // Estimated heap sizes, including the serialized form. Replica lists are shared with the image.
  private static final int TOPIC_BYTES = 400;
  private static final int PARTITION_BYTES = 200;

  private final AdminCalls calls;

  public TopicPartitionsApi(AdminCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<KafkaApi> apis() {
    // As with Metadata, a failure of the whole request closes the connection, because the response cannot report it.
    return List.of(KafkaApi.blocking(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, 0, DescribeTopicPartitionsRequest.class,
        this::describe));
  }

  private AbstractResponse describe(KafkaCall call, DescribeTopicPartitionsRequest request) {
    AuthorizedAdmin cluster = calls.cluster(call);
    DescribeTopicPartitionsRequestData.Cursor given = request.data().cursor();
    Cursor start = given == null
        ? new Cursor()
        : new Cursor().setTopicName(given.topicName()).setPartitionIndex(given.partitionIndex());
    SortedSet<String> names = new TreeSet<>();
    request.data().topics().forEach(topic -> names.add(topic.name()));
    ResponseMemory.charge(call, (long) names.size() * TOPIC_BYTES);
    if (given != null && !names.isEmpty() && (given.partitionIndex() < 0 || !names.contains(given.topicName()))) {
      return request.getErrorResponse(Errors.INVALID_REQUEST.exception());
    }
    TopicLookup lookup = new TopicLookup(cluster);
    Iterator<TopicLookup.Result> topics = names.isEmpty()
        ? lookup.from(start.topicName()).iterator()
        : lookup.find(names.tailSet(start.topicName()), Set.of()).iterator();
    return new DescribeTopicPartitionsResponse(page(call, cluster, topics, start,
        Math.clamp(request.data().responsePartitionLimit(), 1, MAX_PARTITIONS)));
  }

  private static DescribeTopicPartitionsResponseData page(KafkaCall call, AuthorizedAdmin cluster,
      Iterator<TopicLookup.Result> topics, Cursor start, int limit) {
    DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
    Set<Integer> online = MetadataApis.nodes(call, cluster.image()).keySet();
    int left = limit;
    while (topics.hasNext() && response.nextCursor() == null) {
      switch (topics.next()) {
        case TopicLookup.Failed failed -> response.topics().add(new DescribeTopicPartitionsResponseTopic()
            .setName(failed.name())
            .setErrorCode(KafkaErrors.of(failed.error(), Errors.TOPIC_AUTHORIZATION_FAILED).code()));
        case TopicLookup.Found(TopicImage topic) -> {
          int count = topic.partitions().size();
          int from = topic.name().equals(start.topicName()) ? Math.clamp(start.partitionIndex(), 0, count) : 0;
          int to = Math.min(count, from + left);
          if (left > 0) {
            response.topics().add(describe(cluster, topic, from, to, online));
          }
          if (to < count) {
            response.setNextCursor(new Cursor().setTopicName(topic.name()).setPartitionIndex(to));
          }
          left -= to - from;
        }
      }
    }
    // The page size bounds what has been built, so it can be charged afterwards.
    ResponseMemory.chargeUpToAll(call, (long) (limit - left) * PARTITION_BYTES
        + (long) Math.min(response.topics().size(), limit) * TOPIC_BYTES);
    return response;
  }

  private static DescribeTopicPartitionsResponseTopic describe(AuthorizedAdmin cluster, TopicImage topic, int from,
      int to, Set<Integer> online) {
    List<DescribeTopicPartitionsResponsePartition> partitions = new ArrayList<>(to - from);
    for (int number = from; number < to; number++) {
      PartitionState state = topic.partitions().get(number);
      partitions.add(new DescribeTopicPartitionsResponsePartition().setPartitionIndex(number)
          .setLeaderId(online.contains(state.leader()) ? state.leader() : PartitionState.NO_LEADER)
          .setLeaderEpoch(state.leaderEpoch()).setReplicaNodes(state.replicas()).setIsrNodes(state.isr())
          .setEligibleLeaderReplicas(state.elr())
          .setLastKnownElr(
              state.lastKnownLeader() == PartitionState.NO_LEADER ? List.of() : List.of(state.lastKnownLeader()))
          .setOfflineReplicas(state.replicas().stream().filter(id -> !online.contains(id)).toList()));
    }
    return new DescribeTopicPartitionsResponseTopic().setName(topic.name()).setTopicId(AdminCalls.toKafka(topic.id()))
        .setIsInternal(cluster.image().isInternal(topic)).setPartitions(partitions)
        .setTopicAuthorizedOperations(AuthorizedOperations.onTopic(cluster, topic.name()));
  }
}
