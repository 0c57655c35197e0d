package io.ottla.broker.registry;

import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PathLayout;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.SubjectVersion;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the version of a subject that has a client's schema. If no text is equal, the matcher compares one key, the
 * normalized schema with Avro's references resolved, and the message paths. Thread-safe.
 */
final class SchemaMatcher {
  private static final Pattern AVRO_NAME = Pattern.compile("\"(?:name|doc)\":\"([\\w ]++)");
  /** Omits the fields of an entry type, which a map does not name. */
  private static final Pattern PROTOBUF_NAME = Pattern.compile("\\s(?!key |value )(\\w++) = \\d");
  private static final Pattern JSON_NAME = Pattern.compile("[{\\[:,]\"([A-Za-z_][\\w ]*+)");

  private final RegisteredSchemas schemas;
  /** The hashes by id. They spare a registration the parsing of all versions of its subject. */
  private final Map<Integer, Hashes> hashes = new ConcurrentHashMap<>();

  /** The hash codes of a stored schema's lookup key and serialized text. */
  private record Hashes(long revision, int key, int serialized) {}

  /** Determines how much a stored schema may differ from the candidate. */
  enum Purpose {
    /** The stored schema replaces the candidate, so the metadata and the references must be equal. */
    IDENTITY,
    /** The candidate may omit the metadata, and may define Avro's referenced types itself. */
    REGISTRATION,
    /** Nothing is stored, so the candidate may also have other references for the same Avro types. */
    LOOKUP
  }

  SchemaMatcher(RegisteredSchemas schemas) {
    this.schemas = schemas;
  }

  /** Returns the live version that is closest to the candidate, and among equally close versions the highest. */
  Optional<RegisteredVersion> findLive(RegistryImage image, String subject, Candidate candidate, Purpose purpose) {
    return findText(image, subject, candidate, false).or(() -> scan(image, subject, candidate, purpose, false))
        .map(found -> RegisteredVersion.of(image, found));
  }

  /** Like {@link #findLive}, for a candidate that has no live version. */
  Optional<RegisteredVersion> findDeleted(RegistryImage image, String subject, Candidate candidate, Purpose purpose) {
    return findText(image, subject, candidate, true).or(() -> scan(image, subject, candidate, purpose, true))
        .map(found -> RegisteredVersion.of(image, found));
  }

  private static Optional<SubjectVersion> findText(RegistryImage image, String subject, Candidate candidate,
      boolean deleted) {
    return image.find(subject, candidate.sent(), deleted).filter(_ -> !candidate.maySkipDeclaredEntries())
        .or(() -> candidate.compiled().flatMap(content -> image.find(subject, content, deleted)))
        .or(() -> image.find(subject, candidate.canonical(), deleted));
  }

  private Optional<SubjectVersion> scan(RegistryImage image, String subject, Candidate candidate, Purpose purpose,
      boolean deleted) {
    List<SubjectVersion> versions = image.subject(subject).stream()
        .flatMap(known -> known.versions().descendingMap().values().stream())
        .filter(version -> version.deleted() == deleted).toList();
    if (versions.isEmpty()) {
      return Optional.empty();
    }
    if (hashes.size() > 2 * image.schemas().size()) {
      hashes.keySet().removeIf(id -> image.schema(id).isEmpty());
    }
    String key = candidate.lookupKey();
    String addedName = addedName(candidate, image.schema(versions.getFirst().id()).orElseThrow().text());
    return versions.stream().filter(one -> {
      StoredSchema stored = image.schema(one.id()).orElseThrow();
      // A reference of the stored schema may have the name.
      return (stored.text().contains(addedName) || !hasSameReferences(stored, candidate))
          && matches(image, stored, candidate, key, purpose);
    }).max(Comparator.comparing((SubjectVersion one) -> image.schema(one.id()).orElseThrow(),
        closeness(image, candidate)).thenComparingInt(SubjectVersion::version));
  }

  /** Earlier releases and imports have stored versions with equal keys. Each client must keep getting its own id. */
  private Comparator<StoredSchema> closeness(RegistryImage image, Candidate candidate) {
    ParsedSchema parsed = candidate.parsed();
    return Comparator.comparing((StoredSchema one) -> Objects.equals(one.metadata(), candidate.sent().metadata()))
        .thenComparing(one -> hasSameReferences(one, candidate))
        .thenComparing(one -> layout(one).paths().equals(parsed.layout().compiledPaths()))
        .thenComparing(one -> parsed.layout().fits(layout(one)))
        .thenComparing(
            one -> !candidate.normalize() && hashes(image, one).serialized() == parsed.serializedText().hashCode());
  }

  PathLayout layout(StoredSchema stored) {
    ParsedSchema parsed = stored.type() == SchemaType.PROTOBUF ? schemas.parsedOrNull(stored) : null;
    return parsed == null ? PathLayout.NONE : parsed.layout();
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
  boolean isIdentical(RegistryImage image, StoredSchema stored, Candidate candidate) {
    return matches(image, stored, candidate, candidate.lookupKey(), Purpose.IDENTITY);
  }

  private boolean matches(RegistryImage image, StoredSchema stored, Candidate candidate, String key, Purpose purpose) {
    if (!attributesMatch(stored, candidate, purpose)) {
      return false;
    }
    String sent = candidate.sent().text();
    Hashes known = hashes(image, stored);
    ParsedSchema parsed =
        known.key() == key.hashCode() || known.serialized() == sent.hashCode() ? schemas.parsedOrNull(stored) : null;
    if (parsed == null) {
      return false;
    }
    // The registry's own descriptor has another key if it lacks custom options that no import defines.
    if (stored.type() == SchemaType.PROTOBUF && sent.equals(parsed.serializedText())) {
      return true;
    }
    return pathsMatch(parsed.layout(), candidate.parsed().layout(), purpose) && key(image, stored, parsed).equals(key);
  }

  /** The declared paths find an imported version, and a stored text that Java has printed with its maps first. */
  private static boolean pathsMatch(PathLayout stored, PathLayout sent, Purpose purpose) {
    return sent.fits(stored) || (purpose != Purpose.IDENTITY && sent.declaredPaths().equals(stored.paths()))
        || (purpose == Purpose.LOOKUP && sent.mayReprint(stored));
  }

  private static boolean attributesMatch(StoredSchema stored, Candidate candidate, Purpose purpose) {
    SchemaContent sent = candidate.sent();
    boolean ignoresMetadata = purpose != Purpose.IDENTITY && sent.metadata() == null;
    boolean ignoresReferences = sent.type() == SchemaType.AVRO && switch (purpose) {
      case IDENTITY -> false;
      case REGISTRATION -> sent.references().isEmpty();
      case LOOKUP -> true;
    };
    return stored.type() == sent.type() && (ignoresMetadata || Objects.equals(stored.metadata(), sent.metadata()))
        && (ignoresReferences || hasSameReferences(stored, candidate));
  }

  private static boolean hasSameReferences(StoredSchema stored, Candidate candidate) {
    return Set.copyOf(stored.references()).equals(Set.copyOf(candidate.sent().references()));
  }

  private Hashes hashes(RegistryImage image, StoredSchema stored) {
    Hashes known = hashes.get(stored.id());
    if (known == null || known.revision() != stored.revision()) {
      ParsedSchema parsed = schemas.parsedOrNull(stored);
      known = parsed == null ? new Hashes(stored.revision(), 0, 0)
          : new Hashes(stored.revision(), key(image, stored, parsed).hashCode(), parsed.serializedText().hashCode());
      hashes.put(stored.id(), known);
    }
    return known;
  }

  private String key(RegistryImage image, StoredSchema stored, ParsedSchema parsed) {
    SchemaSource source = SchemaSource.of(image, stored.content());
    return schemas.permits().run(source.characters(), () -> source.lookupKey(parsed));
  }
}
