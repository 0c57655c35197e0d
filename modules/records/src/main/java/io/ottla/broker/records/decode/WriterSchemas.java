package io.ottla.broker.records.decode;

import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.ResolvedSchema;
import io.ottla.broker.registry.format.Frame;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.StoredSchema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the schemas that wrote the records of one page. Arbitrary binary data can resemble any number of schema ids, so
 * this class catches up with the controllers at most once, and checks the ACLs once for each schema. Not thread-safe.
 */
final class WriterSchemas {
  private final Decoding decoding;
  private final RegisteredSchemas schemas;
  private final IntPredicate mayRead;
  private final Map<Integer, Boolean> readable = new HashMap<>();
  private boolean caughtUp;
  /** Only one parsed schema is kept, so that a page holds nothing that the broker's bounded cache has evicted. */
  private @Nullable ResolvedSchema last;

  WriterSchemas(Decoding decoding, RegisteredSchemas schemas, IntPredicate mayRead) {
    this.decoding = decoding;
    this.schemas = schemas;
    this.mayRead = mayRead;
  }

  /**
   * Returns the schema that a frame names, or null if the registry has none.
   *
   * @param expected whether the data is known to have a schema, so that a stale image must not make it undecodable
   * @throws OttlaException NOT_AUTHORIZED, INVALID_REGISTRY_SCHEMA, or an error that a retry may resolve
   */
  @Nullable
  ResolvedSchema find(Frame frame, boolean expected) {
    UUID guid = frame.guid();
    if (last != null && (guid == null ? last.id() == frame.id() : last.guid().equals(guid))) {
      return last;
    }
    List<StoredSchema> candidates = stored(frame);
    if (candidates.isEmpty() && (guid != null || frame.id() > 0) && catchUp(expected)) {
      candidates = stored(frame);
    }
    for (StoredSchema candidate : candidates) {
      if (readable.computeIfAbsent(candidate.id(), mayRead::test)) {
        last = schemas.resolve(candidate);
        return last;
      }
    }
    if (candidates.isEmpty()) {
      return null;
    }
    throw ErrorCode.NOT_AUTHORIZED.exception(
        "Not authorized: decoding needs DESCRIBE on a subject that has the schema " + candidates.getFirst().id() + ".");
  }

  private List<StoredSchema> stored(Frame frame) {
    RegistryImage image = schemas.image();
    UUID guid = frame.guid();
    return guid == null ? image.schema(frame.id()).map(List::of).orElse(List.of()) : image.schemas(guid);
  }

  /** Returns whether the image may have changed. */
  private boolean catchUp(boolean expected) {
    if (caughtUp || (!expected && decoding.hasCatchUpFailed())) {
      return false;
    }
    try {
      schemas.catchUp();
      caughtUp = true;
    } catch (OttlaException e) {
      if (expected) {
        throw e;
      }
    }
    decoding.setCatchUpFailed(!caughtUp);
    return caughtUp;
  }
}
