package io.ottla.common.metadata.registry;

import java.util.Map;

/**
 * The revisions of the state against which a broker has checked a schema, for optimistic concurrency control. A
 * revision is the index of the metadata log entry with the last change, or 0 if nothing is stored.
 *
 * @param settings the revision of the global config and mode
 * @param references the revisions of the subjects to which the schema refers directly
 */
public record Revisions(long subject, long settings, Map<String, Long> references) {
  public Revisions {
    references = Map.copyOf(references);
  }
}
