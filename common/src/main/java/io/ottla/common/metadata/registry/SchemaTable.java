package io.ottla.common.metadata.registry;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.UUID;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** The stored schemas by id, with the indexes that depend only on their content. Immutable. */
record SchemaTable(TreePMap<Integer, StoredSchema> byId, Index<Fingerprint, Integer> byFingerprint,
    Index<UUID, Integer> byGuid, Index<SchemaReference, Integer> byReference) {
  /** The index of references ignores their names. */
  static final SchemaTable EMPTY = new SchemaTable(TreePMap.empty(),
      Index.empty(Fingerprint::compareTo, Integer::compare), Index.empty(UUID::compareTo, Integer::compare),
      Index.empty(Comparator.comparing(SchemaReference::subject).thenComparingInt(SchemaReference::version),
          Integer::compare));

  SchemaTable plus(StoredSchema schema) {
    Integer id = schema.id();
    Index<SchemaReference, Integer> referrers = byReference;
    for (SchemaReference reference : schema.references()) {
      referrers = referrers.plus(reference, id);
    }
    return new SchemaTable(byId.plus(id, schema), byFingerprint.plus(schema.fingerprint(), id),
        byGuid.plus(schema.guid(), id), referrers);
  }

  SchemaTable minus(StoredSchema schema) {
    Integer id = schema.id();
    Index<SchemaReference, Integer> referrers = byReference;
    for (SchemaReference reference : schema.references()) {
      referrers = referrers.minus(reference, id);
    }
    return new SchemaTable(byId.minus(id), byFingerprint.minus(schema.fingerprint(), id),
        byGuid.minus(schema.guid(), id), referrers);
  }

  StoredSchema get(int id) {
    return requireNonNull(byId.get(id));
  }

  TreePSet<Integer> referrers(String subject, int version) {
    return byReference.get(new SchemaReference("", subject, version));
  }
}
