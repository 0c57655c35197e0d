package io.ottla.broker.records.typed;

import io.ottla.broker.registry.AuthorizedRegistry;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.ResolvedSchema;
import io.ottla.broker.registry.SchemaClient;
import io.ottla.broker.registry.SubjectSchema;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.metadata.settings.SubjectNameStrategy;
import io.ottla.common.metadata.settings.TopicTyping;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the schema selections of one produce request, and memoizes the results, so that all records of the request
 * get the same latest version. Methods block. Not thread-safe.
 */
public final class SchemaSelector {
  private static final int LATEST_VERSION = -1;

  private final RegisteredSchemas schemas;
  private final @Nullable AuthorizedRegistry authorized;
  private final SchemaClient client;
  private final VersionHistory history;
  private final @Nullable SchemaTexts texts;
  private final Map<Record, SelectedSchema> selected = new HashMap<>();
  private final Map<Record, RuntimeException> failed = new HashMap<>();
  /** The ids that have been selected as the latest version of each subject. */
  private final Map<String, Set<Integer>> latestIds = new HashMap<>();
  private final Map<Older, List<SelectedSchema>> older = new HashMap<>();
  /** The schemas that are not registered yet, by their placeholder ids. */
  private final Map<Integer, Draft> drafts = new HashMap<>();
  private int lastDraftId;

  private record Wanted(String topic, RecordPart part, Encoding encoding) {}

  private record Draft(Wanted wanted, String subject, SchemaTexts.Text text) {}

  private record Older(String subject, int version, Encoding encoding) {}

  private record Pinned(int id, @Nullable String message) {}

  public SchemaSelector(RegisteredSchemas schemas, RecordEncodings encodings) {
    AuthorizedRegistry registry = encodings.registry();
    this.schemas = schemas;
    this.authorized = registry;
    this.client = encodings.client();
    this.history = new VersionHistory(schemas);
    this.texts = registry == null ? null : new SchemaTexts(schemas, registry, client);
  }

  /**
   * Returns the schema for a key or value. A text that its subject lacks is a draft until {@link #register}.
   *
   * @throws InvalidPayloadException if the request names no schema, and the topic has none for this part
   * @throws OttlaException INVALID_RECORD_SCHEMA, RECORD_SCHEMA_UNAVAILABLE, NOT_AUTHORIZED or a retriable error
   */
  public SelectedSchema select(TopicImage topic, RecordPart part, Encoding encoding) {
    return memoized(new Wanted(topic.name(), part, encoding), () -> resolve(topic, part, encoding));
  }

  /** Returns the versions to try, in this order, for a value that does not fit its selected schema. */
  public List<SelectedSchema> alternatives(SelectedSchema schema, Encoding encoding) {
    String subject = schema.subject();
    Integer version = schema.version();
    return subject == null || version == null || !encoding.isLatest() ? List.of() : before(subject, version, encoding);
  }

  private List<SelectedSchema> before(String subject, int version, Encoding encoding) {
    return older.computeIfAbsent(new Older(subject, version, encoding),
        _ -> history.before(subject, version, one -> usableForValues(one, encoding)));
  }

  private Optional<SelectedSchema> usableForValues(SubjectSchema version, Encoding encoding) {
    try {
      return encoding.namesSchema() && !client.mayRead(version.schema().id()) ? Optional.empty()
          : Optional.of(selection(version, RecordPart.VALUE, encoding));
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.RECORD_SCHEMA_UNAVAILABLE) {
        throw e;
      }
      return Optional.empty();
    }
  }

  public boolean hasDrafts() {
    return !drafts.isEmpty();
  }

  /** Registers a draft, once. {@link #select} then returns the new version, or throws the registration's error. */
  public void register(SelectedSchema schema) {
    Draft draft = drafts.remove(schema.id());
    if (draft == null) {
      return;
    }
    Wanted wanted = draft.wanted();
    selected.remove(wanted);
    try {
      memoized(wanted,
          () -> selection(texts().register(draft.subject(), draft.text()), wanted.part(), wanted.encoding()));
    } catch (OttlaException e) {
      if (e.code().retriable()) {
        throw e;
      }
    }
  }

  /** Returns the schema that an earlier attempt of the request has used. Checks no permission. */
  public SelectedSchema pinned(int id, Encoding encoding) {
    return memoized(new Pinned(id, encoding.message()), () -> {
      ResolvedSchema schema = existing(id, schemas.find(id));
      return new SelectedSchema(id, schema.type(), messagePath(schema.type(), schema.parsed(), encoding), null, null);
    });
  }

  public boolean hasSelectedLatest() {
    return !latestIds.isEmpty();
  }

  /** Returns whether this broker's metadata now has another latest version than a selection has used. */
  public boolean isOutdated() {
    return latestIds.entrySet().stream().anyMatch(used -> schemas.image().latest(used.getKey())
        .filter(latest -> used.getValue().equals(Set.of(latest.id()))).isEmpty());
  }

  /** Returns the parsed form of a selected schema. */
  public ParsedSchema parsed(SelectedSchema schema) {
    Draft draft = drafts.get(schema.id());
    return draft != null ? texts().parse(draft.text()) : existing(schema.id(), schemas.known(schema.id())).parsed();
  }

  /** Returns whether an encoding selects the latest version, and the topic does not replace it with a fixed one. */
  public static boolean followsLatest(TopicImage topic, RecordPart part, Encoding encoding) {
    return encoding.isLatest() && topicVersion(topic, part, encoding) == null;
  }

  /** Returns the version that the topic's settings fix for keys of the topic's own subject, or null. */
  private static @Nullable Integer topicVersion(TopicImage topic, RecordPart part, Encoding encoding) {
    Integer version = topic.typing().keyVersion();
    if (version == null || part != RecordPart.KEY) {
      return null;
    }
    String own = subject(topic, part, SchemaChoice.LATEST, encoding.message());
    return own == null || own.equals(subject(topic, part, encoding)) ? version : null;
  }

  /** Returns the subject whose versions an encoding selects, or null if that needs a record name. */
  public static @Nullable String subject(TopicImage topic, RecordPart part, Encoding encoding) {
    return subject(topic, part, Objects.requireNonNullElse(encoding.choice(), SchemaChoice.LATEST), encoding.message());
  }

  private static @Nullable String subject(TopicImage topic, RecordPart part, SchemaChoice choice,
      @Nullable String recordName) {
    return choice.subject() != null ? choice.subject()
        : strategy(topic, part, choice).subject(topic.name(), part, recordName);
  }

  private static SubjectNameStrategy strategy(TopicImage topic, RecordPart part, SchemaChoice choice) {
    return Objects.requireNonNullElse(choice.strategy(), topic.typing().rule(part).strategy());
  }

  private SelectedSchema memoized(Record key, Supplier<SelectedSchema> resolution) {
    SelectedSchema known = selected.get(key);
    if (known != null) {
      return known;
    }
    RuntimeException failure = failed.get(key);
    if (failure == null) {
      try {
        SelectedSchema schema = resolution.get();
        selected.put(key, schema);
        return schema;
      } catch (OttlaException e) {
        failure = forProduce(e);
      } catch (InvalidPayloadException e) {
        failure = e;
      }
      failed.put(key, failure);
    }
    throw failure;
  }

  /** Converts an error of the registry to the error of a produce request that has written no record. */
  private static OttlaException forProduce(OttlaException e) {
    ErrorCode code = switch (e.code()) {
      case INVALID_SCHEMA, INVALID_REGISTRY_SCHEMA, SCHEMA_TOO_LARGE -> ErrorCode.INVALID_RECORD_SCHEMA;
      case NOT_AUTHORIZED, AUTHENTICATION_FAILED, INTERNAL, BUSY, THROTTLED -> e.code();
      default -> e.code().retriable() || e.code().outcome() != Outcome.REFUSED ? ErrorCode.CONTROLLER_NOT_AVAILABLE
          : ErrorCode.RECORD_SCHEMA_UNAVAILABLE;
    };
    return code == e.code() ? e : code.exception(e.getMessage());
  }

  private SelectedSchema resolve(TopicImage topic, RecordPart part, Encoding encoding) {
    SchemaChoice choice = Objects.requireNonNullElse(encoding.choice(), SchemaChoice.LATEST);
    if (choice.id() != null) {
      return byId(topic, part, encoding, choice, choice.id());
    }
    if (choice.text() != null) {
      return byText(topic, part, encoding, choice, choice.text());
    }
    SubjectSchema found = byVersion(topic, part, encoding, choice);
    if (followsLatest(topic, part, encoding)) {
      // The entry that has added this version may have pinned the topic's keys since the request read the topic.
      TopicImage current = schemas.metadata().topic(topic.id()).orElse(topic);
      if (!followsLatest(current, part, encoding)) {
        return resolve(current, part, encoding);
      }
      latestIds.computeIfAbsent(found.subject(), _ -> new HashSet<>()).add(found.schema().id());
    }
    try {
      return selection(found, part, encoding);
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.RECORD_SCHEMA_UNAVAILABLE || part == RecordPart.KEY || !choice.isLatest()) {
        throw e;
      }
      // An earlier version may still have the message or the type that the request names.
      return before(found.subject(), found.version(), encoding).stream().findFirst().orElseThrow(() -> e);
    }
  }

  private SelectedSchema selection(SubjectSchema found, RecordPart part, Encoding encoding) {
    ResolvedSchema schema = found.schema();
    requireType(Objects.requireNonNullElse(encoding.choice(), SchemaChoice.LATEST), schema);
    // The bytes of a key must depend only on its schema's id, from which a retry reproduces them.
    boolean inherits = part == RecordPart.VALUE && schema.type() == SchemaType.PROTOBUF && encoding.isLatest()
        && encoding.message() == null;
    return new SelectedSchema(schema.id(), schema.type(),
        inherits ? history.defaultMessage(found) : messagePath(schema.type(), schema.parsed(), encoding),
        found.subject(), found.version());
  }

  private SelectedSchema byId(TopicImage topic, RecordPart part, Encoding encoding, SchemaChoice choice, int id) {
    ResolvedSchema schema = registry().resolve(id);
    requireType(choice, schema);
    List<Integer> path = messagePath(schema.type(), schema.parsed(), encoding);
    String subject = subject(topic, part, choice, recordName(schema.parsed(), path));
    Integer version = schemas.image().versionsOf(id).stream()
        .filter(one -> !one.deleted() && one.subject().equals(subject)).map(SubjectVersion::version).findFirst()
        .orElse(null);
    if (choice.subject() != null || choice.strategy() != null) {
      // Checks the permission first, so that the error reveals nothing about another user's subject.
      registry().requireReadable(named(subject, part));
      if (version == null) {
        throw unavailable("Schema " + id + " is not a live version of the subject " + subject + ".");
      }
    }
    return new SelectedSchema(id, schema.type(), path, version == null ? null : subject, version);
  }

  private SelectedSchema byText(TopicImage topic, RecordPart part, Encoding encoding, SchemaChoice choice,
      String source) {
    SchemaType type = Objects.requireNonNull(choice.type());
    SchemaTexts.Text text = new SchemaTexts.Text(type, source);
    String subject = subject(topic, part, choice, null);
    if (subject == null) {
      ParsedSchema parsed = texts().parse(text);
      subject = named(subject(topic, part, choice, recordName(parsed, messagePath(type, parsed, encoding))), part);
    }
    SubjectSchema found = texts().find(subject, text);
    if (found != null) {
      return selection(found, part, encoding);
    }
    List<Integer> path = messagePath(type, texts().parse(text), encoding);
    drafts.put(--lastDraftId, new Draft(new Wanted(topic.name(), part, encoding), subject, text));
    return new SelectedSchema(lastDraftId, type, path, subject, null);
  }

  private SubjectSchema byVersion(TopicImage topic, RecordPart part, Encoding encoding, SchemaChoice choice) {
    String subject = subject(topic, part, choice, encoding.message());
    Integer version = choice.version() != null ? choice.version() : topicVersion(topic, part, encoding);
    if (encoding.namesSchema()) {
      return registry().resolve(named(subject, part), Objects.requireNonNullElse(version, LATEST_VERSION));
    }
    if (subject == null) {
      throw new InvalidPayloadException("", "the topic's subjects are named after records; select a schema with the "
          + "query parameter " + part.label() + "_schema_id or " + part.label() + "_message");
    }
    SubjectSchema found = version == null ? schemas.latest(subject) : schemas.version(subject, version);
    if (found == null) {
      throw new InvalidPayloadException("", "the subject " + subject + " has no live version"
          + (version == null ? "; register a schema" : " " + version + "; change " + TopicTyping.KEY_VERSION));
    }
    return found;
  }

  private static List<Integer> messagePath(SchemaType type, ParsedSchema schema, Encoding encoding) {
    String message = encoding.message();
    try {
      // The name of another type's record has only selected the subject.
      boolean namesRecord =
          type != SchemaType.PROTOBUF && message != null && message.equals(recordName(schema, List.of()));
      return schema.messagePath(namesRecord ? null : message);
    } catch (InvalidPayloadException e) {
      throw unavailable("Cannot select a message of the schema" + e.violation().location() + ".");
    }
  }

  private static @Nullable String recordName(ParsedSchema schema, List<Integer> path) {
    try {
      return schema.codec(path).recordName();
    } catch (InvalidPayloadException e) {
      throw unavailable("The schema cannot encode records" + e.violation().location() + ".");
    }
  }

  private static String named(@Nullable String subject, RecordPart part) {
    if (subject == null) {
      throw unavailable("The subject name strategy of the " + part.label() + " needs the name of a record. Select a "
          + "schema that has a name by its id, or specify the query parameter " + part.label() + "_message.");
    }
    return subject;
  }

  private static void requireType(SchemaChoice choice, ResolvedSchema schema) {
    if (choice.type() != null && choice.type() != schema.type()) {
      throw unavailable("Schema " + schema.id() + " has the type " + schema.type() + ", but the request needs "
          + choice.type() + ".");
    }
  }

  private static ResolvedSchema existing(int id, @Nullable ResolvedSchema schema) {
    if (schema == null) {
      throw unavailable("Schema " + id + " has been deleted permanently.");
    }
    return schema;
  }

  private static OttlaException unavailable(String message) {
    return ErrorCode.RECORD_SCHEMA_UNAVAILABLE.exception(message);
  }

  private SchemaTexts texts() {
    return Objects.requireNonNull(texts, "an encoding has a schema's text, but the request has no registry");
  }

  private AuthorizedRegistry registry() {
    return Objects.requireNonNull(authorized, "an encoding names a schema, but the request has no registry");
  }
}
