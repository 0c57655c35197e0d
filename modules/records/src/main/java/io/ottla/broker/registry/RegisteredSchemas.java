package io.ottla.broker.registry;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.StoredSchema;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Returns the parsed schemas of this broker's registry image. A schema is parsed on first use and then cached. This
 * class performs no authorization; see {@link RegistryAccess}. Thread-safe.
 *
 * <p>A method that parses may block, and throws BUSY if no parser or no memory is free, or INVALID_REGISTRY_SCHEMA
 * if the stored text no longer parses. A method that catches up throws CONTROLLER_NOT_AVAILABLE if it cannot.
 */
public final class RegisteredSchemas {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);

  private final BrokerView view;
  private final HeapAccount account;
  private final SchemaCache cache;
  private final RegistryMetrics metrics;
  private final ParserPermits permits;

  /**
   * @param account limits the cache
   * @param requests provides the temporary memory of the parsers
   */
  public RegisteredSchemas(BrokerView view, HeapAccount account, MemoryBudget requests, MeterRegistry meters) {
    this.permits = new ParserPermits(requests);
    this.view = view;
    this.account = account;
    this.cache = new SchemaCache(account);
    this.metrics = new RegistryMetrics(meters, view);
  }

  /** Creates an instance whose memory has no limit, for tests. */
  public static RegisteredSchemas of(BrokerView view) {
    return new RegisteredSchemas(view, HeapAccount.unlimited(), MemoryBudget.unlimited(), new SimpleMeterRegistry());
  }

  public RegistryImage image() {
    return view.image().registry();
  }

  /** Returns the metadata of which {@link #image} is a part. */
  public MetadataImage metadata() {
    return view.image();
  }

  /** Returns the total weight of the parsed schemas that the cache can hold. */
  public long cacheBytes() {
    return account.limit();
  }

  /** Returns a schema, or null if it is unknown to this broker. Never contacts the controller. */
  public @Nullable ResolvedSchema known(int id) {
    return image().schema(id).map(this::resolve).orElse(null);
  }

  /** Returns a schema, or null if it is still unknown after this broker has caught up. */
  public @Nullable ResolvedSchema find(int id) {
    return query(image -> image.schema(id)).map(this::resolve).orElse(null);
  }

  /** Returns a subject's latest live version, or null if it has none after this broker has caught up. */
  public @Nullable SubjectSchema latest(String subject) {
    return query(image -> image.latest(subject).map(found -> RegisteredVersion.of(image, found))).map(this::resolve)
        .orElse(null);
  }

  /** Returns a live version, or null if the subject lacks it after this broker has caught up. */
  public @Nullable SubjectSchema version(String subject, int version) {
    return query(image -> SubjectQueries.find(image, subject, version, false)).map(this::resolve).orElse(null);
  }

  /** Waits until {@link #image} has every acknowledged change. Concurrent calls share one request to the controller. */
  public void catchUp() {
    if (!tryCatchUp()) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE.exception(
          "This broker's schemas may be out of date, and no controller responds. Retry the request.");
    }
  }

  public ResolvedSchema resolve(StoredSchema stored) {
    SchemaCache.Entry entry = entry(stored);
    ResolvedSchema schema = entry.schema();
    if (schema == null) {
      throw ErrorCode.INVALID_REGISTRY_SCHEMA
          .exception("The registered schema " + stored.id() + " cannot be parsed. " + entry.failure());
    }
    return schema;
  }

  SubjectSchema resolve(RegisteredVersion found) {
    return new SubjectSchema(found.version().subject(), found.version().version(), resolve(found.schema()));
  }

  /** Returns the parsed form of a schema, or null if its text no longer parses. */
  @Nullable
  ParsedSchema parsedOrNull(StoredSchema stored) {
    ResolvedSchema schema = entry(stored).schema();
    return schema == null ? null : schema.parsed();
  }

  /** Runs a query, and repeats it after catching up if it finds nothing. */
  <T> Optional<T> query(Function<RegistryImage, Optional<T>> query) {
    return query.apply(image()).or(() -> {
      catchUp();
      return query.apply(image());
    });
  }

  boolean tryCatchUp() {
    try {
      return view.catchUp(CATCH_UP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  ParserPermits permits() {
    return permits;
  }

  RegistryMetrics metrics() {
    return metrics;
  }

  private SchemaCache.Entry entry(StoredSchema stored) {
    SchemaCache.Entry cached = cache.get(stored);
    if (cached != null) {
      return cached;
    }
    SchemaSource source = SchemaSource.of(image(), stored.content());
    return permits.run(source.characters(), () -> {
      SchemaCache.Entry meanwhile = cache.get(stored);
      return meanwhile != null ? meanwhile : cache.put(stored.id(), parse(stored, source));
    });
  }

  private SchemaCache.Entry parse(StoredSchema stored, SchemaSource source) {
    metrics.cacheMiss();
    try {
      permits.requireHeapFor(source.characters());
      return SchemaCache.Entry.parsed(stored, source.parse(false));
    } catch (InvalidSchemaException e) {
      return SchemaCache.Entry.failed(stored, String.valueOf(e.getMessage()));
    }
  }
}
