package io.ottla.broker.schema;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.DialectId;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.NonValidationKeyword;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The compilation of one schema with the library. It decorates every keyword, so that both the compilation and each
 * later validation are bounded. Each instance is used once, by one thread.
 */
final class Compilation {
  static final long MAX_BYTES = 8 * 1024 * 1024;
  private static final int MAX_LOCATION_LENGTH = 1_000;
  private static final int NODE_BYTES = 250;
  /** Annotations that the library would assert, and keywords that are not part of JSON Schema. */
  private static final Set<String> IGNORED = Set.of("format", "contentEncoding", "contentMediaType", "readOnly",
      "writeOnly", "notAllowed", "discriminator", "propertyDependencies");
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  static final Set<String> EXCLUSIVE_BOUNDS = Set.of("exclusiveMinimum", "exclusiveMaximum");
  /** The base for relative references in a document without $id. The domain is reserved and cannot exist. */
  private static final SchemaLocation BASE = SchemaLocation.of("https://schema.invalid/topic");

  private final Budget budget;
  private final SchemaRegistry registry;
  private final Map<String, Dialect> dialects = new HashMap<>();
  private final Map<String, SchemaPattern> patterns = new HashMap<>();
  private final ReferenceGraph references = new ReferenceGraph();
  private final Subschemas subschemas = new Subschemas();
  private final List<UnionKeyword> unions = new ArrayList<>();
  private final SchemaLinter linter = new SchemaLinter();
  private long sizeInBytes;
  private boolean finished;

  /** @param loadable the URIs that may be loaded from the library's jar; no other loader is configured */
  Compilation(Budget budget, Predicate<String> loadable) {
    this.budget = budget;
    registry = SchemaRegistry.builder().defaultDialectId(DialectId.DRAFT_2020_12)
        .dialectRegistry((id, _) -> dialects.computeIfAbsent(id, this::dialect))
        .schemaLoader(loader -> loader.fetchRemoteResources(false).allow(iri -> loadable.test(iri.toString())))
        .schemaRegistryConfig(
            SchemaRegistryConfig.builder().preloadSchema(false).regularExpressionFactory(this::pattern).build())
        .build();
  }

  /** Returns the URI of the meta-schema that a document declares. */
  String dialectOf(JsonNode document) {
    return standard(registry.getDialect(document.path("$schema").asString(DialectId.DRAFT_2020_12)).getId()).getId();
  }

  CompiledSchema compile(JsonNode document, long documentBytes) {
    Schema schema = registry.getSchema(BASE, document);
    finish();
    CompiledSchema compiled = new CompiledSchema(schema, sizeInBytes + documentBytes, subschemas.hasNullable(),
        linter.list(document, subschemas));
    subschemas.clear();
    return compiled;
  }

  Schema load(String uri) {
    Schema schema = registry.getSchema(SchemaLocation.of(uri));
    finish();
    subschemas.clear();
    return schema;
  }

  private void finish() {
    references.resolve(subschemas);
    finished = true;
    ShapeAnalysis shapes = new ShapeAnalysis(subschemas);
    // With several drafts, one subschema can have a different meaning on each path that leads to it.
    unions.forEach(union -> union.prepare(dialects.size() == 1 ? shapes::of : _ -> Shape.ANY));
    // The analysis has its own limit, so that every stored schema stays within MAX_BYTES.
    sizeInBytes += shapes.sizeInBytes();
  }

  private static Dialect standard(String id) {
    return switch (id) {
      case DialectId.DRAFT_2020_12, DialectId.OPENAPI_3_1, "http://json-schema.org/schema",
          "http://json-schema.org/schema#", "https://json-schema.org/schema", "https://json-schema.org/schema#" ->
          Dialects.getDraft202012();
      case DialectId.DRAFT_2019_09 -> Dialects.getDraft201909();
      case DialectId.DRAFT_7 -> Dialects.getDraft7();
      case DialectId.DRAFT_6 -> Dialects.getDraft6();
      case DialectId.DRAFT_4 -> Dialects.getDraft4();
      default -> throw new UnusableInputException("$schema " + Violation.shorten(id, 200)
          + " is not supported; use draft 2020-12, 2019-09, draft-07, draft-06 or draft-04");
    };
  }

  private Dialect dialect(String id) {
    Dialect standard = standard(id);
    return Dialect.builder(id).specificationVersion(standard.getSpecificationVersion())
        .idKeyword(standard.getIdKeyword()).unknownKeywordFactory((name, _) -> {
          if (!standard.getKeywords().containsKey(name)) {
            linter.unknownKeyword(name);
          }
          return null;
        })
        .keywords(keywords(standard)
            .filter(keyword -> !(keyword instanceof AnnotationKeyword) && !IGNORED.contains(keyword.getValue()))
            .map(Decorated::new).toList())
        .build();
  }

  /** The bounds of {@code contains} also apply in draft-06 and draft-07, because stored schemas may rely on them. */
  private static Stream<Keyword> keywords(Dialect standard) {
    Map<String, Keyword> keywords = new HashMap<>(standard.getKeywords());
    if (keywords.containsKey("contains")) {
      List.of("minContains", "maxContains").forEach(name -> keywords.putIfAbsent(name, new NonValidationKeyword(name)));
    }
    return keywords.values().stream();
  }

  private SchemaPattern pattern(String source) {
    return patterns.computeIfAbsent(source, _ -> {
      PatternParser.Result parsed = new PatternParser(source).parse();
      grow(parsed.sizeInBytes());
      return new SchemaPattern(parsed.tree());
    });
  }

  /** The library compiles some subschemas more than once, so the size of the document does not bound the result. */
  private void grow(long bytes) {
    sizeInBytes += bytes;
    if (sizeInBytes > MAX_BYTES) {
      throw new UnusableInputException("its compiled form exceeds " + MAX_BYTES + " bytes; simplify the schema");
    }
  }

  private final class Decorated implements Keyword {
    private final Keyword standard;

    Decorated(Keyword standard) {
      this.standard = standard;
    }

    @Override
    public String getValue() {
      return standard.getValue();
    }

    @Override
    public @Nullable KeywordValidator newValidator(SchemaLocation location, JsonNode written, Schema parent,
        SchemaContext context) throws Exception {
      if (finished) {
        throw new UnusableInputException("a reference leads to a subschema that was not compiled");
      }
      String name = getValue();
      JsonNode argument = withStrings(name, written);
      int length = location.toString().length();
      if (length > MAX_LOCATION_LENGTH || (hasUri(name) && argument.asString("").length() > MAX_LOCATION_LENGTH)) {
        throw new UnusableInputException("the URI of a subschema has more than " + MAX_LOCATION_LENGTH + " characters");
      }
      grow(name.equals("enum") || name.equals("const") ? NODE_BYTES + 16L * argument.toString().length()
          : (NODE_BYTES + length) * (1L + argument.size()));
      if (EXCLUSIVE_BOUNDS.contains(name) && argument.isBoolean()) {
        return null;
      }
      if (name.equals("id") && !context.getDialect().getIdKeyword().equals("id")) {
        // After draft-04 it is an annotation, which generators use for the name of a type. The library rejects it.
        return null;
      }
      boolean applies = name.equals("$ref") || !parent.getSchemaNode().has("$ref") || appliesSiblingsOfRef(context);
      if (applies) {
        references.add(name, location, argument, parent, context);
      }
      KeywordValidator validator = validator(location, argument, parent, context);
      // A keyword such as $defs only registers its subschemas.
      if (standard instanceof NonValidationKeyword) {
        return null;
      }
      if (applies) {
        subschemas.addKeyword(parent.getSchemaNode(), name, argument);
      }
      return new MeteredKeyword(validator, argument, parent.getSchemaNode());
    }

    private KeywordValidator validator(SchemaLocation location, JsonNode argument, Schema parent,
        SchemaContext context) throws Exception {
      String name = getValue();
      if ((name.equals("anyOf") || name.equals("oneOf")) && argument.isArray() && !argument.isEmpty()) {
        UnionKeyword union = new UnionKeyword(standard, location, argument, parent, context);
        unions.add(union);
        return union;
      }
      BoundedKeywords.Rule rule = switch (name) {
        case "pattern" -> BoundedKeywords.pattern(argument, pattern(argument.stringValue()));
        case "propertyNames" -> BoundedKeywords.propertyNames(context.newSchema(location, argument, parent));
        default -> BoundedKeywords.of(name, argument, parent.getSchemaNode(), budget);
      };
      return rule != null ? new BoundedKeywords.Validator(name, location, rule)
          : standard.newValidator(location, argument, parent, context);
    }
  }

  private static boolean hasUri(String keyword) {
    return keyword.equals("id") || (keyword.startsWith("$") && !keyword.equals("$comment"));
  }

  private static boolean appliesSiblingsOfRef(SchemaContext context) {
    return context.getDialect().getSpecificationVersion().getOrder() > SpecificationVersion.DRAFT_7.getOrder();
  }

  /**
   * Converts a value to a string where a keyword needs one. The meta-schema does not check a subschema inside an
   * unknown keyword, such as OpenAPI's {@code components}, so a stored schema can have any value there.
   */
  private static JsonNode withStrings(String keyword, JsonNode argument) {
    return switch (keyword) {
      case "$ref", "$dynamicRef", "$recursiveRef", "pattern" -> NODES.stringNode(JsonValues.text(argument));
      case "required" -> names(argument);
      case "dependencies", "dependentRequired" -> {
        ObjectNode copy = NODES.objectNode();
        argument.properties().forEach(member -> copy.set(member.getKey(), names(member.getValue())));
        yield argument.isObject() ? copy : argument;
      }
      default -> argument;
    };
  }

  private static JsonNode names(JsonNode list) {
    if (!list.isArray()) {
      return list;
    }
    ArrayNode names = NODES.arrayNode(list.size());
    list.forEach(name -> names.add(JsonValues.text(name)));
    return names;
  }
}
