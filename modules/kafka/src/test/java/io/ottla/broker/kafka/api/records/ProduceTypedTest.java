package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestClient.error;
import static io.ottla.broker.kafka.api.records.TestClient.request;
import static io.ottla.broker.records.typed.TestSubjects.ORDER;
import static io.ottla.broker.records.typed.TestSubjects.STRING;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.records.typed.TestSubjects;
import io.ottla.broker.registry.format.WireFormat;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Header;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import java.nio.ByteBuffer;
import java.util.HexFormat;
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
class ProduceTypedTest {
  private static final String VALID = "00000000010e00";
  private static final String TRAILING = VALID + "00";
  private static final String OTHER_SUBJECT = "00000000020261";

  private final TestBroker broker = new TestBroker();
  private final TestClient client = new TestClient(broker);

  ProduceTypedTest() {
    broker.create("t", 2);
    broker.metadata.add(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    register("t-value", SchemaType.AVRO, ORDER);
    register("t-key", SchemaType.AVRO, STRING);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private void register(String subject, SchemaType type, String text) {
    change(TestSubjects.register(broker.image(), subject, type, text));
  }

  private void change(List<MetadataRecord> records) {
    broker.metadata.add(records.toArray(MetadataRecord[]::new));
  }

  private void set(String setting, String value) {
    broker.metadata.add(new ConfigRecord(ConfigResource.topic("t"), setting, value));
  }

  private static byte @Nullable [] bytes(@Nullable String hex) {
    return hex == null ? null : HexFormat.of().parseHex(hex);
  }

  private static ByteBuffer values(Compression codec, @Nullable String... values) {
    BatchBuilder builder = new BatchBuilder(100);
    for (String value : values) {
      builder.add(TestBroker.NOW, null, bytes(value), List.of());
    }
    return builder.build(codec);
  }

  private PartitionProduceResponse produce(@Nullable String key, @Nullable String value, Header... headers) {
    BatchBuilder builder = new BatchBuilder(100);
    builder.add(TestBroker.NOW, bytes(key), bytes(value), List.of(headers));
    return client.produce("t", builder.build(Compression.NONE));
  }

  @ParameterizedTest
  @EnumSource(value = Compression.class, names = "UNKNOWN", mode = EnumSource.Mode.EXCLUDE)
  void fullValidationReportsEachInvalidRecordAndAcceptsTombstones(Compression codec) {
    set("value.schema.validation", "full");
    PartitionProduceResponse response = client.produce("t",
        values(codec, VALID, TRAILING, null, "00000000010e02", OTHER_SUBJECT, "00000000630e00", "7b7d", "", VALID));
    assertThat(error(response)).isEqualTo(Errors.INVALID_RECORD);
    assertThat(response.recordErrors()).extracting(one -> one.batchIndex()).containsExactly(1, 3, 4, 5, 6, 7);
    assertThat(response.recordErrors().get(1).batchIndexErrorMessage()).contains("The value", "/note");
    assertThat(broker.rejectedBySchema).hasValue(9);
    assertThat(client.produce("t", values(codec, VALID, null)).baseOffset()).isZero();
  }

  @Test
  void idValidationChecksOnlyThatTheVersionIsLive() {
    set("confluent.value.schema.validation", "true");
    assertThat(error(produce("ff", TRAILING))).isEqualTo(Errors.NONE);
    assertThat(error(produce(null, OTHER_SUBJECT))).isEqualTo(Errors.INVALID_RECORD);
    change(TestSubjects.delete(broker.image(), "t-value", false));
    assertThat(error(produce(null, VALID))).isEqualTo(Errors.INVALID_RECORD);
  }

  @Test
  void keysAreValidatedOnTheirOwn() {
    set("key.schema.validation", "full");
    assertThat(error(produce(OTHER_SUBJECT, "ff"))).isEqualTo(Errors.NONE);
    assertThat(error(produce(null, "ff"))).isEqualTo(Errors.NONE);
    assertThat(produce(VALID, null).recordErrors().getFirst().batchIndexErrorMessage()).contains("The key", "t-key");
  }

  @Test
  void theHeaderTakesPrecedenceOverAPrefix() {
    set("value.schema.validation", "full");
    Header guid = new Header(WireFormat.VALUE_HEADER,
        WireFormat.header(broker.image().registry().schema(1).orElseThrow().guid(), List.of()));
    assertThat(error(produce(null, "0e00", guid))).isEqualTo(Errors.NONE);
    assertThat(error(produce(null, VALID, guid))).isEqualTo(Errors.INVALID_RECORD);
  }

  @Test
  void aRecordNameStrategyNeedsTheSubjectOfThatName() {
    set("value.schema.validation", "id");
    set("value.subject.name.strategy", "TOPIC_RECORD_NAME");
    register("shop.Order", SchemaType.AVRO, ORDER);
    assertThat(error(produce(null, VALID))).isEqualTo(Errors.INVALID_RECORD);
    register("t-shop.Order", SchemaType.AVRO, ORDER);
    assertThat(error(produce(null, VALID))).isEqualTo(Errors.NONE);
    assertThat(error(produce(null, OTHER_SUBJECT))).isEqualTo(Errors.INVALID_RECORD);
  }

  @Test
  void anErrorDoesNotQuoteASchemaThatTheClientMayNotRead() {
    broker.acls(TestBroker.acl(Permission.ALLOW, AclOperation.WRITE, PatternType.LITERAL, "t"));
    set("value.schema.validation", "full");
    set("value.subject.name.strategy", "RECORD_NAME");
    register("shop.Order", SchemaType.AVRO, TestSubjects.PAID_ORDER);
    assertThat(produce(null, "000000000307").recordErrors().getFirst().batchIndexErrorMessage()).contains("DESCRIBE")
        .doesNotContain("paid", "Order");
  }

  @Test
  void anUnknownIdIsRejectedOnlyAfterTheBrokerHasCaughtUp() {
    set("value.schema.validation", "full");
    broker.reachesController = false;
    assertThat(error(produce(null, VALID))).isEqualTo(Errors.NONE);
    assertThat(error(produce(null, "000000000302")).exception()).isInstanceOf(RetriableException.class);
    broker.reachesController = true;
    broker.onCatchUp = () -> register("t-value", SchemaType.AVRO, "\"long\"");
    assertThat(error(produce(null, "000000000302"))).isEqualTo(Errors.NONE);
  }

  @Test
  void validationDoesNotNeedTheEventLoop() {
    set("value.schema.validation", "full");
    assertThat(client.begin(request("t", values(Compression.NONE, TRAILING), values(Compression.NONE, VALID))).join())
        .extracting(TestClient::error).containsExactly(Errors.INVALID_RECORD, Errors.NONE);
  }

  @Test
  void aRetryOfABatchInTheLogSucceedsAfterTheTopicHasBecomeTyped() {
    client.produce("t", Batches.produced(5, 1, 0, 0, "old"));
    set("value.schema.validation", "full");
    assertThat(client.produce("t", Batches.produced(5, 1, 0, 0, "old")).baseOffset()).isZero();
    assertThat(error(client.produce("t", Batches.produced(5, 1, 0, 1, "new")))).isEqualTo(Errors.INVALID_RECORD);
    assertThat(broker.values("t")).containsExactly("old");
  }
}
