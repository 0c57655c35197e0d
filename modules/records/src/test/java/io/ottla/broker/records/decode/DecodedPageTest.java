package io.ottla.broker.records.decode;

import static io.ottla.broker.records.decode.DecodeFixtures.ORDER_ID;
import static io.ottla.broker.records.decode.DecodeFixtures.framed;
import static io.ottla.broker.records.decode.DecodeFixtures.order;
import static io.ottla.broker.records.decode.DecodeFixtures.orderJson;
import static io.ottla.broker.records.decode.DecodeFixtures.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.format.WireFormat;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.common.security.Caller;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class DecodedPageTest {
  private static final String TYPED = "typed";
  private static final String UNTYPED = "untyped";

  private final View view = new View();
  private final MemoryBudget budget = new MemoryBudget(64 << 20);
  private final HeldMemory memory = budget.open(MemoryUse.READ);
  private boolean mayRead = true;
  private final Decodings decodings = new Decodings(view, RegisteredSchemas.of(view), (_, _) -> mayRead);

  private static final class View implements BrokerView {
    private MetadataImage image = MetadataImage.EMPTY;
    /** The records that this broker applies only when it catches up. */
    private final List<MetadataRecord> pending = new ArrayList<>();
    private boolean reachable = true;
    private int catchUps;

    void change(List<MetadataRecord> records) {
      image = MetadataDelta.apply(image, image.index() + 1, 1, records);
    }

    @Override
    public boolean catchUp(Duration timeout) {
      catchUps++;
      if (reachable && !pending.isEmpty()) {
        change(List.copyOf(pending));
        pending.clear();
      }
      return reachable;
    }

    @Override
    public int brokerId() {
      return 1;
    }

    @Override
    public long brokerEpoch() {
      return 1;
    }

    @Override
    public String clusterId() {
      return "c";
    }

    @Override
    public MetadataImage image() {
      return image;
    }

    @Override
    public boolean awaitIndex(long index, Duration timeout) {
      return true;
    }
  }

  DecodedPageTest() {
    List<UUID> directories = List.of(new UUID(1, 1));
    view.change(List.of(new MetadataRecord.RegisterBroker(1, new UUID(0, 1), directories, List.of(), null,
        new TreeMap<>()), MetadataRecord.BrokerChange.unfence(1, 1),
        new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4)));
    for (String name : List.of(TYPED, UNTYPED)) {
      UUID id = UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
      view.change(List.of(new MetadataRecord.TopicRecord(id, name),
          new MetadataRecord.PartitionRecord(id, 0, PartitionState.created(List.of(1), List.of(1), directories))));
    }
    view.change(List.of(DecodeFixtures.typed(TYPED)));
    view.change(DecodeFixtures.orderSchema("typed-value"));
  }

  private Decoding decoding(DecodeMode mode) {
    return decodings.forReader(new Caller("User:amy", Set.of(), "127.0.0.1"), mode);
  }

  private DecodedPage page(DecodeMode mode) {
    return decoding(mode).page(1 << 20, memory);
  }

  private static PartitionRecords part(int partition, byte[]... values) {
    return new PartitionRecords(partition,
        IntStream.range(0, values.length).mapToObj(i -> new Record(i, 0, null, values[i], List.of())).toList());
  }

  private static List<String> values(DecodedPage page, String topic, byte[]... values) {
    return requireNonNull(page.add(topic, part(0, values))).stream().map(one -> text(one.value())).toList();
  }

  private static void assertFails(ErrorCode code, ThrowingCallable action) {
    assertThatThrownBy(action).isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void aRecordThatCannotBeDecodedDoesNotEndThePage() {
    assertThat(values(page(DecodeMode.TYPED), TYPED, "{}".getBytes(UTF_8), framed(ORDER_ID, 2, 2), framed(9), order(7)))
        .satisfiesExactly(one -> assertThat(one).contains("no schema id"),
            one -> assertThat(one).startsWith("Cannot decode the data with schema 1"),
            one -> assertThat(one).isEqualTo("The registry has no schema with the id 9."),
            one -> assertThat(one).isEqualTo(orderJson(7)));
  }

  @Test
  void theModeSelectsTheFields() {
    PartitionRecords records = new PartitionRecords(0, List.of(new Record(0, 0, order(1), order(2), List.of()),
        new Record(1, 0, "k".getBytes(UTF_8), null, List.of())));
    assertThat(page(DecodeMode.TYPED).add(UNTYPED, records)).isNull();
    assertThat(page(DecodeMode.NEVER).add(TYPED, records)).isNull();
    assertThat(page(DecodeMode.TYPED).add(TYPED, records)).map(one -> text(one.key()) + " " + text(one.value()))
        .containsExactly("stored " + orderJson(2), "stored stored");
    assertThat(page(DecodeMode.ALWAYS).add(UNTYPED, records)).map(one -> text(one.key()))
        .containsExactly(orderJson(1), "stored");
    assertThat(values(page(DecodeMode.DETECT), UNTYPED, "{}".getBytes(UTF_8))).containsExactly("stored");
  }

  @Test
  void aHeaderOrASoftDeletedVersionNamesTheSchema() {
    view.change(List.of(new MetadataRecord.DeleteSubjectVersions("typed-value", List.of(1), false)));
    Header header = new Header(WireFormat.VALUE_HEADER, WireFormat.header(DecodeFixtures.guid(ORDER_ID), List.of()));
    assertThat(page(DecodeMode.TYPED).add(TYPED,
        new PartitionRecords(0, List.of(new Record(0, 0, null, new byte[] {6, 0}, List.of(header))))))
        .map(one -> text(one.value())).containsExactly("{\"id\":3,\"note\":null}");
  }

  @Test
  void aPageCatchesUpOnceForAllUnknownIds() {
    view.pending.addAll(DecodeFixtures.schema("new", 2, SchemaType.AVRO, "\"int\""));
    assertThat(values(page(DecodeMode.TYPED), TYPED, framed(2, 10), framed(3), framed(4)).getFirst()).isEqualTo("5");
    assertThat(view.catchUps).isOne();
  }

  @Test
  void anIdThatCannotBeResolvedDelaysOnlyDataThatMustHaveASchema() {
    view.reachable = false;
    assertThat(values(page(DecodeMode.TYPED), TYPED, order(1), framed(2, 10))).containsExactly(orderJson(1));
    assertFails(ErrorCode.CONTROLLER_NOT_AVAILABLE, () -> values(page(DecodeMode.TYPED), TYPED, framed(2, 10)));
    assertFails(ErrorCode.CONTROLLER_NOT_AVAILABLE, () -> values(page(DecodeMode.ALWAYS), UNTYPED, framed(2, 10)));

    view.catchUps = 0;
    Decoding stream = decoding(DecodeMode.DETECT);
    for (int i = 0; i < 3; i++) {
      assertThat(values(stream.page(100, memory), UNTYPED, framed(2, 10))).containsExactly("stored");
    }
    assertThat(view.catchUps).isOne();
  }

  @Test
  void aKeyThatIsABinaryNumberIsNoError() {
    List<Record> records = LongStream.of(7, 1_700_000_000_000L)
        .mapToObj(key -> new Record(key, 0, ByteBuffer.allocate(8).putLong(key).array(), order(1), List.of())).toList();
    assertThat(page(DecodeMode.AVRO).add(UNTYPED, new PartitionRecords(0, records))).map(one -> text(one.key()))
        .containsExactly("stored", "stored");
  }

  @Test
  void aMissingPermissionDoesNotEndThePage() {
    mayRead = false;
    for (DecodeMode mode : List.of(DecodeMode.TYPED, DecodeMode.AVRO)) {
      assertThat(values(page(mode), TYPED, order(1), order(2))).hasSize(2)
          .allMatch(one -> one.startsWith("Not authorized"));
    }
  }

  @Test
  void theLimitAppliesToTheDecodedBytesOfAllPartitions() {
    assertThat(values(decoding(DecodeMode.TYPED).page(1, memory), TYPED, order(1), order(2))).hasSize(1);
    DecodedPage page = decoding(DecodeMode.TYPED).page(3 * orderJson(1).length(), memory);
    assertThat(page.add(TYPED, part(0, order(1), order(2)))).hasSize(2);
    assertThat(page.add(TYPED, part(1, order(3), order(4)))).hasSize(1);
    assertThat(page.add(TYPED, part(2, order(5)))).isEmpty();
  }

  @Test
  void aRepeatedPageKeepsItsResultsAfterARevocation() {
    DecodedPage page = page(DecodeMode.AVRO);
    page.add(TYPED, part(0, order(1)));
    page.add(TYPED, part(1, order(2), order(3)));
    mayRead = false;
    page.repeat();
    assertThat(page.add(TYPED, part(1, order(2)))).map(one -> text(one.value()))
        .containsExactly("{\"id\":2,\"note\":{\"string\":\"x\"}}");
  }

  @Test
  void theResultsAreChargedAndLowMemoryEndsThePage() {
    byte[][] many = IntStream.range(0, 10_000).mapToObj(_ -> order(1)).toArray(byte[][]::new);
    DecodedPage page = page(DecodeMode.TYPED);
    assertThat(values(page, TYPED, many)).hasSize(many.length);
    assertThat(memory.bytes()).isGreaterThan((long) many.length * orderJson(1).length());
    page.release();
    assertThat(memory.bytes()).isZero();

    try (HeldMemory others = budget.open(MemoryUse.READ)) {
      others.hold(others.available());
      assertThat(values(page(DecodeMode.TYPED), TYPED, many)).hasSizeBetween(1, many.length - 1)
          .containsOnly(orderJson(1));
      others.holdAnyway(budget.limit());
      assertFails(ErrorCode.BUSY, () -> values(page(DecodeMode.TYPED), TYPED, order(1)));
    }
  }

  @Test
  void aPageLeavesMemoryForItsResponse() {
    view.change(DecodeFixtures.wideSchema("wide", 2));
    byte[][] many = IntStream.range(0, 500).mapToObj(_ -> DecodeFixtures.wide(2, 10)).toArray(byte[][]::new);
    try (HeldMemory small = new MemoryBudget(4 << 20).open(MemoryUse.READ)) {
      assertThat(values(decoding(DecodeMode.TYPED).page(Integer.MAX_VALUE, small), TYPED, many)).hasSizeGreaterThan(1);
      assertThat(small.bytes()).isLessThan(small.largest() / 4);
    }
  }

  @Test
  void aValueThatNeverFitsIntoTheMemoryDoesNotEndThePage() {
    view.change(DecodeFixtures.wideSchema("wide", 2));
    try (HeldMemory small = new MemoryBudget(4 << 20).open(MemoryUse.READ)) {
      assertThat(values(decoding(DecodeMode.TYPED).page(9_000, small), TYPED, DecodeFixtures.wide(2, 1_000), order(1)))
          .satisfiesExactly(one -> assertThat(one).contains("is larger than"),
              one -> assertThat(one).isEqualTo(orderJson(1)));
      small.hold(small.largest() / 10 * 9); // the stored records of a very large batch
      assertThat(values(decoding(DecodeMode.TYPED).page(9_000, small), TYPED, DecodeFixtures.wide(2, 300), order(1)))
          .satisfiesExactly(one -> assertThat(one).contains("memory limit of one request"),
              one -> assertThat(one).isEqualTo(orderJson(1)));
    }
  }

  @Test
  void valuesThatExpandWithoutBoundFailAndNeverBlockTheReader() {
    view.change(DecodeFixtures.schema("nulls", 2, SchemaType.AVRO, "{\"type\":\"array\",\"items\":\"null\"}"));
    byte[] billionNulls = framed(2, 0x80, 0xa8, 0xd6, 0xb9, 0x07, 0);
    assertThat(values(page(DecodeMode.TYPED), TYPED, billionNulls, billionNulls, billionNulls)).isNotEmpty()
        .allMatch(one -> one.startsWith("Cannot decode"));
  }
}
