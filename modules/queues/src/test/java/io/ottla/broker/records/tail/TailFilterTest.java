package io.ottla.broker.records.tail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.queue.SimQueueBroker;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.records.decode.DecodeFixtures;
import io.ottla.broker.records.decode.DecodeMode;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.record.Record;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A tail must never pass a record that its filter has not tested. */
class TailFilterTest {
  private static final int PROTOBUF_ID = 2;
  private static final int UNAVAILABLE_ID = 3;
  private static final byte[] MISS = DecodeFixtures.order(1);
  private static final byte[] MATCH = DecodeFixtures.order(7);

  private final TailFilter filter = filter();

  private static TailFilter filter() {
    SimQueueBroker view = new SimQueueBroker(new QueueRules());
    view.change(DecodeFixtures.orderSchema("a").toArray(MetadataRecord[]::new));
    view.change(DecodeFixtures.schema("b", PROTOBUF_ID, SchemaType.PROTOBUF,
        "syntax = \"proto3\"; message Order { int64 id = 1; }").toArray(MetadataRecord[]::new));
    view.change(DecodeFixtures.schema("c", UNAVAILABLE_ID, SchemaType.AVRO, "\"int\"").toArray(MetadataRecord[]::new));
    Decodings decodings = new Decodings(view, RegisteredSchemas.of(view), (_, id) -> {
      if (id == UNAVAILABLE_ID) {
        throw ErrorCode.CONTROLLER_NOT_AVAILABLE.exception("The ACLs may be out of date.");
      }
      return true;
    });
    return new TailFilter(RecordFilter.parse("value.id > 5"),
        decodings.forReader(Caller.user("amy", "10.0.0.1"), DecodeMode.ALWAYS), false, _ -> {});
  }

  private static PartitionRecords part(int partition, byte[]... values) {
    return new PartitionRecords(partition,
        IntStream.range(0, values.length).mapToObj(i -> new Record(i, 0, null, values[i], List.of())).toList());
  }

  /** Returns the matching offsets and the next offset of each partition. */
  private String apply(long maxMatches, PartitionRecords... parts) {
    List<ReadPosition> next = List.of(parts).stream()
        .map(part -> new ReadPosition(part.partition(), new OffsetSpec.At(part.records().size()))).toList();
    TopicReadResult result = filter.apply("work",
        new TopicReadResult(new UUID(1, 1), List.of(parts), next, List.of(), null), maxMatches, HeldMemory.unlimited(),
        _ -> {});
    return result.records().stream().map(part -> part.records().stream().map(Record::offset).toList()).toList()
        + " next " + result.next().stream().map(at -> ((OffsetSpec.At) at.from()).offset()).toList();
  }

  @Test
  void avroAndProtobufAreTestedDecoded() {
    assertThat(apply(9, part(0, MISS, MATCH, MISS),
        part(1, DecodeFixtures.framed(PROTOBUF_ID, 0, 8, 7), DecodeFixtures.framed(PROTOBUF_ID, 0, 8, 1))))
        .isEqualTo("[[1], [0]] next [3, 2]");
  }

  @Test
  void theLastWantedMatchEndsEveryPartition() {
    assertThat(apply(1, part(0, MISS, MATCH, MISS), part(1, MISS, MATCH))).isEqualTo("[[1], []] next [2, 0]");
  }

  @Test
  void aTemporaryFailureEndsThePageBeforeItsRecordOrFailsAnEmptyPage() {
    byte[] later = DecodeFixtures.framed(UNAVAILABLE_ID, 2);
    assertThat(apply(9, part(0, MISS, later, MATCH), part(1, MATCH))).isEqualTo("[[], []] next [1, 0]");
    assertThatThrownBy(() -> apply(9, part(0, later))).isInstanceOf(OttlaException.class);
  }
}
