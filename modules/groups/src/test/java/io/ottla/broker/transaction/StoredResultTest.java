package io.ottla.broker.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.produce.GuardedRouting;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.records.produce.RequestMarker;
import io.ottla.broker.transaction.core.AtomicWrite;
import io.ottla.common.record.TimestampRules;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StoredResultTest {
  private static GuardedRouting routing(List<ProducerRecord> records) {
    return new GuardedRouting(ProducerRecords.of(records),
        RequestMarker.of(new ProduceGuard(new ProduceGuard.IdempotencyKey("k", 1), null), List.of(), 0));
  }

  private static ProducerRecord record(@Nullable Integer partition, @Nullable String key) {
    return new ProducerRecord(partition, null, key == null ? null : key.getBytes(UTF_8), null, List.of());
  }

  /** Coordinators keep these texts across upgrades. */
  @Test
  void theStoredFormatDoesNotChange() {
    List<String> topics = List.of("a", "b", "a", "a", "b");
    GuardedRouting routing =
        routing(List.of(record(1, null), record(null, "alice"), record(1, null), record(1, null), record(null, null)));
    RecordResults results = StoredResult.decode("1;2,14;0:a,1:0,2:zz,1:7", topics, routing);
    assertThat(IntStream.range(0, 5).mapToObj(i -> results.partition(i) + "@" + results.offset(i)))
        .containsExactly("1@10", "29@0", "1@11", "1@1295", "23@7");
    assertThat(StoredResult.encode(topics, List.of(2, 40), results)).isEqualTo("1;2,14;0:a,1:0,2:zz,1:7");
    assertThat(StoredResult.withKeySchemas("1;2,14;0:a", List.of(0, 0))).isEqualTo("1;2,14;0:a");
    assertThat(StoredResult.withKeySchemas("1;2,14;0:a", List.of(0, 37))).isEqualTo("1;2,14;0:a;0,11");
    assertThat(StoredResult.keySchemas("1;2,14;0:a;0,11", List.of("a", "b"))).isEqualTo(Map.of("a", 0, "b", 37));
  }

  @Test
  void everyResultIsRestored() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      List<String> topics = random.ints(random.nextInt(60), 0, 4).mapToObj(n -> "t" + n).toList();
      GuardedRouting routing = routing(topics.stream()
          .map(_ -> record(random.nextInt(4) == 0 ? 0 : null, random.nextBoolean() ? "k" + random.nextInt(9) : null))
          .toList());
      Map<String, Integer> counts = new LinkedHashMap<>();
      Map<String, Long> ends = new HashMap<>();
      RecordResults results = new RecordResults(topics.size());
      for (int i = 0; i < topics.size(); i++) {
        int count = counts.computeIfAbsent(topics.get(i), _ -> 1 + random.nextInt(5));
        int partition = routing.partition(i, count, count);
        results.written(i, partition,
            ends.merge(topics.get(i) + partition, random.nextInt(4) == 0 ? random.nextLong(1, 1L << 40) : 1, Long::sum),
            TimestampRules.NONE);
      }
      String stored = StoredResult.encode(topics, List.copyOf(counts.values()), results);
      assertThat(StoredResult.decode(stored, topics, routing)).as("seed %d", seed).containsExactlyElementsOf(results);
    }
  }

  @Test
  void theResultOfTheMostTopicsWithHugeOffsetsFitsIntoTheCoordinatorsLimit() {
    int count = AtomicWriteCommand.MAX_PARTITIONS;
    RecordResults results = new RecordResults(count);
    IntStream.range(0, count).forEach(i -> results.written(i, 0, Long.MAX_VALUE, 0));
    assertThat(StoredResult.encode(IntStream.range(0, count).mapToObj(i -> "t" + i).toList(),
        Collections.nCopies(count, 1_000_000), results)).hasSizeLessThan(AtomicWrite.MAX_RESULT_LENGTH);
  }
}
