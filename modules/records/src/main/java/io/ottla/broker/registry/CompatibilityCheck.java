package io.ottla.broker.registry;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.CompatibilityPolicy;
import io.ottla.common.metadata.registry.EffectiveConfig;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import java.util.ArrayList;
import java.util.List;

/** Applies a compatibility level to a new schema and the versions of a subject. */
final class CompatibilityCheck {
  private static final String LENIENT_REMEDY = "To allow adding and removing optional properties, set "
      + "\"compatibilityPolicy\":\"LENIENT\" in the subject's config.";

  private final RegisteredSchemas schemas;
  private final Candidate candidate;
  private final EffectiveConfig config;

  CompatibilityCheck(RegisteredSchemas schemas, Candidate candidate, EffectiveConfig config) {
    this.schemas = schemas;
    this.candidate = candidate;
    this.config = config;
  }

  /** Returns the conflicts with the newest incompatible version among those that the level covers. */
  List<String> withSubject(RegistryImage image, String subject) {
    List<SubjectVersion> versions = config.compatibility().transitive()
        ? image.subject(subject).map(Subject::liveVersions).orElse(List.of()).reversed()
        : image.latest(subject).stream().toList();
    for (SubjectVersion version : versions) {
      List<String> conflicts = with(RegisteredVersion.of(image, version));
      if (!conflicts.isEmpty()) {
        return conflicts;
      }
    }
    return List.of();
  }

  /** Returns one sentence for each conflict with a version, followed by a remedy if there is one. */
  List<String> with(RegisteredVersion other) {
    if (config.compatibility() == CompatibilityLevel.NONE) {
      return List.of();
    }
    int version = other.version().version();
    SchemaType type = candidate.sent().type();
    if (other.schema().type() != type) {
      return List.of("SCHEMA_TYPE_CHANGED: the new schema has the type " + type + ", but version " + version + " has "
          + other.schema().type() + ". Only the compatibility level NONE allows this change.");
    }
    ParsedSchema added = candidate.parsedStrictly();
    ParsedSchema old = schemas.resolve(other.schema()).parsed();
    return schemas.permits().run(candidate.characters() + other.schema().text().length(), () -> {
      boolean lenient = config.policy() == CompatibilityPolicy.LENIENT;
      List<String> conflicts = conflicts(added, old, version, lenient);
      if (type == SchemaType.JSON && !lenient && !conflicts.isEmpty()
          && conflicts.stream().noneMatch(one -> one.contains("LENIENT"))
          && conflicts(added, old, version, true).isEmpty()) {
        conflicts.add(LENIENT_REMEDY);
      }
      return conflicts;
    });
  }

  private List<String> conflicts(ParsedSchema added, ParsedSchema old, int version, boolean lenient) {
    List<String> conflicts = new ArrayList<>();
    if (config.compatibility().backward()) {
      added.canRead(old, lenient).forEach(one -> conflicts
          .add(sentence("The new schema (the reader) cannot read data of version " + version + " (the writer)", one)));
    }
    if (config.compatibility().forward()) {
      old.canRead(added, lenient).forEach(one -> conflicts
          .add(sentence("Version " + version + " (the reader) cannot read data of the new schema (the writer)", one)));
    }
    return conflicts;
  }

  private static String sentence(String direction, Incompatibility conflict) {
    String text = conflict.describe();
    return direction + ": " + text + (text.endsWith(".") ? "" : ".");
  }
}
