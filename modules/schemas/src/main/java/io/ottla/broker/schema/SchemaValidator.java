package io.ottla.broker.schema;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.record.Header;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Validates values against the schemas of their topics, with an LRU cache of compiled schemas. A schema is compiled
 * when its first value arrives, so a broker without schemas never loads the library. Thread-safe.
 */
public final class SchemaValidator {
  private final ObjIntConsumer<String> rejected;
  private final HeapAccount account;
  /** The compiled schemas by document, least recently used first. Guarded by this object's monitor. */
  private final LinkedHashMap<String, CompiledSchema> cache = new LinkedHashMap<>(16, 0.75f, true);

  /** Creates a validator whose cache has no limit, for tests. */
  public SchemaValidator(ObjIntConsumer<String> rejected) {
    this(rejected, HeapAccount.unlimited());
  }

  /**
   * @param rejected receives a topic's name and a number of records that were rejected because of its schema
   * @param account limits the cache of compiled schemas
   */
  public SchemaValidator(ObjIntConsumer<String> rejected, HeapAccount account) {
    this.rejected = rejected;
    this.account = account;
  }

  /** Returns a validator that does not report rejections. */
  public static SchemaValidator withoutMetrics() {
    return new SchemaValidator((_, _) -> {});
  }

  /** Starts the validation of one request, which has one work limit and is charged for the memory. */
  public Session open(HeldMemory memory) {
    return new Session(memory);
  }

  public void recordRejected(String topic, int records) {
    rejected.accept(topic, records);
  }

  private CompiledSchema compiled(String document) {
    CompiledSchema known = cached(document);
    return known != null ? known : CompiledSchema.exclusively(() -> {
      CompiledSchema meanwhile = cached(document);
      return meanwhile != null ? meanwhile : store(document, CompiledSchema.of(document));
    });
  }

  private synchronized @Nullable CompiledSchema cached(String document) {
    return cache.get(document);
  }

  private synchronized CompiledSchema store(String document, CompiledSchema schema) {
    cache.put(document, schema);
    account.add(schema.sizeInBytes());
    while (!account.fits(0) && cache.size() > 1) {
      account.add(-cache.pollFirstEntry().getValue().sizeInBytes());
    }
    return schema;
  }

  /** The validation of one request. Not thread-safe. */
  public final class Session {
    private final Budget budget;
    private @Nullable String document;
    private @Nullable CompiledSchema schema;

    private Session(HeldMemory memory) {
      budget = new Budget(memory);
    }

    /**
     * Returns the first violations of a value, or an empty list if the value matches or is a tombstone.
     *
     * @param topic a topic that has a schema
     * @throws io.ottla.common.error.OttlaException BUSY if the broker has no free memory for the parsed value;
     *     REQUEST_TOO_LARGE if the request exceeds a limit, which leaves open whether the value is valid
     */
    public List<Violation> violations(TopicImage topic, @Nullable ByteBuffer value, List<Header> headers) {
      if (value == null) {
        return List.of();
      }
      String wanted = Objects.requireNonNull(topic.schema().document());
      if (schema == null || !wanted.equals(document)) {
        schema = compiled(wanted);
        document = wanted;
      }
      return schema.violations(value, headers, budget);
    }

    /** Starts a batch that can be retried alone. It fails with BUSY if earlier batches have used the work limit. */
    public void startBatch() {
      budget.startBatch();
    }

    /** Releases the memory of the parsed values. The session can still be used afterwards. */
    public void releaseMemory() {
      budget.releaseMemory();
    }
  }
}
