package io.ottla.broker.registry;

import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A schema as a client sends it.
 *
 * @param content the text is not canonical, and the version of a reference may be {@link SubjectQueries#LATEST}
 * @param normalize null to use the subject's config
 * @param id the id of an import
 * @param version the version of an import, or the version that the client expects
 * @param guid the guid of an import
 * @param force whether an import is also permitted in the mode READWRITE
 */
public record Submission(SchemaContent content, @Nullable Boolean normalize, @Nullable Integer id,
    @Nullable Integer version, @Nullable UUID guid, boolean force) {
  public static Submission of(SchemaType type, String text, SchemaReference... references) {
    return new Submission(new SchemaContent(type, text, List.of(references), null), null, null, null, null, false);
  }
}
