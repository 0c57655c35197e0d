package io.ottla.broker.registry.format.jsonschema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.SchemaFormat;
import io.ottla.broker.registry.format.SchemaText;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/**
 * Parses JSON Schemas of the drafts 04 to 2020-12; the default is draft-07. Parsing does not compile a validator, so a
 * schema that the broker cannot enforce, such as one with a backreference in a pattern, can still be registered.
 */
public final class JsonSchemaFormat implements SchemaFormat {
  @Override
  public ParsedSchema parse(String text, SequencedMap<String, String> references, boolean strict) {
    SchemaJson json = new SchemaJson();
    JsonNode tree = json.read(SchemaText.checked(text), strict);
    if (!tree.isObject() && !tree.isBoolean()) {
      throw new InvalidSchemaException("A JSON Schema must be an object or a boolean.");
    }
    String canonical = SchemaText.checked(tree.toString());
    SequencedMap<String, JsonNode> trees = new LinkedHashMap<>();
    references.forEach((name, document) -> trees.put(name, json.read(document, false)));
    Translator translator = new Translator(new Documents(tree, trees), strict,
        () -> UUID.nameUUIDFromBytes((canonical + references).getBytes(UTF_8)).toString());
    return new ParsedJsonSchema(canonical, tree.path("title").stringValue(null), translator.translate());
  }
}
