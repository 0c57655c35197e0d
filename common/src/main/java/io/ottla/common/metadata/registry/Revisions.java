package io.ottla.common.metadata.registry;

import java.util.List;

/**
 * The revisions of the state against which a broker has checked a schema, for optimistic concurrency control. A
 * revision is the index of the metadata log entry with the last change, or 0 if nothing is stored.
 *
 * @param settings the revision of the global config and mode
 * @param references for each direct reference of the schema, the revision of its subject
 */
public record Revisions(long subject, long settings, List<Long> references) {
  public Revisions {
    references = List.copyOf(references);
  }
}
