package io.ottla.broker.records.typed;

import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.settings.SubjectNameStrategy;
import org.jspecify.annotations.Nullable;

/**
 * A request's selection of a schema: by id, by version, or by a text to register. Without any of the three, it selects
 * the subject's latest version.
 *
 * @param type the type that the schema must have, or null for any; required with a text
 * @param subject the subject, or null to derive it with the strategy
 * @param strategy null for the topic's strategy
 */
public record SchemaChoice(@Nullable SchemaType type, @Nullable String subject, @Nullable SubjectNameStrategy strategy,
    @Nullable Integer id, @Nullable Integer version, @Nullable String text) {
  public static final SchemaChoice LATEST = new SchemaChoice(null, null, null, null, null, null);

  public static SchemaChoice ofId(@Nullable SchemaType type, int id) {
    return new SchemaChoice(type, null, null, id, null, null);
  }

  public static SchemaChoice ofText(SchemaType type, String text) {
    return new SchemaChoice(type, null, null, null, null, text);
  }

  public SchemaChoice requiring(SchemaType required) {
    return new SchemaChoice(required, subject, strategy, id, version, text);
  }

  public boolean isLatest() {
    return id == null && version == null && text == null;
  }
}
