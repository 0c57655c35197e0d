package io.ottla.broker.http.api.registry;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.JsonInput;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.UnknownNames;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.registry.SubjectQueries;
import io.ottla.broker.registry.Submission;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.CompatibilityPolicy;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.formats.json.JsonDefaults;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.node.ObjectNode;

/** Reads the request bodies of the registry's routes. A field that is null or empty counts as absent. */
public final class RegistryBodies {
  private static final List<String> TYPES =
      List.of(MediaTypes.REGISTRY, MediaTypes.REGISTRY_UNVERSIONED, MediaTypes.JSON, "application/octet-stream");
  /** Includes the other fields of a version object, because clients send responses back. */
  private static final Set<String> SCHEMA_FIELDS = Set.of("schema", "schemaType", "references", "metadata", "ruleSet",
      "id", "version", "guid", "origin", "subject", "deleted", "ts");
  private static final Set<String> CONFIG_FIELDS = Set.of("compatibility", "compatibilityLevel", "normalize",
      "compatibilityPolicy", "defaultRuleSet", "overrideRuleSet");
  /** Confluent's clients may send these fields, so a request that changes something accepts them with a warning. */
  private static final Set<String> CONFLUENT_FIELDS = Set.of("schemaTags", "schemaTagsToAdd", "schemaTagsToRemove",
      "propagateSchemaTags", "maxId", "aliasForDeks", "provenanceAlgorithm", "validateFields", "validateNewSchemas",
      "validateRules");
  /** Ignoring one of these would make the registry accept or return other schemas than the client expects. */
  private static final List<String> UNSUPPORTED_CONFIG_FIELDS =
      List.of("alias", "compatibilityGroup", "defaultMetadata", "overrideMetadata");
  /** Only the texts of a parsed body stay in memory, and the schema's parser needs the rest of the reservation. */
  private static final int TREE_TO_TEXT_RATIO = 5;
  private static final ObjectMapper JSON = JsonDefaults.mapper()
      .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
      .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();

  private final BodyReader bodies;

  public RegistryBodies(BodyReader bodies) {
    this.bodies = bodies;
  }

  /** Reads a schema to look up or to check. */
  Submission schema(HttpServletRequest request, HttpServletResponse response) throws IOException {
    return schema(request, body -> warnOfOthers(body, SCHEMA_FIELDS, response));
  }

  /** Reads a schema to register. */
  Submission registration(HttpServletRequest request, HttpServletResponse response) throws IOException {
    return schema(request, body -> rejectOthers(body, SCHEMA_FIELDS, response));
  }

  private Submission schema(HttpServletRequest request, Consumer<JsonNode> checkFields) throws IOException {
    HeldMemory memory = ApiFilter.memory(request);
    long before = memory.bytes();
    JsonNode body = read(request, ErrorCode.INVALID_REGISTRY_SCHEMA);
    rejectRules(body, "ruleSet");
    if (!body.path("schema").isString() || body.path("schema").asString().isBlank()) {
      throw invalid("The field 'schema' must be a string that contains the text of the schema.");
    }
    SchemaType type = constant(body, "schemaType", SchemaType.class, ErrorCode.INVALID_REGISTRY_SCHEMA);
    SchemaContent content = new SchemaContent(type == null ? SchemaType.AVRO : type, body.path("schema").asString(),
        references(body.path("references")), metadata(body.path("metadata")));
    int id = integer(body.path("id"), "The field 'id'", ErrorCode.INVALID_REGISTRY_SCHEMA);
    int version = integer(body.path("version"), "The field 'version'", ErrorCode.INVALID_SUBJECT_VERSION);
    Submission submission = new Submission(content, RegistryQuery.optionalFlag(request, "normalize"),
        id > 0 ? id : null, version > 0 ? version : null, guid(body.path("guid")),
        RegistryQuery.flag(request, "force"),
        constant(body, "origin", Submission.Origin.class, ErrorCode.INVALID_REGISTRY_SCHEMA));
    checkFields.accept(body);
    memory.hold(before + (memory.bytes() - before) / TREE_TO_TEXT_RATIO);
    return submission;
  }

  RegistryConfig config(HttpServletRequest request, HttpServletResponse response) throws IOException {
    ErrorCode invalid = ErrorCode.INVALID_COMPATIBILITY_LEVEL;
    JsonNode body = read(request, invalid);
    rejectRules(body, "defaultRuleSet");
    rejectRules(body, "overrideRuleSet");
    for (String name : UNSUPPORTED_CONFIG_FIELDS) {
      if (hasContent(body.path(name))) {
        throw invalid.exception("Ottla does not support the field '" + name + "'. Remove it from the config.");
      }
    }
    JsonNode normalize = body.path("normalize");
    if (!isEmpty(normalize) && !normalize.asString("").matches("(?i)true|false")) {
      throw invalid.exception("The field 'normalize' must be true or false.");
    }
    String level = isEmpty(body.path("compatibility")) ? "compatibilityLevel" : "compatibility";
    RegistryConfig config = new RegistryConfig(constant(body, level, CompatibilityLevel.class, invalid),
        isEmpty(normalize) ? null : Boolean.valueOf(normalize.asString()),
        constant(body, "compatibilityPolicy", CompatibilityPolicy.class, invalid));
    if (config.isEmpty() && !others(body, CONFIG_FIELDS).isEmpty()) {
      throw invalid.exception("The config has none of the fields compatibility, normalize and compatibilityPolicy.");
    }
    rejectOthers(body, CONFIG_FIELDS, response);
    return config;
  }

  RegistryMode mode(HttpServletRequest request, HttpServletResponse response) throws IOException {
    JsonNode body = read(request, ErrorCode.INVALID_REGISTRY_MODE);
    RegistryMode mode = constant(body, "mode", RegistryMode.class, ErrorCode.INVALID_REGISTRY_MODE);
    if (mode == null) {
      throw ErrorCode.INVALID_REGISTRY_MODE.exception("The field 'mode' is required.");
    }
    rejectOthers(body, Set.of("mode"), response);
    return mode;
  }

  int nextId(HttpServletRequest request, HttpServletResponse response) throws IOException {
    JsonNode body = read(request, ErrorCode.INVALID_REGISTRY_SCHEMA);
    int nextId = integer(body.path("nextId"), "The field 'nextId'", ErrorCode.INVALID_REGISTRY_SCHEMA);
    if (nextId < 1) {
      throw invalid("The field 'nextId' is required, and must be at least 1.");
    }
    rejectOthers(body, Set.of("nextId"), response);
    return nextId;
  }

  private JsonNode read(HttpServletRequest request, ErrorCode invalid) throws IOException {
    String type = MediaTypes.essence(request.getContentType());
    if (!type.isEmpty() && !TYPES.contains(type)) {
      throw ErrorCode.UNSUPPORTED_MEDIA_TYPE.exception("Content-Type must be one of " + TYPES + ".");
    }
    JsonNode body = JsonInput.read(bodies.read(request),
        json -> json.nextToken() == null ? JSON.missingNode() : JSON.readTree(json));
    if (!body.isObject()) {
      throw invalid.exception("The request body must be a JSON object.");
    }
    return body;
  }

  private static List<SchemaReference> references(JsonNode list) {
    if (!list.isArray()) {
      if (isEmpty(list)) {
        return List.of();
      }
      throw invalid("The field 'references' must be an array.");
    }
    List<SchemaReference> references = new ArrayList<>();
    for (JsonNode one : list) {
      int version = one.path("version").asString("").equals("latest") ? SubjectQueries.LATEST
          : integer(one.path("version"), "The version of a reference", ErrorCode.INVALID_REGISTRY_SCHEMA);
      if (version == 0 || Stream.of("name", "subject").map(one::path).anyMatch(n -> !n.isString() || isEmpty(n))) {
        throw invalid("Each reference needs a name, a subject, and a version from 1, or -1 for the latest.");
      }
      references.add(new SchemaReference(one.path("name").asString(), one.path("subject").asString(), version));
    }
    return references;
  }

  /** Returns the metadata with sorted members and without empty fields, so that every client's form is equal. */
  private static @Nullable String metadata(JsonNode metadata) {
    if (isEmpty(metadata)) {
      return null;
    }
    if (!(metadata instanceof ObjectNode fields)) {
      throw invalid("The field 'metadata' must be an object.");
    }
    fields.properties().removeIf(field -> isEmpty(field.getValue()));
    return fields.isEmpty() ? null : JSON.writeValueAsString(fields);
  }

  private static @Nullable UUID guid(JsonNode guid) {
    try {
      return isEmpty(guid) ? null : UUID.fromString(guid.asString(""));
    } catch (IllegalArgumentException e) {
      throw invalid("The field 'guid' must be a UUID.");
    }
  }

  /** Returns a number of at least -1, or 0 if the field is absent. */
  private static int integer(JsonNode field, String description, ErrorCode invalid) {
    if (isEmpty(field)) {
      return 0;
    }
    long number = field.asString("").matches("-1|[0-9]{1,10}") ? Long.parseLong(field.asString()) : Long.MAX_VALUE;
    if (number > Integer.MAX_VALUE) {
      throw invalid.exception(description + " must be a whole number from 1 to " + Integer.MAX_VALUE + ".");
    }
    return (int) number;
  }

  private static <E extends Enum<E>> @Nullable E constant(JsonNode body, String name, Class<E> type,
      ErrorCode invalid) {
    JsonNode field = body.path(name);
    if (isEmpty(field)) {
      return null;
    }
    List<E> constants = List.of(type.getEnumConstants());
    return constants.stream().filter(one -> one.name().equalsIgnoreCase(field.asString(""))).findFirst()
        .orElseThrow(() -> invalid.exception("The field '" + name + "' must be one of " + constants + "."));
  }

  /** Some clients send a rule set or metadata as an object whose collections are all empty or null. */
  private static boolean hasContent(JsonNode field) {
    return field.isObject() ? field.valueStream().anyMatch(one -> one.isContainer() && !one.isEmpty())
        : !isEmpty(field);
  }

  private static void rejectRules(JsonNode body, String name) {
    if (hasContent(body.path(name))) {
      throw ErrorCode.RULE_SET_NOT_SUPPORTED.exception("Ottla does not support rule sets. It rejects '" + name
          + "' because clients would not apply the rules, such as encryption.");
    }
  }

  private static void rejectOthers(JsonNode body, Set<String> known, HttpServletResponse response) {
    for (String name : others(body, known)) {
      if (!CONFLUENT_FIELDS.contains(name) && !UNSUPPORTED_CONFIG_FIELDS.contains(name)) {
        throw UnknownNames.rejected(name, known.stream().sorted().toList(), "Remove it from the body.");
      }
    }
    warnOfOthers(body, known, response);
  }

  private static void warnOfOthers(JsonNode body, Set<String> known, HttpServletResponse response) {
    List<String> others = others(body, known);
    if (!others.isEmpty()) {
      Warnings.add(response, "These fields have no effect: " + UnknownNames.quoted(others) + ".");
    }
  }

  private static List<String> others(JsonNode body, Set<String> known) {
    return body.properties().stream().filter(field -> !known.contains(field.getKey()) && !isEmpty(field.getValue()))
        .map(Map.Entry::getKey).toList();
  }

  private static boolean isEmpty(JsonNode field) {
    return field.isString() ? field.asString().isEmpty()
        : field.isNull() || field.isMissingNode() || (field.isContainer() && field.isEmpty());
  }

  private static OttlaException invalid(String message) {
    return ErrorCode.INVALID_REGISTRY_SCHEMA.exception(message);
  }
}
