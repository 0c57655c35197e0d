package io.ottla.broker.registry.format.avro;

import java.util.Arrays;
import org.apache.avro.JsonProperties;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/**
 * Creates the library's schema for one level of a type: its names, symbols and size, with {@code null} as the type of
 * each field and item.
 */
final class Outline {
  private static final Schema NULL = Schema.create(Schema.Type.NULL);

  private Outline() {
  }

  @SuppressWarnings("deprecation") // the replacement applies only to parsing
  static Schema of(AvroType type) {
    // An imported schema may have invalid names. The library keeps its validator in a thread-local variable.
    NameValidator previous = Schema.getNameValidator();
    Schema.setNameValidator(NameValidator.NO_VALIDATION);
    try {
      Schema outline = switch (type.kind) {
        case ARRAY -> Schema.createArray(NULL);
        case MAP -> Schema.createMap(NULL);
        case FIXED -> Schema.createFixed(type.name, null, null, type.fixedSize);
        case ENUM -> Schema.createEnum(type.name, null, null, type.symbols, type.defaultSymbol);
        case RECORD -> Schema.createRecord(type.name, null, null, false,
            Arrays.stream(type.fields).map(Outline::field).toList());
        default -> Schema.create(type.kind);
      };
      type.aliases.forEach(alias -> outline.addAlias(alias, ""));
      return outline;
    } finally {
      Schema.setNameValidator(previous);
    }
  }

  private static Schema.Field field(AvroType.Field field) {
    Schema.Field outline =
        new Schema.Field(field.name, NULL, null, field.defaultValue != null ? JsonProperties.NULL_VALUE : null);
    // The library takes an alias that repeats the name for a second matching field.
    field.aliases.stream().filter(alias -> !alias.equals(field.name)).forEach(outline::addAlias);
    return outline;
  }
}
