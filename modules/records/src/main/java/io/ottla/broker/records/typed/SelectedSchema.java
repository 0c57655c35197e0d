package io.ottla.broker.records.typed;

import io.ottla.common.metadata.registry.SchemaType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The schema for a key or value. It does not hold the parsed schema, so a request may keep any number of them.
 *
 * @param subject null, like the version, if the schema was selected by an id that the topic's subject does not have
 */
public record SelectedSchema(int id, SchemaType type, List<Integer> messagePath, @Nullable String subject,
    @Nullable Integer version) {
  /** Returns whether the schema is not registered yet. Its id is then a placeholder, which must never be stored. */
  public boolean isDraft() {
    return id < 0;
  }
}
