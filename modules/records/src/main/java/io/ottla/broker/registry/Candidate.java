package io.ottla.broker.registry;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PathRule;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.RegistryLimits;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client's schema with its references resolved in one image. The text is parsed on first use, and the result is
 * charged to the memory for requests until the candidate is closed. Not thread-safe.
 */
final class Candidate implements AutoCloseable {
  /** The limit for a schema and its transitive references together, which are all in memory while it is parsed. */
  static final int MAX_TOTAL_CHARACTERS = 4 * RegistryLimits.MAX_SCHEMA_BYTES;

  private final SchemaContent sent;
  private final boolean normalize;
  private final PathRule rule;
  private final SchemaSource source;
  private final ParserPermits permits;
  private @Nullable ParsedSchema parsed;
  private @Nullable HeldMemory memory;
  private @Nullable OttlaException strictFailure;

  /** @param sent its references exist in the image */
  Candidate(RegistryImage image, SchemaContent sent, boolean normalize, PathRule rule, ParserPermits permits) {
    if (image.dependencies(sent.references()).size() > RegistryLimits.MAX_REFERENCES) {
      throw tooManyReferences();
    }
    this.sent = sent;
    this.normalize = normalize;
    this.rule = rule;
    this.permits = permits;
    this.source = SchemaSource.of(image, sent);
    if (!sent.references().isEmpty() && source.characters() > MAX_TOTAL_CHARACTERS) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception("The schema and its transitive references have "
          + source.characters() + " characters, but the limit is " + MAX_TOTAL_CHARACTERS + ".");
    }
  }

  static OttlaException tooManyReferences() {
    return ErrorCode.SCHEMA_TOO_LARGE
        .exception("The schema has more than " + RegistryLimits.MAX_REFERENCES + " transitive references.");
  }

  /** Returns the content with the text as the client sent it. */
  SchemaContent sent() {
    return sent;
  }

  boolean normalize() {
    return normalize;
  }

  /** Returns whether the sender may number messages differently than a stored schema with the very same text. */
  boolean maySkipDeclaredEntries() {
    return rule == PathRule.DECLARED_WITHOUT_ENTRIES && sent.text().contains("map_entry");
  }

  String lookupKey() {
    ParsedSchema schema = parsed();
    return permits.run(characters(), () -> source.lookupKey(schema));
  }

  /** Returns the content under {@link PathRule#COMPILED}, which stored schemas can have, if it is known to differ. */
  Optional<SchemaContent> compiled() {
    return Optional.ofNullable(normalize ? null : parsed().layout().compiledText())
        .map(text -> new SchemaContent(sent.type(), text, sent.references(), sent.metadata()));
  }

  long characters() {
    return source.characters();
  }

  /** Returns the parsed schema, which may fail the checks that only new schemas must pass. */
  ParsedSchema parsed() {
    if (parsed == null) {
      ParsedSchema schema = permits.run(source.characters(), this::parse);
      memory = permits.retain(schema);
      parsed = schema;
    }
    return parsed;
  }

  /** Returns the parsed schema, or throws if it is not valid as a new schema. */
  ParsedSchema parsedStrictly() {
    ParsedSchema schema = parsed();
    if (strictFailure != null) {
      throw strictFailure;
    }
    return schema;
  }

  /** Returns the content to store. */
  SchemaContent canonical() {
    ParsedSchema schema = parsed();
    if (!normalize) {
      return new SchemaContent(sent.type(), schema.canonicalText(), sent.references(), sent.metadata());
    }
    try {
      return new SchemaContent(sent.type(), permits.run(characters(), schema::normalizedText),
          sent.references().stream().sorted(Comparator.comparing(SchemaReference::name)).toList(), sent.metadata());
    } catch (InvalidSchemaException e) {
      throw RegistryErrors.of(e);
    }
  }

  @Override
  public void close() {
    if (memory != null) {
      memory.close();
    }
  }

  private ParsedSchema parse() {
    try {
      permits.requireHeapFor(source.characters());
      return source.parse(true, rule);
    } catch (InvalidSchemaException e) {
      strictFailure = RegistryErrors.of(e);
      if (e.isTooLarge()) {
        throw strictFailure;
      }
    }
    try {
      return source.parse(false, rule);
    } catch (InvalidSchemaException e) {
      throw RegistryErrors.of(e);
    }
  }
}
