package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.SchemaText;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * A node in the type graph of an Avro schema, with only what payloads and compatibility checks need. It is much smaller
 * than the library's {@code Schema}. Only {@link TypeGraph} modifies it, before the graph is published.
 */
final class AvroType {
  /** A field of a record. */
  static final class Field {
    final String name;
    final byte[] quotedName;
    final List<String> aliases;
    final AvroType type;
    /** The encoded default, or null if the field has no valid default. */
    byte @Nullable [] defaultValue;
    /** Why the broker must not store the default although it is valid, or null. */
    @Nullable
    String defaultProblem;

    Field(String name, List<String> aliases, AvroType type) {
      this.name = name;
      this.quotedName = JsonStrings.quoted(name);
      this.aliases = aliases;
      this.type = type;
    }
  }

  private static final Field[] NO_FIELDS = {};
  private static final AvroType[] NO_TYPES = {};

  final Schema.Type kind;
  /** The full name of a named type, and otherwise the name of the kind. It identifies a branch of a union. */
  final String name;
  /** The full names under which a reader also accepts this type. */
  Set<String> aliases = Set.of();
  Field[] fields = NO_FIELDS;
  /** The branches of a union, or the one element type of an array or map. */
  AvroType[] children = NO_TYPES;
  List<String> symbols = List.of();
  @Nullable
  String defaultSymbol;
  /** The index of each field, symbol or branch by name. */
  Map<String, Integer> indexes = Map.of();
  int fixedSize;
  @Nullable
  Decimal decimal;
  /** Whether the schema calls these bytes a decimal, but not in a valid way, so that their plain form is base64. */
  boolean ignoredDecimal;
  @Nullable
  TimeType time;
  /** The {@link JsonTape} kinds that the plain form of this type can have, as a bit mask. */
  int jsonKinds;
  /** For a union, the JSON kinds for which a bare value does not identify the branch by its kind alone. */
  int contestedKinds;
  /** For a union, whether a branch has strings as its plain form, so that no string stands for a number or Boolean. */
  boolean takesStrings;
  /** For a union, whether an empty string stands for null, as an empty CSV cell does in a column of numbers. */
  boolean emptyIsNull;

  AvroType(Schema.Type kind, String name) {
    this.kind = kind;
    this.name = name;
  }

  AvroType element() {
    return children[0];
  }

  boolean isBinary() {
    return kind == Schema.Type.BYTES || kind == Schema.Type.FIXED;
  }

  boolean isFloatingPoint() {
    return kind == Schema.Type.FLOAT || kind == Schema.Type.DOUBLE;
  }

  boolean isNamed() {
    return kind == Schema.Type.RECORD || kind == Schema.Type.ENUM || kind == Schema.Type.FIXED;
  }

  /** Returns whether this union has at most one branch other than null. */
  boolean isOptional() {
    return children.length < 2
        || (children.length == 2 && (children[0].kind == Schema.Type.NULL || children[1].kind == Schema.Type.NULL));
  }

  /** Returns a short description for messages. */
  String describe() {
    if (kind == Schema.Type.UNION) {
      return Arrays.stream(children).limit(10).map(AvroType::describe)
          .collect(Collectors.joining(", ", "[", children.length > 10 ? ", ...]" : "]"));
    }
    String base = isNamed() ? kind.name().toLowerCase(Locale.ROOT) + " " + SchemaText.shorten(name, 100) : name;
    return decimal != null ? base + " (decimal)" : time != null ? base + " (" + time.logicalName + ")" : base;
  }
}
