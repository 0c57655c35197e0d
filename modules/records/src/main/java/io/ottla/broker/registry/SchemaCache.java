package io.ottla.broker.registry;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.common.metadata.registry.StoredSchema;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of parsed schemas that is charged to the heap plan. It also caches failures to parse. An import can
 * give a deleted id to another schema, so an entry is valid only for the revision that it was parsed from. Thread-safe.
 */
final class SchemaCache {
  private static final int ENTRY_BYTES = 200;

  private final HeapAccount account;
  private final LinkedHashMap<Integer, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  /** @param schema null if the stored text does not parse, for the reason in {@code failure} */
  record Entry(long revision, @Nullable ResolvedSchema schema, String failure, long bytes) {
    static Entry parsed(StoredSchema stored, ParsedSchema parsed) {
      return new Entry(stored.revision(), new ResolvedSchema(stored.id(), stored.guid(), stored.type(), parsed), "",
          ENTRY_BYTES + parsed.weight());
    }

    static Entry failed(StoredSchema stored, String failure) {
      return new Entry(stored.revision(), null, failure, ENTRY_BYTES + 2L * failure.length());
    }
  }

  SchemaCache(HeapAccount account) {
    this.account = account;
  }

  synchronized @Nullable Entry get(StoredSchema stored) {
    Entry entry = entries.get(stored.id());
    return entry != null && entry.revision() == stored.revision() ? entry : null;
  }

  /** Adds an entry. The newest entry stays even if it alone exceeds the limit. */
  synchronized Entry put(int id, Entry entry) {
    Entry replaced = entries.put(id, entry);
    account.add(entry.bytes() - (replaced == null ? 0 : replaced.bytes()));
    while (!account.fits(0) && entries.size() > 1) {
      account.add(-entries.pollFirstEntry().getValue().bytes());
    }
    return entry;
  }
}
