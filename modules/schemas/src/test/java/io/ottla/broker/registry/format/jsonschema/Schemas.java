package io.ottla.broker.registry.format.jsonschema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PayloadBudget;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Parses schemas and values that are written with single quotes. */
final class Schemas {
  static final String DRAFT_4 = "'$schema':'http://json-schema.org/draft-04/schema#'";
  static final String DRAFT_2020 = "'$schema':'https://json-schema.org/draft/2020-12/schema'";

  private Schemas() {
  }

  static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  /** @param references pairs of a name and a document */
  static ParsedSchema parse(String schema, String... references) {
    SequencedMap<String, String> documents = new LinkedHashMap<>();
    for (int i = 0; i < references.length; i += 2) {
      documents.put(references[i], json(references[i + 1]));
    }
    return new JsonSchemaFormat().parse(json(schema), documents, true);
  }

  static ParsedSchema imported(String schema) {
    return new JsonSchemaFormat().parse(json(schema), new LinkedHashMap<>(), false);
  }

  static void validate(ParsedSchema schema, String value) {
    schema.codec(List.of()).validate(UTF_8.encode(json(value)), PayloadBudget.unlimitedMemory());
  }

  static boolean accepts(ParsedSchema schema, String value) {
    try {
      validate(schema, value);
      return true;
    } catch (InvalidPayloadException e) {
      assertThat(e.getMessage()).doesNotContain("cannot validate");
      return false;
    }
  }
}
