package io.ottla.broker.kafka;

import static io.ottla.broker.kafka.TestHandlers.fetched;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.kafka.TestHandlers.Started;
import io.ottla.common.memory.MemoryUse;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a connection charges to the memory budget, and what it does when the budget is full. */
class RequestMemoryTest {
  private static final int BATCH_BYTES = 70;

  private final TestHandlers handlers = new TestHandlers();
  private final TestServer server = new TestServer(Map.of(), handlers.apis());

  @AfterEach
  void stop() {
    server.close();
  }

  private static TopicProduceData topic(String name, int partitions) {
    TopicProduceData topic = new TopicProduceData().setName(name);
    for (int i = 0; i < partitions; i++) {
      topic.partitionData().add(new PartitionProduceData().setIndex(i)
          .setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(BATCH_BYTES))));
    }
    return topic;
  }

  private static ProduceRequestData produce(int partitions) {
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
    request.topicData().add(topic("t", partitions));
    return request;
  }

  private void fillBudget() {
    server.memory.open(MemoryUse.PRODUCE).holdAnyway(server.memory.limit());
  }

  @Test
  void aFullBudgetDoesNotDiscardTheAcknowledgementsOfWrittenBatches() throws Exception {
    TopicProduceResponse topic = new TopicProduceResponse().setName("t");
    for (int i = 0; i < 500; i++) {
      topic.partitionResponses().add(new PartitionProduceResponse().setIndex(i));
    }
    ProduceResponseData response = new ProduceResponseData();
    response.responses().add(topic);
    try (TestClient client = server.connect()) {
      client.send(produce(500), 9);
      Started produce = handlers.next();
      fillBudget();
      produce.response().complete(new ProduceResponse(response));

      assertThat(client.receive().data()).isEqualTo(response);
    }
  }

  @Test
  void aFullBudgetDoesNotDiscardRecordsThatHaveBeenRead() throws Exception {
    try (TestClient client = server.connect()) {
      client.send(new FetchRequestData(), 12);
      Started fetch = handlers.next();
      fetch.call().memory().add(60_000);
      fillBudget();
      fetch.response().complete(fetched(List.of(ByteBuffer.allocate(60_000))));

      assertThat(client.readFrame().remaining()).isGreaterThan(60_000);
    }
  }

  @Test
  void aResponseThatIsMuchLargerThanItsReservationStillNeedsFreeMemory() throws Exception {
    try (TestClient client = server.connect()) {
      client.send(new FetchRequestData(), 12);
      Started fetch = handlers.next();
      fillBudget();
      fetch.response().complete(fetched(List.of(ByteBuffer.allocate(60_000))));

      assertThat(client.isClosedByServer()).isTrue();
      assertThat(server.closed(CloseReason.NO_MEMORY)).isOne();
    }
  }

  @Test
  void aRequestIsChargedForTheResultsOfItsPartitions() throws Exception {
    FetchRequestData fetch = new FetchRequestData().setTopics(List.of(new FetchRequestData.FetchTopic().setTopic("t")
        .setPartitions(Collections.nCopies(5_000, new FetchRequestData.FetchPartition()))));
    try (TestClient producer = server.connect(); TestClient consumer = server.connect()) {
      producer.send(produce(5_000), 3);
      Started produce = handlers.next();
      consumer.send(fetch, 4);
      handlers.next();

      assertThat(server.memory.used(MemoryUse.PRODUCE)).isGreaterThan(5_000 * 500);
      assertThat(server.memory.used(MemoryUse.READ)).isGreaterThan(5_000 * 300);
      produce.response().complete(TestHandlers.produced());
    }
  }

  @Test
  void aRequestWhoseResultsCouldNeverFitIsNotExecuted() throws Exception {
    try (TestClient client = server.connect()) {
      client.send(produce(80_000), 3);

      assertThat(client.isClosedByServer()).isTrue();
      assertThat(server.closed(CloseReason.REQUEST_TOO_LARGE)).isOne();
      assertThat(server.memory.used(MemoryUse.PRODUCE)).isZero();
    }
  }

  @Test
  void aProduceRequestWithTooManyTopicsIsRejected() throws Exception {
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
    for (int i = 0; i < 17_000; i++) {
      request.topicData().add(topic(new UUID(0, i * 0x9E3779B97F4A7C15L).toString(), 0));
    }
    try (TestClient client = server.connect()) {
      client.send(request, 3);

      assertThat(client.isClosedByServer()).isTrue();
      assertThat(server.closed(CloseReason.REQUEST_TOO_LARGE)).isOne();
    }
  }
}
