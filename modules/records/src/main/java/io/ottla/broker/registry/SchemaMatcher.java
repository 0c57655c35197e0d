package io.ottla.broker.registry;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.SubjectVersion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the version of a subject that has a client's schema. Another release may have printed the stored text, so if no
 * text is equal, both sides are printed again and compared. Thread-safe.
 */
final class SchemaMatcher {
  private static final Pattern AVRO_NAME = Pattern.compile("\"(?:name|doc)\":\"([\\w ]++)");
  private static final Pattern PROTOBUF_NAME = Pattern.compile("\\s(\\w++) = \\d");
  private static final Pattern JSON_NAME = Pattern.compile("[{\\[:,]\"([A-Za-z_][\\w ]*+)");

  private final RegisteredSchemas schemas;
  /** The hashes by id. They spare a registration the parsing of all versions of its subject. */
  private final Map<Integer, Hashes> hashes = new ConcurrentHashMap<>();

  /** The hash codes of what {@link #printed} returns for a stored schema, without and with normalization. */
  private record Hashes(long revision, int plain, int normalized) {}

  SchemaMatcher(RegisteredSchemas schemas) {
    this.schemas = schemas;
  }

  /** Returns the highest live version with the schema, or else the highest soft-deleted one if those are included. */
  Optional<RegisteredVersion> find(RegistryImage image, String subject, Candidate candidate, boolean includeDeleted) {
    return findIn(image, subject, candidate, false)
        .or(() -> includeDeleted ? findIn(image, subject, candidate, true) : Optional.empty());
  }

  private Optional<RegisteredVersion> findIn(RegistryImage image, String subject, Candidate candidate,
      boolean deleted) {
    return image.find(subject, candidate.sent(), deleted)
        .or(() -> image.find(subject, candidate.canonical(), deleted))
        .or(() -> scan(image, subject, candidate, deleted)).map(found -> RegisteredVersion.of(image, found));
  }

  private Optional<SubjectVersion> scan(RegistryImage image, String subject, Candidate candidate, boolean deleted) {
    List<SubjectVersion> versions = image.subject(subject).stream()
        .flatMap(known -> known.versions().descendingMap().values().stream())
        .filter(version -> version.deleted() == deleted).toList();
    if (versions.isEmpty()) {
      return Optional.empty();
    }
    if (hashes.size() > 2 * image.schemas().size()) {
      hashes.keySet().removeIf(id -> image.schema(id).isEmpty());
    }
    String wanted = printed(candidate);
    String addedName = addedName(candidate, image.schema(versions.getFirst().id()).orElseThrow().text());
    return versions.stream().filter(one -> {
      StoredSchema stored = image.schema(one.id()).orElseThrow();
      return stored.text().contains(addedName) && matches(stored, candidate, wanted);
    }).findFirst();
  }

  /**
   * Returns a name of the candidate that the newest text lacks, or an empty string. Every printer keeps names, so a
   * version without this name differs from the candidate and need not be parsed.
   */
  private static String addedName(Candidate candidate, String newest) {
    Pattern names = switch (candidate.sent().type()) {
      case AVRO -> AVRO_NAME;
      case PROTOBUF -> PROTOBUF_NAME;
      case JSON -> JSON_NAME;
    };
    Set<String> known = names.matcher(newest).results().map(name -> name.group(1)).collect(Collectors.toSet());
    return names.matcher(candidate.parsed().canonicalText()).results().map(name -> name.group(1))
        .filter(name -> !known.contains(name)).findFirst().orElse("");
  }

  /** Returns whether a stored schema is the candidate, apart from how it is printed. */
  boolean matches(StoredSchema stored, Candidate candidate) {
    return matches(stored, candidate, printed(candidate));
  }

  private boolean matches(StoredSchema stored, Candidate candidate, String wanted) {
    SchemaContent sent = candidate.sent();
    if (stored.type() != sent.type() || !Objects.equals(stored.metadata(), sent.metadata())
        || !Set.copyOf(stored.references()).equals(Set.copyOf(sent.references()))) {
      return false;
    }
    Hashes known = hashes(stored);
    if ((candidate.normalize() ? known.normalized() : known.plain()) != wanted.hashCode()) {
      return false;
    }
    ParsedSchema parsed = schemas.parsedOrNull(stored);
    if (parsed == null || !printed(parsed, candidate.normalize(), stored.text().length()).equals(wanted)) {
      return false;
    }
    // A Protobuf descriptor lacks the custom options that no import defines, but a change to them is a new schema.
    return candidate.normalize() || sent.text().equals(wanted) || printed(parsed, true, stored.text().length())
        .equals(printed(candidate.parsed(), true, candidate.characters()));
  }

  private Hashes hashes(StoredSchema stored) {
    Hashes known = hashes.get(stored.id());
    if (known == null || known.revision() != stored.revision()) {
      ParsedSchema parsed = schemas.parsedOrNull(stored);
      int length = stored.text().length();
      known = parsed == null ? new Hashes(stored.revision(), 0, 0)
          : new Hashes(stored.revision(), printed(parsed, false, length).hashCode(),
              printed(parsed, true, length).hashCode());
      hashes.put(stored.id(), known);
    }
    return known;
  }

  private String printed(Candidate candidate) {
    return printed(candidate.parsed(), candidate.normalize(), candidate.characters());
  }

  /** The serialized text is the canonical text, except that a Protobuf file and its descriptor have the same. */
  private String printed(ParsedSchema schema, boolean normalize, long characters) {
    try {
      return schemas.permits().run(characters, normalize ? schema::normalizedText : schema::serializedText);
    } catch (InvalidSchemaException e) {
      return schema.canonicalText(); // the other form exceeds the size limit
    }
  }
}
