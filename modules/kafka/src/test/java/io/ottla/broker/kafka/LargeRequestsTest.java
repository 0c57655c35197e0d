package io.ottla.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Caller;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.junit.jupiter.api.Test;

class LargeRequestsTest {
  private static final Caller ALICE = Caller.user("alice", "10.0.0.1");
  private static final Caller BOB = Caller.user("bob", "10.0.0.1");
  private static final int MANY = RequestDecoder.MAX_SMALL_FIELDS;

  private static byte[] body(ApiMessage request, int version) {
    byte[] frame = TestClient.frame(request, version, 1);
    return Arrays.copyOfRange(frame, Integer.BYTES, frame.length);
  }

  private static DeleteGroupsRequestData deleteGroups(int count) {
    return new DeleteGroupsRequestData().setGroupsNames(IntStream.range(0, count).mapToObj(i -> "g" + i).toList());
  }

  @Test
  void aTaskDelaysOnlyTheTasksOfItsOwnUserAndApi() throws Exception {
    LargeRequests requests = new LargeRequests(0);

    String others = requests.run(ALICE, ApiKeys.METADATA, () -> {
      assertThatThrownBy(() -> requests.run(ALICE, ApiKeys.METADATA, () -> "")).isInstanceOf(CloseException.class);
      return requests.run(BOB, ApiKeys.METADATA, () -> "user, ") + requests.run(ALICE, ApiKeys.PRODUCE, () -> "API");
    });

    assertThat(others).isEqualTo("user, API");
    assertThat(requests.run(ALICE, ApiKeys.METADATA, () -> "next")).isEqualTo("next");
  }

  @Test
  void theHandlerOfALargeRequestRunsOnAPlatformThreadAndMayFail() throws Exception {
    List<Boolean> virtual = new CopyOnWriteArrayList<>();
    KafkaApi api = KafkaApi.blocking(ApiKeys.DELETE_GROUPS, 0, 2, DeleteGroupsRequest.class, (_, _) -> {
      virtual.add(Thread.currentThread().isVirtual());
      throw ErrorCode.NOT_AUTHORIZED.exception("Denied.");
    });
    try (TestServer server = new TestServer(Map.of(), api); TestClient client = server.connect()) {
      for (int groups : List.of(1, MANY, MANY)) {
        assertThat(client.call(deleteGroups(groups), 2).errorCounts())
            .isEqualTo(Map.of(Errors.GROUP_AUTHORIZATION_FAILED, groups));
      }

      assertThat(virtual).containsExactly(true, false, false);
    }
  }

  @Test
  void aRequestWithManyKeysIsDecodedOnlyWithADeadline() throws Exception {
    CreatableTopic topic = new CreatableTopic().setName("t");
    IntStream.range(0, MANY)
        .forEach(i -> topic.assignments().add(new CreatableReplicaAssignment().setPartitionIndex(i)));
    CreateTopicsRequestData request = new CreateTopicsRequestData();
    request.topics().add(topic);
    byte[] body = body(request, 7);
    AtomicLong nowMs = new AtomicLong();

    assertThat(RequestDecoder.decodeIfSmall(ApiKeys.CREATE_TOPICS, (short) 7, body, 1 << 20)).isNull();
    assertThat(RequestDecoder.decode(ApiKeys.CREATE_TOPICS, (short) 7, body, 1 << 20, nowMs::get).large()).isTrue();
    assertThatThrownBy(
        () -> RequestDecoder.decode(ApiKeys.CREATE_TOPICS, (short) 7, body, 1 << 20, () -> nowMs.addAndGet(10)))
        .hasMessageContaining("too many elements");
  }

  private static ProduceRequestData produce(int topics, int partitions) {
    ProduceRequestData request = new ProduceRequestData();
    for (int i = 0; i < topics; i++) {
      request.topicData().add(new ProduceRequestData.TopicProduceData().setName("t" + i).setTopicId(new Uuid(1, i))
          .setPartitionData(IntStream.range(0, partitions)
              .mapToObj(index -> new ProduceRequestData.PartitionProduceData().setIndex(index)).toList()));
    }
    return request;
  }

  @Test
  void onlyItsTopicsMakeAProduceRequestLarge() throws Exception {
    for (short version : new short[] {3, 12, 13}) {
      byte[] partitions = body(produce(10, 1_000), version);
      assertThat(RequestDecoder.decodeIfSmall(ApiKeys.PRODUCE, version, partitions, 1 << 20)).isNotNull();
      assertThat(RequestDecoder.decode(ApiKeys.PRODUCE, version, partitions, 1 << 20, () -> 0).large()).isFalse();

      byte[] topics = body(produce(RequestDecoder.MAX_SMALL_PRODUCE_KEYS + 1, 0), version);
      assertThat(RequestDecoder.decodeIfSmall(ApiKeys.PRODUCE, version, topics, 1 << 20)).isNull();
      assertThat(RequestDecoder.decode(ApiKeys.PRODUCE, version, topics, 1 << 20, () -> 0).large()).isTrue();
    }
  }

  @Test
  void aShareFetchHasADeadlineOnlyForItsKeysAndItsWaitIsNotIsolated() throws Exception {
    ShareFetchRequestData.FetchTopic topic = new ShareFetchRequestData.FetchTopic();
    topic.partitions().add(new ShareFetchRequestData.FetchPartition().setAcknowledgementBatches(List
        .of(new ShareFetchRequestData.AcknowledgementBatch()
            .setAcknowledgeTypes(Collections.nCopies(MANY, (byte) 1)))));
    ShareFetchRequestData request = new ShareFetchRequestData();
    request.topics().add(topic);
    assertThat(RequestDecoder.decodeIfSmall(ApiKeys.SHARE_FETCH, (short) 2, body(request, 2), 1 << 20)).isNotNull();

    IntStream.range(1, MANY)
        .forEach(i -> topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(i)));
    byte[] body = body(request, 2);
    assertThat(RequestDecoder.decodeIfSmall(ApiKeys.SHARE_FETCH, (short) 2, body, 1 << 20)).isNull();
    assertThat(RequestDecoder.decode(ApiKeys.SHARE_FETCH, (short) 2, body, 1 << 20, () -> 0).large()).isFalse();
  }
}
