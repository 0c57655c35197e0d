package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.SchemaFormat;
import io.ottla.broker.registry.format.SchemaText;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/** Parses and prints Avro schemas with Apache Avro, after {@link SchemaPrecheck} has bounded the library's work. */
public final class AvroFormat implements SchemaFormat {
  @Override
  public ParsedSchema parse(String text, SequencedMap<String, String> references, boolean strict) {
    String content = SchemaText.checked(text);
    SchemaPrecheck.check(content, references.values(), strict);
    // The library would apply its checks of names and defaults to imported references too, and its check of defaults
    // can take exponential time.
    Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    Schema schema;
    Set<String> referenced;
    String canonical;
    try {
      // Unlike parse, parseInternal does not resolve all known types again after each text.
      references.values().forEach(parser::parseInternal);
      Map<String, Schema> known = parser.getTypes();
      referenced = known.keySet();
      schema = parser.parse(content);
      canonical = print(schema, known);
    } catch (RuntimeException e) {
      throw new InvalidSchemaException(
          "The Avro schema is invalid: " + Objects.requireNonNullElse(e.getMessage(), "an attribute is malformed"));
    }
    TypeGraph graph = new TypeGraph(schema, strict, referenced);
    return new AvroSchema(SchemaText.checked(canonical), graph);
  }

  /** The replacement of the deprecated method cannot print the types of references by name. */
  @SuppressWarnings("deprecation")
  private static String print(Schema schema, Map<String, Schema> referenced) {
    return schema.toString(referenced.values(), false);
  }
}
