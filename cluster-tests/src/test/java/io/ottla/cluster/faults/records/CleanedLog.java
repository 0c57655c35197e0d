package io.ottla.cluster.faults.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The acknowledged records of one partition, and which of them retention or compaction may remove. */
final class CleanedLog {
  private final Map<Long, Entry> acknowledged = new TreeMap<>();
  private Set<Entry> outlived = Set.of();

  /** @param value null for a tombstone */
  record Entry(long offset, long timestamp, String key, @Nullable String value) {}

  void acknowledged(Entry entry) {
    assertThat(acknowledged.put(entry.offset(), entry)).as("an earlier record at the offset of %s", entry).isNull();
  }

  /** Fails unless every record from the given time on is stored. Returns the number of removed records. */
  int checkRetention(List<Entry> stored, long retainedFromMs) {
    List<Entry> missing = missing(stored);
    assertThat(missing).as("removed records").allMatch(entry -> entry.timestamp() < retainedFromMs);
    return missing.size();
  }

  /**
   * Fails unless the last record of each key is stored, or is an expired tombstone. Returns the number of removed
   * records.
   *
   * <p>A reader that changes to another replica can get a key's old value from the first, and miss the expired
   * tombstone on the second. A deleted key therefore counts as resurrected only if two consecutive readings have it.
   */
  int checkCompaction(List<Entry> stored, long tombstonesFromMs) {
    Map<String, Entry> last = lastByKey(acknowledged.values());
    Map<String, Entry> lastStored = lastByKey(stored);
    List<Entry> missing = missing(stored);
    Set<Entry> resurrected = new HashSet<>();
    for (Entry entry : missing) {
      if (entry.equals(last.get(entry.key()))) {
        assertThat(entry.value() == null && entry.timestamp() < tombstonesFromMs)
            .as("whether the last record of its key may be removed: %s", entry).isTrue();
        Entry older = lastStored.get(entry.key());
        if (older != null && older.value() != null) {
          resurrected.add(older);
        }
      }
    }
    assertThat(resurrected).as("values that have outlived their tombstones").noneMatch(outlived::contains);
    outlived = resurrected;
    return missing.size();
  }

  private static Map<String, Entry> lastByKey(Iterable<Entry> entries) {
    Map<String, Entry> last = new HashMap<>();
    entries.forEach(entry -> last.put(entry.key(), entry));
    return last;
  }

  private List<Entry> missing(List<Entry> stored) {
    assertThat(stored.stream().map(Entry::offset)).as("the stored offsets").isSorted().doesNotHaveDuplicates();
    stored.forEach(entry -> assertThat(entry).as("a stored record").isEqualTo(acknowledged.get(entry.offset())));
    Set<Entry> present = new HashSet<>(stored);
    return acknowledged.values().stream().filter(entry -> !present.contains(entry)).toList();
  }
}
