package io.ottla.cluster.faults.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cluster.faults.records.CleanedLog.Entry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CleanedLogTest {
  private static final Entry OLD_A = new Entry(0, 10, "a", "1");
  private static final Entry OLD_B = new Entry(1, 20, "b", "2");
  private static final Entry LAST_A = new Entry(2, 30, "a", "3");
  private static final Entry DELETED_B = new Entry(3, 40, "b", null);

  private final CleanedLog log = new CleanedLog();

  @BeforeEach
  void acknowledge() {
    List.of(OLD_A, OLD_B, LAST_A, DELETED_B).forEach(log::acknowledged);
  }

  @Test
  void retentionMayRemoveOnlyOldRecords() {
    assertThat(log.checkRetention(List.of(LAST_A, DELETED_B), 21)).isEqualTo(2);
    assertThatThrownBy(() -> log.checkRetention(List.of(LAST_A, DELETED_B), 20)).hasMessageContaining("removed");
  }

  @Test
  void compactionKeepsTheLastValueAndARecentTombstone() {
    assertThat(log.checkCompaction(List.of(LAST_A, DELETED_B), 0)).isEqualTo(2);
    assertThat(log.checkCompaction(List.of(LAST_A), 41)).isEqualTo(3);
    assertThatThrownBy(() -> log.checkCompaction(List.of(LAST_A), 40)).hasMessageContaining("key=b");
    assertThatThrownBy(() -> log.checkCompaction(List.of(OLD_A, DELETED_B), 41)).hasMessageContaining("key=a");
  }

  @Test
  void aDeletedKeyMustNotReturn() {
    assertThat(log.checkCompaction(List.of(OLD_B, LAST_A), 41)).isEqualTo(2);
    assertThatThrownBy(() -> log.checkCompaction(List.of(OLD_B, LAST_A), 41)).hasMessageContaining("outlived");
  }

  @Test
  void aChangedRepeatedOrReorderedRecordIsAViolation() {
    for (List<Entry> stored : List.of(List.of(new Entry(2, 30, "a", "4")), List.of(new Entry(4, 30, "a", "3")),
        List.of(LAST_A, LAST_A), List.of(DELETED_B, LAST_A))) {
      assertThatThrownBy(() -> log.checkRetention(stored, 99)).hasMessageContaining("stored");
    }
  }
}
