package io.ottla.broker.http.api.records.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.records.read.RecordFormat;
import io.ottla.broker.http.api.records.read.RecordsJson;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.storage.NioLogDirectory;
import io.ottla.common.config.Dialect;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.time.MonotonicClock;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the bytes that the produce and read paths allocate per record, with an 11-byte key and a 100-byte value. The
 * results do not depend on the machine's load, and escape analysis can only lower them. A path may allocate 1.3 times
 * its recorded baseline. Update the baseline when a path allocates less; raise it only if the benefit justifies the
 * cost.
 */
class AllocationTest {
  private static final ClientListener LISTENER = new ClientListener(Dialect.CONFLUENT, null);
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int RECORDS = 100;
  private static final int ROUNDS = 20;
  private static final long NOW = 1_700_000_000_000L;
  private static final byte[] KEY = "\"user-1234\"".getBytes(UTF_8);
  private static final byte[] VALUE = ("{\"amount\":12,\"text\":\"" + "x".repeat(77) + "\"}").getBytes(UTF_8);

  /**
   * Runs an operation on 100 records many times, and checks the bytes that it allocates.
   *
   * @param counted the baseline, in bytes per record
   */
  private static void expect(int counted, String what, Runnable action) {
    long least = Long.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      long before = THREADS.getTotalThreadAllocatedBytes(); // other threads build the batches
      action.run();
      least = Math.min(least, THREADS.getTotalThreadAllocatedBytes() - before);
    }
    assertThat(least / RECORDS).as("bytes allocated to " + what + " a record").isLessThanOrEqualTo(counted * 13L / 10);
  }

  private static byte[] body(String key, String value) {
    String record = "{\"key\":" + key + ",\"value\":" + value + "}";
    return ("{\"records\":[" + (record + ",").repeat(RECORDS - 1) + record + "]}").getBytes(UTF_8);
  }

  private static String base64(byte[] bytes) {
    return '"' + Base64.getEncoder().encodeToString(bytes) + '"';
  }

  private static void parse(int counted, EmbeddedFormat format, byte[] body) {
    List<byte[]> bodies = new ArrayList<>(Stream.generate(body::clone).limit(ROUNDS).toList());
    expect(counted, "parse " + format,
        () -> ProduceParser.parse(bodies.removeLast(), new EnvelopeFormat(format, null), false, null, true, RECORDS,
            ProduceParserTest.DELAYS, HeldMemory.unlimited()));
  }

  @Test
  void aProduceBodyIsParsed() {
    parse(61, EmbeddedFormat.JSON, body(new String(KEY, UTF_8), new String(VALUE, UTF_8)));
    parse(642, EmbeddedFormat.BINARY, body(base64(KEY), base64(VALUE)));
  }

  /** Covers partitioning, building the batch, and the response. The leader is a stub that accepts every batch. */
  @Test
  void parsedRecordsBecomeABatch() {
    PartitionService leader = new PartitionService() {
      @Override
      public CompletableFuture<AppendOutcome> append(TopicIdPartition partition, ByteBuffer batch, int acks,
          long timeoutMs) {
        return CompletableFuture.completedFuture(new AppendOutcome.Ok(0, 0, 0, new AssignedTimestamp(NOW, false)));
      }

      @Override
      public CompletableFuture<ReadOutcome> read(TopicIdPartition partition, OffsetSpec from, Isolation isolation,
          int maxBytes,
          int minBytes, long maxWaitMs, HeldMemory memory) {
        throw new UnsupportedOperationException();
      }

      @Override
      public long deleteRecords(TopicIdPartition partition, long offset) {
        throw new UnsupportedOperationException();
      }
    };
    ClusterRecordGateway gateway = new ClusterRecordGateway(new FixedView(1, 1, oneTopic()), () -> leader,
        (_, _) -> leader,
        MonotonicClock.system(), GatewayLimits.standard(1 << 20), () -> OptionalLong.of(8), _ -> {}, EventLoop.NONE);
    List<ProducerRecord> records = ProduceParser.parse(body(new String(KEY, UTF_8), new String(VALUE, UTF_8)),
        new EnvelopeFormat(EmbeddedFormat.JSON, null), false, null, true, RECORDS, ProduceParserTest.DELAYS,
        HeldMemory.unlimited());
    ProduceCommand command = new ProduceCommand("orders", records, Acks.ALL, 10_000);
    expect(315, "produce", () -> ProduceJson.of(gateway.produce(command, HeldMemory.unlimited()), LISTENER));
  }

  private static MetadataImage oneTopic() {
    MetadataImage broker = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1, List.of(new MetadataRecord.RegisterBroker(1,
        new UUID(1, 2), List.of(new UUID(1, 3)), List.of(), null, new TreeMap<>())));
    return MetadataDelta.apply(broker, 2, 1, List.of(MetadataRecord.BrokerChange.unfence(1, 1),
        new MetadataRecord.TopicRecord(new UUID(1, 1), "orders"),
        new MetadataRecord.PartitionRecord(new UUID(1, 1), 0,
            PartitionState.created(List.of(1), List.of(1), List.of(PartitionState.UNASSIGNED_DIRECTORY)))));
  }

  private static ByteBuffer batch() {
    BatchBuilder builder = new BatchBuilder(RECORDS * (KEY.length + VALUE.length + 20));
    for (int i = 0; i < RECORDS; i++) {
      builder.add(NOW, KEY, VALUE, List.of());
    }
    return builder.build();
  }

  @Test
  void aBatchIsAppendedAndRead(@TempDir Path root) throws Exception {
    TopicIdPartition id = new TopicIdPartition(new UUID(1, 1), 0);
    try (LogStore store = new LogStore(NioLogDirectory.open(root, "c", 1, new UUID(9, 9)),
        new LogConfig(1 << 24, 4096, AppendLimits.DEFAULT))) {
      store.start();
      PartitionLog log = store.create(new PartitionMetadata(id, "t", new UUID(2, 2)));
      log.startEpoch(1);
      ByteBuffer batch = batch();
      // An append keeps one copy of the batch, which saves each follower the read below.
      expect(129, "append", () -> log.appender().appendAsLeader(batch, 1, NOW));
      expect(170, "read", () -> log.reader().verified(log.reader().read(0, 1, RECORDS)));
      ByteBuffer stored = log.reader().verified(log.reader().read(0, 1, RECORDS));
      expect(209, "take out", () -> RecordBatches.records(stored, 0, RECORDS));
      expect(230, "pack", () -> {
        PackedRecords.Builder page = new PackedRecords.Builder();
        RecordBatches.visit(stored, 0, RECORDS, RecordMemory.UNLIMITED, cursor -> {
          page.add(cursor, cursor.headers());
          return true;
        });
      });
    }
  }

  @Test
  void aResponseIsWritten() {
    List<Record> records = new ArrayList<>();
    for (int i = 0; i < RECORDS; i++) {
      records.add(new Record(i, NOW, KEY, VALUE, List.of()));
    }
    List<PartitionRecords> parts = List.of(new PartitionRecords(0, records));
    Map<EmbeddedFormat, Integer> counted = Map.of(EmbeddedFormat.JSON, 247, EmbeddedFormat.TEXT, 247,
        EmbeddedFormat.BINARY, 594, EmbeddedFormat.AUTO, 991);
    counted.forEach((format, bytes) -> expect(bytes, "write " + format,
        () -> {
          try {
            RecordsJson.of("orders", parts, new RecordFormat(format, true, _ -> false), null, HeldMemory.unlimited())
                .writeTo(OutputStream.nullOutputStream());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }));
  }
}
