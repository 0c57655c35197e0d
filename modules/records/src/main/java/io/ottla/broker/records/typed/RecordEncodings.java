package io.ottla.broker.records.typed;

import io.ottla.broker.registry.AuthorizedRegistry;
import io.ottla.broker.registry.SchemaClient;
import io.ottla.common.metadata.settings.RecordPart;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Encoding} of each key and value of one request, by the index of its record.
 *
 * @param registry the client's access to the registry; null if no encoding names a schema
 * @param quota is charged with the bytes by which encoding has enlarged the records
 */
public record RecordEncodings(IntFunction<Encoding> keys, IntFunction<Encoding> values,
    @Nullable AuthorizedRegistry registry, LongConsumer quota, SchemaClient client) {
  /** The encodings of records that are stored unchanged. */
  public static final RecordEncodings BYTES =
      new RecordEncodings(_ -> Encoding.BYTES, _ -> Encoding.BYTES, null, _ -> {}, SchemaClient.INTERNAL);

  public Encoding of(int index, RecordPart part) {
    return (part == RecordPart.KEY ? keys : values).apply(index);
  }

  /** Returns whether the request needs the registry even if its topic is not typed. */
  public boolean namesSchemas() {
    return registry != null;
  }
}
