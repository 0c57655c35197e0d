package io.ottla.broker.registry;

import io.ottla.broker.registry.format.PathRule;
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
 * @param origin the registry from which the client has copied the schema, or null if the client does not specify one
 */
public record Submission(SchemaContent content, @Nullable Boolean normalize, @Nullable Integer id,
    @Nullable Integer version, @Nullable UUID guid, boolean force, @Nullable Origin origin) {
  /** The kind of registry that has assigned a schema's id. The same Protobuf text can have other paths in each. */
  public enum Origin {
    OTTLA,
    OTHER
  }

  public Submission(SchemaContent content, @Nullable Boolean normalize, @Nullable Integer id,
      @Nullable Integer version, @Nullable UUID guid, boolean force) {
    this(content, normalize, id, version, guid, force, null);
  }

  public static Submission of(SchemaType type, String text, SchemaReference... references) {
    return new Submission(new SchemaContent(type, text, List.of(references), null), null, null, null, null, false);
  }

  /**
   * Returns how the sender numbers the messages of a Protobuf text.
   *
   * @param byDefault the cluster's rule for a text that is neither copied nor normalized
   */
  PathRule pathRule(PathRule byDefault) {
    if (origin != null || id != null) {
      return origin == Origin.OTTLA ? PathRule.STORED : PathRule.DECLARED;
    }
    // The subject's config is irrelevant, because a serializer knows only its own setting.
    return Boolean.TRUE.equals(normalize) ? PathRule.DECLARED_WITHOUT_ENTRIES : byDefault;
  }
}
