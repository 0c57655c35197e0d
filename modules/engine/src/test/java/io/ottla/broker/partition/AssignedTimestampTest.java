package io.ottla.broker.partition;

import static io.ottla.common.record.TimestampRules.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.LeaderTime;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AssignedTimestampTest {
  private static final long NOW = 1_000;
  private static final AssignedTimestamp FILLED = new AssignedTimestamp(NOW, false);

  private int wholeReads;

  private static ByteBuffer batch(long... timestamps) {
    BatchBuilder builder = new BatchBuilder(0);
    if (Arrays.stream(timestamps).anyMatch(timestamp -> timestamp == NONE)) {
      builder.leaderGivesTimes();
    }
    Arrays.stream(timestamps).forEach(timestamp -> builder.add(timestamp, null, new byte[1], List.of()));
    return builder.build();
  }

  private @Nullable AssignedTimestamp replay(@Nullable ByteBuffer sent, ByteBuffer original) {
    ByteBuffer stored = LeaderTime.fill(original, NOW);
    return AssignedTimestamp.ofOriginal(sent, stored.slice(stored.position(), BatchFormat.RECORDS), () -> {
      wholeReads++;
      return stored;
    });
  }

  @Test
  void aReplayReadsOnlyTheHeaderIfAllRecordsOrNoneHadATimestamp() {
    assertThat(replay(batch(NONE, NONE), batch(NONE, NONE))).isEqualTo(FILLED);
    assertThat(replay(batch(5, 6), batch(5, 6))).isNull();
    assertThat(replay(null, batch(NONE, 6))).isNull();
    ByteBuffer stamped = batch(5, 6);
    LeaderTime.stampAll(stamped, 0, NOW);
    assertThat(replay(null, stamped)).isEqualTo(new AssignedTimestamp(NOW, true));
    assertThat(wholeReads).isZero();
  }

  @Test
  void aReplayDoesNotMistakeAClientsTimestampForTheAssignedOne() {
    assertThat(replay(batch(2_000, NONE), batch(2_000, NONE))).isEqualTo(FILLED);
    assertThat(replay(batch(NONE), batch(NONE, 2_000))).isEqualTo(FILLED);
  }
}
