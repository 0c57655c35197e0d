package io.ottla.broker.registry.format.avro;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;

/** Builds the graph of {@link AvroType} nodes from the library's schema, and estimates its heap size. */
final class TypeGraph {
  private static final int TYPE_BYTES = 160;
  /** The size of a name with its entry in an index, without its characters. */
  private static final int NAME_BYTES = 110;
  private static final int FIELD_BYTES = 80;

  private final Map<String, AvroType> named = new HashMap<>();
  private final Map<Schema.Type, AvroType> primitives = new HashMap<>();
  private final Defaults defaults = new Defaults();
  private final boolean strict;
  private final Set<String> referenced;
  private final AvroType root;
  private long bytes;

  /** @param referenced the names of the types from references, whose defaults need not be valid */
  TypeGraph(Schema schema, boolean strict, Set<String> referenced) {
    this.strict = strict;
    this.referenced = referenced;
    root = convert(schema);
    bytes += defaults.encodeAll();
  }

  AvroType root() {
    return root;
  }

  long bytes() {
    return bytes;
  }

  private AvroType convert(Schema schema) {
    Schema.Type kind = schema.getType();
    String name = kind == Schema.Type.UNION ? "union" : schema.getFullName();
    AvroType type = new AvroType(kind, name);
    AvroType known = switch (kind) {
      case RECORD, ENUM, FIXED -> named.putIfAbsent(name, type);
      case ARRAY, MAP, UNION -> null;
      default -> schema.getLogicalType() == null ? primitives.putIfAbsent(kind, type) : null;
    };
    if (known != null) {
      return known;
    }
    bytes += TYPE_BYTES;
    if (type.isNamed()) {
      count(name);
      type.aliases = schema.getAliases().stream().map(alias -> count(alias.replaceFirst("^[.]", "")))
          .collect(Collectors.toSet());
    }
    LogicalType logical = schema.getLogicalType();
    if (logical instanceof LogicalTypes.Decimal decimal) {
      type.decimal = new Decimal(decimal.getPrecision(), decimal.getScale());
    } else if (logical != null) {
      type.time = TimeType.named(logical.getName());
    }
    type.jsonKinds = jsonKinds(type);
    switch (kind) {
      case FIXED -> type.fixedSize = schema.getFixedSize();
      case ENUM -> {
        type.symbols = List.copyOf(schema.getEnumSymbols());
        type.indexes = index(type.symbols);
        type.defaultSymbol = schema.getEnumDefault();
      }
      case ARRAY -> type.children = new AvroType[] {convert(schema.getElementType())};
      case MAP -> type.children = new AvroType[] {convert(schema.getValueType())};
      case RECORD -> addFields(schema, type);
      case UNION -> addBranches(schema, type);
      default -> {
      }
    }
    return type;
  }

  private static int jsonKinds(AvroType type) {
    return switch (type.kind) {
      case NULL -> JsonTape.NULL;
      case BOOLEAN -> JsonTape.BOOLEAN;
      case INT, LONG -> JsonTape.NUMBER | (type.time != null ? JsonTape.STRING : 0);
      case FLOAT, DOUBLE -> JsonTape.NUMBER | JsonTape.STRING;
      case BYTES, FIXED -> JsonTape.STRING | (type.decimal != null ? JsonTape.NUMBER : 0);
      case STRING, ENUM -> JsonTape.STRING;
      case ARRAY -> JsonTape.ARRAY;
      case MAP, RECORD -> JsonTape.OBJECT;
      case UNION -> 0;
    };
  }

  private void addFields(Schema schema, AvroType record) {
    record.indexes = index(schema.getFields().stream().map(Schema.Field::name).toList());
    record.fields = new AvroType.Field[schema.getFields().size()];
    for (Schema.Field source : schema.getFields()) {
      AvroType.Field field = new AvroType.Field(source.name(), List.copyOf(source.aliases()), convert(source.schema()));
      field.aliases.forEach(this::count);
      bytes += FIELD_BYTES + field.quotedName.length;
      record.fields[source.pos()] = field;
      if (source.hasDefaultValue()) {
        defaults.add(record, field, Accessor.defaultValue(source), strict && !referenced.contains(record.name));
      }
    }
  }

  private void addBranches(Schema schema, AvroType union) {
    union.children = new AvroType[schema.getTypes().size()];
    for (int i = 0; i < union.children.length; i++) {
      AvroType branch = convert(schema.getTypes().get(i));
      union.children[i] = branch;
      union.contestedKinds |= union.jsonKinds & branch.jsonKinds;
      union.jsonKinds |= branch.jsonKinds;
    }
    if (!union.isOptional()) {
      // A bare object can look like the object that selects a branch.
      union.contestedKinds |= union.jsonKinds & JsonTape.OBJECT;
    }
    union.indexes = index(Arrays.stream(union.children).map(branch -> branch.name).toList());
  }

  /** The map stays fast if hash codes collide, which the maps of {@code Map.copyOf} do not. */
  private Map<String, Integer> index(List<String> names) {
    Map<String, Integer> indexes = HashMap.newHashMap(names.size());
    names.forEach(name -> indexes.put(count(name), indexes.size()));
    return indexes;
  }

  private String count(String name) {
    bytes += NAME_BYTES + name.length();
    return name;
  }
}
