package io.ottla.broker.records.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.broker.records.typed.SchemaSelector;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.records.typed.SelectedSchema;
import io.ottla.broker.records.typed.TestSubjects;
import io.ottla.broker.registry.SchemaClient;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.metadata.settings.SubjectNameStrategy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retries with an idempotency key while the schemas and the settings of the topic change. */
class TypedRetryTest {
  private static final String KEYS = "orders-key";
  private static final String VALIDATION = "key.schema.validation";
  private static final Encoding JSON = new Encoding(Encoding.Input.JSON, null, null);

  @TempDir
  private Path root;
  private SingleBroker broker;
  private int versions;

  @BeforeEach
  void start() throws Exception {
    broker = new SingleBroker(root);
    broker.recreate(4);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private void addVersion(String subject) {
    broker.change(TestSubjects.register(broker.image(), subject, SchemaType.AVRO,
        "{\"type\":\"int\",\"n\":" + ++versions + "}"));
  }

  private void deleteKeySubject(boolean permanent) {
    broker.change(TestSubjects.delete(broker.image(), KEYS, permanent));
  }

  private static RecordResults produce(RecordGateway gateway, String key, int records) {
    List<ProducerRecord> all = IntStream.range(0, records).mapToObj(i -> Integer.toString(i).getBytes(UTF_8))
        .map(number -> new ProducerRecord(null, 1L, number, number, List.of())).toList();
    return RecordResults.of(gateway.produce(new ProduceCommand(SingleBroker.TOPIC, all, Acks.ALL, 60_000)
        .withEncodings(new RecordEncodings(_ -> JSON, _ -> JSON, null, _ -> {}, SchemaClient.INTERNAL))
        .guardedBy(new ProduceGuard(new ProduceGuard.IdempotencyKey(key, records), null)), HeldMemory.unlimited()));
  }

  private RecordResults produce(String key, int records) {
    return produce(broker.gateway(), key, records);
  }

  private static @Nullable Integer schemaId(RecordResults results, RecordPart part) {
    SelectedSchema schema = Objects.requireNonNull(results.encoded()).firstSchema(part);
    return schema == null ? null : schema.id();
  }

  @Test
  void aRetryIsAReplayAfterEveryChangeOfTheKeysEncoding() {
    Map<String, RecordResults> originals = new HashMap<>();
    List<Runnable> changes = List.of(() -> addVersion(KEYS), () -> broker.set(VALIDATION, "id"),
        () -> IntStream.range(0, 5).forEach(_ -> addVersion(KEYS)), () -> broker.grow(5, System.currentTimeMillis()),
        () -> broker.set("key.schema.version", "2"), () -> addVersion(KEYS),
        () -> broker.set("key.schema.version", "latest"),
        () -> broker.set(VALIDATION, "none"), () -> broker.set(VALIDATION, "full"),
        () -> broker.set("key.subject.name.strategy", "RECORD_NAME"), () -> deleteKeySubject(false));
    for (Runnable change : changes) {
      // A single record shares no partition with most of its other encodings.
      if (broker.topic().typing().key().strategy() == SubjectNameStrategy.TOPIC_NAME) {
        originals.put("k" + originals.size(), produce("k" + originals.size(), 1));
      }
      change.run();
      originals.forEach((key, original) -> assertThat(produce(key, 1)).as(key).isEqualTo(original));
    }
    assertThat(broker.records()).hasSize(originals.size());
  }

  @Test
  void aRetryWritesTheMissingRecordsWithTheOriginalKeySchema() {
    addVersion(KEYS);
    broker.set(VALIDATION, "full");
    broker.appendsToReject.set(1);
    assertThat(produce("k", 12)).hasAtLeastOneElementOfType(RecordResult.Failed.class);
    addVersion(KEYS);
    assertThat(produce("k", 12)).hasOnlyElementsOfType(RecordResult.Written.class);
    assertThat(broker.records()).hasSize(12).allMatch(record -> Objects.requireNonNull(record.key())[4] == 1);
  }

  @Test
  void aRetryIsRejectedIfItsKeySchemaIsGoneOrAPartitionIsUnavailable() {
    addVersion(KEYS);
    broker.set(VALIDATION, "id");
    int partition = produce("k", 1).partition(0);
    assertThatThrownBy(() -> produce("k", 2)).isInstanceOf(KeyRejection.class);
    deleteKeySubject(false);
    deleteKeySubject(true);
    addVersion(KEYS);
    assertThatThrownBy(() -> produce("k", 1)).isInstanceOf(KeyRejection.class).hasMessageContaining("key schema");
    broker.failing.put(partition, ErrorCode.NOT_AUTHORIZED);
    assertThatThrownBy(() -> produce("k", 1)).isInstanceOf(OttlaException.class).hasMessageContaining("injected");
    assertThat(broker.records()).hasSize(1);
  }

  @Test
  void anAttemptWithAnOutdatedEncodingIsFenced() {
    addVersion(KEYS);
    MetadataImage untyped = broker.image();
    broker.set(VALIDATION, "id");
    MetadataImage firstVersion = broker.image();
    addVersion(KEYS);
    produce("k", 12);

    assertThat(List.of(produce(broker.gateway(untyped), "k", 12), produce(broker.gateway(firstVersion), "new", 12)))
        .allSatisfy(results -> assertThat(results).allMatch(
            one -> one instanceof RecordResult.Failed failed && failed.code() == ErrorCode.STALE_PARTITION_COUNT));
    assertThat(broker.records()).hasSize(12);
  }

  @Test
  void aChangeOfTheKeyVersionFencesEarlierAttempts() {
    addVersion(KEYS);
    addVersion(KEYS);
    broker.set(VALIDATION, "id");
    MetadataImage before = broker.image();
    broker.set("key.schema.version", "1");
    assertThat(produce(broker.gateway(before), "k", 12)).hasOnlyElementsOfType(RecordResult.Failed.class);
    assertThat(schemaId(produce("k", 12), RecordPart.KEY)).isEqualTo(1);
    assertThat(broker.records()).hasSize(12);
  }

  @Test
  void aNewVersionThatIsRegisteredDuringARequestDoesNotMoveItsKeys() {
    broker.change(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_5)));
    addVersion(KEYS);
    broker.set(VALIDATION, "id");
    TopicImage unpinned = broker.topic();
    addVersion(KEYS);

    SchemaSelector selector = new SchemaSelector(RegisteredSchemas.of(new FixedView(1, 1, broker.image())),
        new RecordEncodings(_ -> JSON, _ -> JSON, null, _ -> {}, SchemaClient.INTERNAL));

    assertThat(selector.select(unpinned, RecordPart.KEY, JSON).id()).isOne();
    assertThat(schemaId(produce("k", 12), RecordPart.KEY)).isOne();
  }

  @Test
  void keysThatWereNeverTypedCostNoLookupAndIgnoreTheirSubject() {
    MetadataImage before = broker.image();
    addVersion(KEYS);
    addVersion("orders-value");
    assertThat(produce(broker.gateway(before), "a", 3)).hasOnlyElementsOfType(RecordResult.Written.class);
    broker.set("value.schema.validation", "full");
    assertThat(produce("b", 3)).hasOnlyElementsOfType(RecordResult.Written.class);
    assertThat(broker.lookups).hasValue(0);
  }

  @Test
  void aChangeIsRecentForTheLengthOfTheWindow() {
    AtomicLong clock = new AtomicLong();
    KeyChanges changes = new KeyChanges(clock::get);
    KeyFence fence = new KeyFence(0, KEYS);
    for (int round = 0; round < 2; round++) {
      addVersion(KEYS);
      assertThat(changes.isRecent(broker.image(), broker.topic(), fence)).isTrue();
      addVersion("other");
      clock.addAndGet(86_400_000 + GuardedRouting.HISTORY_MARGIN_MS - 1);
      assertThat(changes.isRecent(broker.image(), broker.topic(), fence)).isTrue();
      clock.addAndGet(1);
      assertThat(changes.isRecent(broker.image(), broker.topic(), fence)).isFalse();
    }
  }

  @Test
  void aBrokerCatchesUpBeforeItRejectsARecordWithItsLatestVersion() {
    for (String part : List.of("key", "value")) {
      broker.change(TestSubjects.register(broker.image(), "orders-" + part, SchemaType.AVRO, "\"boolean\""));
      broker.set(part + ".schema.validation", "full");
    }
    AtomicLong catchUps = new AtomicLong();
    broker.onCatchUp = () -> {
      catchUps.incrementAndGet();
      addVersion(KEYS);
      addVersion("orders-value");
      return true;
    };

    RecordResults results = produce("k", 3);
    assertThat(results).hasOnlyElementsOfType(RecordResult.Written.class);
    assertThat(schemaId(results, RecordPart.VALUE)).isEqualTo(3);
    assertThat(produce("k", 3)).isEqualTo(results);
    assertThat(catchUps).hasValue(1);
  }

  @Test
  void ifTheCatchUpFailsOnlyAReplaySucceeds() {
    addVersion("orders-value");
    broker.set("value.schema.validation", "full");
    RecordResults original = produce("k", 3);
    broker.change(TestSubjects.delete(broker.image(), "orders-value", false));
    broker.change(TestSubjects.register(broker.image(), "orders-value", SchemaType.AVRO, "\"boolean\""));
    broker.onCatchUp = () -> false;

    assertThat(produce("k", 3)).isEqualTo(original);
    assertThatThrownBy(() -> produce("new", 3)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.CONTROLLER_NOT_AVAILABLE));
    assertThat(broker.records()).hasSize(3);
  }

  @Test
  void aLookupForPlainKeysNeedsNoUnrelatedMetadata() {
    addVersion("orders-value");
    broker.grow(5, System.currentTimeMillis());
    for (String validation : List.of("none", "full")) {
      broker.set("value.schema.validation", validation);
      broker.changeAheadOfLeaders(TestSubjects.register(broker.image(), validation, SchemaType.AVRO, "\"long\""));
      broker.lookups.set(0);
      assertThat(produce(validation, 12)).hasOnlyElementsOfType(RecordResult.Written.class);
      assertThat(broker.lookups).hasPositiveValue();
    }
  }

  @Test
  void eachSubjectHasItsOwnWindowAndAnEvictedSubjectIsRecent() {
    AtomicLong clock = new AtomicLong();
    KeyChanges changes = new KeyChanges(clock::get);
    Predicate<String> recent = subject -> changes.isRecent(broker.image(), broker.topic(), new KeyFence(0, subject));
    List<String> subjects = List.of("a", "b");
    subjects.forEach(this::addVersion);
    assertThat(subjects).allMatch(recent);
    clock.addAndGet(86_400_000 + GuardedRouting.HISTORY_MARGIN_MS);
    assertThat(subjects).noneMatch(recent);
    assertThat(IntStream.range(0, KeyChanges.MAX_ENTRIES).mapToObj(Integer::toString)).allMatch(recent);
    assertThat(subjects).allMatch(recent);
  }

  @Test
  void aReplayReportsTheSchemasOfTheOriginal() {
    produce("plain", 2);
    for (String part : List.of("key", "value")) {
      addVersion("orders-" + part);
      broker.set(part + ".schema.validation", "full");
    }
    produce("typed", 2);
    addVersion(KEYS);
    addVersion("orders-value");

    RecordResults typed = produce("typed", 2);
    assertThat(schemaId(typed, RecordPart.KEY)).isEqualTo(1);
    assertThat(Objects.requireNonNull(typed.encoded()).schema(1, RecordPart.VALUE))
        .isEqualTo(new SelectedSchema(2, SchemaType.AVRO, List.of(), "orders-value", 1));
    assertThat(schemaId(produce("plain", 2), RecordPart.VALUE)).isNull();
  }
}
