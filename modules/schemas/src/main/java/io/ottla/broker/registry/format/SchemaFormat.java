package io.ottla.broker.registry.format;

import java.util.SequencedMap;

/** The parser of one schema language. Implementations are stateless. */
public interface SchemaFormat {
  /**
   * Parses a schema.
   *
   * @param references the canonical text of each direct or transitive reference by name, dependencies first
   * @param strict whether to apply the checks for new schemas, which imported and stored schemas need not pass
   * @throws InvalidSchemaException if the schema is invalid or too large
   */
  ParsedSchema parse(String text, SequencedMap<String, String> references, boolean strict);

  /** Parses a schema with another rule than {@link PathRule#COMPILED}. Only Protobuf has message paths. */
  default ParsedSchema parse(String text, SequencedMap<String, String> references, boolean strict, PathRule rule) {
    return parse(text, references, strict);
  }
}
