package io.ottla.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.DialectId;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.NonValidationKeyword;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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
  private static final Set<String> SIZES = Set.of("minLength", "maxLength", "minItems", "maxItems", "minProperties",
      "maxProperties");
  /** The base for relative references in a document without $id. The domain is reserved and cannot exist. */
  private static final SchemaLocation BASE = SchemaLocation.of("https://schema.invalid/topic");

  private final Budget budget;
  private final SchemaRegistry registry;
  private final Map<String, Dialect> dialects = new HashMap<>();
  private final Map<String, SchemaPattern> patterns = new HashMap<>();
  private final ReferenceGraph references = new ReferenceGraph();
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
    return registry.getDialect(document.path("$schema").asText(DialectId.DRAFT_2020_12)).getId();
  }

  Schema compile(JsonNode document) {
    return finish(registry.getSchema(BASE, document));
  }

  Schema load(String uri) {
    return finish(registry.getSchema(SchemaLocation.of(uri)));
  }

  private Schema finish(Schema schema) {
    references.resolve();
    finished = true;
    return schema;
  }

  /** Returns an estimate of the heap size of the compiled schema. */
  long sizeInBytes() {
    return sizeInBytes;
  }

  private Dialect dialect(String id) {
    Dialect standard = switch (id) {
      case DialectId.DRAFT_2020_12 -> Dialects.getDraft202012();
      case DialectId.DRAFT_2019_09 -> Dialects.getDraft201909();
      case DialectId.DRAFT_7 -> Dialects.getDraft7();
      default -> throw new UnusableInputException(
          "$schema " + Violation.shorten(id, 200) + " is not supported; use draft 2020-12, 2019-09 or draft-07");
    };
    return Dialect.builder(id).specificationVersion(standard.getSpecificationVersion())
        .unknownKeywordFactory((_, _) -> null)
        .keywords(standard.getKeywords().values().stream()
            .filter(keyword -> !(keyword instanceof AnnotationKeyword) && !IGNORED.contains(keyword.getValue()))
            .map(Decorated::new).toList())
        .build();
  }

  private SchemaPattern pattern(String source) {
    return patterns.computeIfAbsent(source, _ -> {
      SchemaPattern pattern = new SchemaPattern(source);
      grow(pattern.sizeInBytes());
      return pattern;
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
    public @Nullable KeywordValidator newValidator(SchemaLocation location, JsonNode argument, Schema parent,
        SchemaContext context) throws Exception {
      if (finished) {
        throw new UnusableInputException("a reference leads to a subschema that was not compiled");
      }
      String name = getValue();
      int length = location.toString().length();
      if (length > MAX_LOCATION_LENGTH || (name.startsWith("$") && !name.equals("$comment")
          && argument.asText().length() > MAX_LOCATION_LENGTH)) {
        throw new UnusableInputException("the URI of a subschema has more than " + MAX_LOCATION_LENGTH + " characters");
      }
      grow(name.equals("enum") || name.equals("const") ? NODE_BYTES + 16L * argument.toString().length()
          : (NODE_BYTES + length) * (1L + argument.size()));
      references.add(name, location, argument, parent, context);
      BoundedKeywords.Rule rule = switch (name) {
        case "pattern" -> BoundedKeywords.pattern(argument, pattern(argument.asText()));
        case "propertyNames" -> BoundedKeywords.propertyNames(context.newSchema(location, argument, parent));
        default -> BoundedKeywords.of(name, argument, budget);
      };
      KeywordValidator validator = rule != null ? new BoundedKeywords.Validator(name, location, rule)
          : standard.newValidator(location, withinInt(name, argument), parent, context);
      // A keyword such as $defs only registers its subschemas.
      return standard instanceof NonValidationKeyword ? null : new MeteredKeyword(validator, argument);
    }
  }

  /** The library would truncate a size limit to 32 bits. */
  private static JsonNode withinInt(String keyword, JsonNode argument) {
    return SIZES.contains(keyword) && argument.isNumber() && !argument.canConvertToInt()
        ? IntNode.valueOf(Integer.MAX_VALUE)
        : argument;
  }
}
