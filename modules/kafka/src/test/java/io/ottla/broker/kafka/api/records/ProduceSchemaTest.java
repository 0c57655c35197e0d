package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestClient.batch;
import static io.ottla.broker.kafka.api.records.TestClient.error;
import static io.ottla.broker.kafka.api.records.TestClient.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.schema.TestSchemas;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(120)
class ProduceSchemaTest {
  private final TestBroker broker = new TestBroker();
  private final TestClient client = new TestClient(broker);

  ProduceSchemaTest() {
    broker.create("t", 2);
    broker.metadata.add(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private void setSchema(@Nullable String document) {
    broker.metadata.add(new SchemaRecord(broker.image().topic("t").orElseThrow().id(), 1, document));
  }

  private static ByteBuffer records(Compression codec, @Nullable String... values) {
    BatchBuilder builder = new BatchBuilder(100);
    for (String value : values) {
      builder.add(TestBroker.NOW, null, value == null ? null : value.getBytes(UTF_8), List.of());
    }
    return builder.build(codec);
  }

  @ParameterizedTest
  @EnumSource(value = Compression.class, names = "UNKNOWN", mode = EnumSource.Mode.EXCLUDE)
  void aBatchIsRejectedWithAnErrorForEachInvalidRecord(Compression codec) {
    setSchema("{\"type\":\"number\"}");
    PartitionProduceResponse response = client.produce("t", records(codec, "1", "true", null, "text"));
    assertThat(error(response)).isEqualTo(Errors.INVALID_RECORD);
    assertThat(response.recordErrors()).extracting(one -> one.batchIndex()).containsExactly(1, 3);
    assertThat(response.recordErrors().getFirst().batchIndexErrorMessage()).contains("schema", "number expected");
    assertThat(broker.rejectedBySchema).hasValue(4);
    assertThat(client.produce("t", records(codec, "1", null)).baseOffset()).isZero();
  }

  @Test
  void theOtherPartitionsOfTheRequestAreWrittenWithoutTheEventLoop() {
    setSchema("{\"type\":\"number\"}");
    assertThat(client.begin(request("t", batch("x"), batch("1"))).join()).extracting(TestClient::error)
        .containsExactly(Errors.INVALID_RECORD, Errors.NONE);
  }

  @Test
  void aLargeBatchOfTaggedEventsIsWritten() {
    setSchema(TestSchemas.events("oneOf", 40));
    String[] values = Collections.nCopies(500, TestSchemas.EVENT).toArray(String[]::new);
    assertThat(error(client.produce("t", records(Compression.NONE, values)))).isEqualTo(Errors.NONE);
  }

  @Test
  void aBatchBeyondTheWorkLimitIsTooLarge() {
    setSchema(TestSchemas.COSTLY_NUMBERS);
    PartitionProduceResponse response = client.produce("t", records(Compression.NONE, "1", "2", "3", "4"));
    assertThat(error(response)).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    assertThat(response.recordErrors()).isEmpty();
    assertThat(broker.rejectedBySchema).hasValue(0);
  }

  @Test
  void aBatchIsRetriableIfEarlierBatchesHaveUsedTheWorkLimit() {
    setSchema(TestSchemas.COSTLY_NUMBERS);
    List<PartitionProduceResponse> responses = client
        .begin(request("t", records(Compression.NONE, "1", "2"), Batches.produced(5, 1, 0, 0, "1", "2"))).join();
    assertThat(error(responses.getFirst())).isEqualTo(Errors.NONE);
    assertThat(error(responses.getLast()).exception()).isInstanceOf(RetriableException.class);
  }

  @Test
  void aRetryOfABatchInTheLogSucceedsAfterTheSchemaIsSet() {
    ByteBuffer withoutTime = Batches.produced(5, 1, 0, 1, "old");
    withoutTime.putLong(BatchFormat.BASE_TIMESTAMP, -1).putLong(BatchFormat.MAX_TIMESTAMP, -1);
    withoutTime.putInt(BatchFormat.CRC, BatchFormat.computeCrc(withoutTime, 0));
    client.produce("t", Batches.produced(5, 1, 0, 0, "old"));
    client.produce("t", Batches.join(withoutTime));
    setSchema("false");
    assertThat(client.produce("t", Batches.produced(5, 1, 0, 0, "old")).baseOffset()).isZero();
    assertThat(client.produce("t", withoutTime).baseOffset()).isEqualTo(1);
    assertThat(broker.rejectedBySchema).hasValue(0);
    assertThat(error(client.produce("t", Batches.produced(5, 1, 0, 2, "new")))).isEqualTo(Errors.INVALID_RECORD);
    setSchema(null);
    assertThat(error(client.produce("t", Batches.produced(5, 1, 0, 2, "new")))).isEqualTo(Errors.NONE);
    assertThat(broker.values("t")).containsExactly("old", "old", "new");
  }
}
