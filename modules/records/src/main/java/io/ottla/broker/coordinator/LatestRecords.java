package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.heap.HeapAccount;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the latest record of each key during a replay, for a state machine that is restored from all of them at
 * once. It charges the records to the feature's memory until they are taken. Thread-safe.
 */
public final class LatestRecords {
  private static final int ENTRY_BYTES = 128;

  private final HeapAccount memory;
  private Map<Opaque, StateRecord> latest = new LinkedHashMap<>();
  private long bytes;

  public LatestRecords(HeapAccount memory) {
    this.memory = memory;
  }

  public synchronized void add(StateRecord record) {
    Opaque key = new Opaque(record.key());
    long growth =
        record.value() == null ? -sizeOf(latest.remove(key)) : sizeOf(record) - sizeOf(latest.put(key, record));
    bytes += growth;
    memory.add(growth);
  }

  private static long sizeOf(@Nullable StateRecord record) {
    return record == null ? 0 : ENTRY_BYTES + record.size();
  }

  /** Returns the records of the keys that are not deleted, and releases their memory. */
  public synchronized Collection<StateRecord> take() {
    Collection<StateRecord> records = latest.values();
    latest = new LinkedHashMap<>();
    memory.add(-bytes);
    bytes = 0;
    return records;
  }
}
