package io.ottla.common.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Records without a time get the leader's, all of them if the topic says so, and the field's own library agrees (P6).
 */
class LeaderTimeTest {
  private static final long NOW = 1_700_000_000_000L;

  private static ByteBuffer batch(List<Record> records, Compression type) {
    BatchBuilder builder = new BatchBuilder(16);
    builder.leaderGivesTimes();
    builder.producer(7, (short) 2, 40);
    records.forEach(one -> builder.add(one.timestamp(), one.key(), one.value(), one.headers()));
    return builder.build(type);
  }

  private static List<Long> kafkasTimes(ByteBuffer bytes, TimestampType type) {
    List<Long> times = new ArrayList<>();
    for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
      batch.ensureValid();
      assertThat(batch.timestampType()).isEqualTo(type);
      assertThat(batch.producerId()).isEqualTo(7);
      assertThat(batch.baseSequence()).isEqualTo(40);
      batch.forEach(record -> times.add(record.timestamp()));
      assertThat(batch.maxTimestamp()).isEqualTo(times.stream().mapToLong(Long::longValue).max().orElseThrow());
    }
    return times;
  }

  @ParameterizedTest
  @EnumSource(value = Compression.class, mode = EnumSource.Mode.EXCLUDE, names = "UNKNOWN")
  void onlyRecordsWithoutATimeGetTheLeadersAndNothingElseChanges(Compression type) {
    for (int seed = 0; seed < 60; seed++) {
      Random random = new Random(seed);
      int withTime = seed % 3 == 0 ? 0 : seed % 3 == 1 ? 100 : 50;
      List<Record> sent = RandomRecords.list(random, 1 + random.nextInt(40)).stream()
          .map(one -> random.nextInt(100) < withTime
              ? one
              : new Record(one.offset(), -1, one.key(), one.value(), one.headers()))
          .toList();
      ByteBuffer before = batch(sent, type);
      ByteBuffer copy = ByteBuffer.allocate(before.remaining()).put(before.duplicate()).flip();

      ByteBuffer stored = LeaderTime.fill(before, NOW);

      List<Record> expected = sent.stream()
          .map(one -> one.timestamp() >= 0 ? one : new Record(one.offset(), NOW, one.key(), one.value(), one.headers()))
          .toList();
      assertThat(RecordBatches.records(stored, 0, Long.MAX_VALUE)).isEqualTo(expected);
      assertThat(kafkasTimes(stored, TimestampType.CREATE_TIME))
          .isEqualTo(expected.stream().map(Record::timestamp).toList());
      assertThat(BatchValidator.checkForAppend(stored, 0, stored.limit(), AppendLimits.DEFAULT, NOW))
          .isEqualTo(stored.limit());
      assertThat(before).as("another leader may get it as it was").isEqualTo(copy);
    }
  }

  @Test
  void aBatchWhoseRecordsHaveTheirTimesIsLeftAlone() {
    ByteBuffer batch = RandomRecords.batch(RandomRecords.list(new Random(1), 10));
    assertThat(LeaderTime.fill(batch, NOW)).isSameAs(batch);
  }

  @Test
  void appendTimeIsThatOfAllRecords() {
    for (Compression type : List.of(Compression.NONE, Compression.ZSTD)) {
      List<Record> sent = new ArrayList<>(RandomRecords.list(new Random(3), 30));
      sent.set(4, new Record(4, -1, null, null, List.of()));
      ByteBuffer batch = batch(sent, type);
      LeaderTime.stampAll(batch, 0, NOW + 5);
      assertThat(kafkasTimes(batch, TimestampType.LOG_APPEND_TIME)).hasSize(30).containsOnly(NOW + 5);
      assertThat(RecordBatches.records(batch, 0, Long.MAX_VALUE)).hasSize(30)
          .allMatch(one -> one.timestamp() == NOW + 5);
    }
  }

  @Test
  void eachRecordIsJudgedByTheLeadersClockAndTheRefusalSaysWhy() {
    AppendLimits limits = new AppendLimits(10_000, new TimestampRules(false, 1_000, 10), false);
    long[] times = {NOW - 1_001, NOW - 1_000, NOW, NOW + 10, NOW + 11, 0};
    BatchBuilder builder = new BatchBuilder(16);
    for (long time : times) {
      builder.add(time, null, null, List.of());
    }
    ByteBuffer batch = builder.build();
    assertThatThrownBy(() -> BatchValidator.checkForAppend(batch, 0, batch.limit(), limits, NOW))
        .isInstanceOfSatisfying(RecordsRejectedException.class, e -> {
          assertThat(e.code()).isEqualTo(ErrorCode.INVALID_TIMESTAMP);
          assertThat(e.records()).extracting(RecordError::index).containsExactly(0, 4, 5);
          assertThat(e.records().getFirst().message()).isEqualTo("The record's timestamp 1699999998999 "
              + "(2023-11-14T22:13:18.999Z) is 1001 ms before the clock of the partition's leader "
              + "(2023-11-14T22:13:20Z); message.timestamp.before.max.ms allows 1000.");
          assertThat(e.records().get(1).message()).contains("11 ms after", "message.timestamp.after.max.ms allows 10");
        });
    AppendLimits appendTime = new AppendLimits(10_000, new TimestampRules(true, 0, 0), false);
    assertThat(BatchValidator.checkForAppend(batch, 0, batch.limit(), appendTime, NOW)).isEqualTo(batch.limit());
  }
}
