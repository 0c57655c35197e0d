package io.ottla.broker.registry.format.avro;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.JsonProperties;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Builds the graph of {@link AvroType} nodes from the library's schema, and estimates its heap size. */
final class TypeGraph {
  private static final int TYPE_BYTES = 160;
  /** The size of a name with its entry in an index, without its characters. */
  private static final int NAME_BYTES = 110;
  private static final int FIELD_BYTES = 80;

  private final Map<String, AvroType> named = new HashMap<>();
  private final Map<Schema.Type, AvroType> primitives = new HashMap<>();
  private final Defaults defaults = new Defaults();
  private final DecimalWarnings warnings = new DecimalWarnings();
  private final boolean strict;
  private final Set<String> referenced;
  private final AvroType root;
  private long bytes;

  /** @param referenced the names of the types from references, whose defaults need not be valid */
  TypeGraph(Schema schema, boolean strict, Set<String> referenced) {
    this.strict = strict;
    this.referenced = referenced;
    root = convert(schema, false);
    if (hasIgnoredDecimal(root)) {
      warnings.ignoredDecimal("the schema");
    }
    bytes += defaults.encodeAll();
    warnings.toList().forEach(this::count);
  }

  AvroType root() {
    return root;
  }

  long bytes() {
    return bytes;
  }

  List<String> warnings() {
    return warnings.toList();
  }

  /** @param inDecimalField whether the enclosing field has a decimal's logical type, which has no effect there */
  private AvroType convert(Schema schema, boolean inDecimalField) {
    AvroType type = sharedType(schema, inDecimalField);
    if (!type.isBinary() || type.decimal != null || !(inDecimalField || declaresDecimal(schema))) {
      return type;
    }
    // Other fields can use the same type as ordinary bytes.
    AvroType own = new AvroType(type.kind, type.name);
    own.aliases = type.aliases;
    own.fixedSize = type.fixedSize;
    own.jsonKinds = type.jsonKinds;
    own.ignoredDecimal = true;
    bytes += TYPE_BYTES;
    return own;
  }

  private static boolean declaresDecimal(JsonProperties typeOrField) {
    String name = typeOrField.getProp(LogicalType.LOGICAL_TYPE_PROP);
    return "decimal".equalsIgnoreCase(name) || "big-decimal".equals(name);
  }

  /** Searches unions, arrays and maps, but not the fields of records. */
  private static boolean hasIgnoredDecimal(AvroType type) {
    return type.ignoredDecimal || Arrays.stream(type.children).anyMatch(TypeGraph::hasIgnoredDecimal);
  }

  private AvroType sharedType(Schema schema, boolean inDecimalField) {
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
      case ARRAY -> type.children = new AvroType[] {convert(schema.getElementType(), inDecimalField)};
      case MAP -> type.children = new AvroType[] {convert(schema.getValueType(), inDecimalField)};
      case RECORD -> addFields(schema, type);
      case UNION -> addBranches(schema, type, inDecimalField);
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
      AvroType.Field field = new AvroType.Field(source.name(), List.copyOf(source.aliases()),
          convert(source.schema(), declaresDecimal(source)));
      if (hasIgnoredDecimal(field.type) && !referenced.contains(record.name)) {
        warnings.ignoredDecimal(DecimalWarnings.describe(record, field.name));
      }
      field.aliases.forEach(this::count);
      bytes += FIELD_BYTES + field.quotedName.length;
      record.fields[source.pos()] = field;
      if (source.hasDefaultValue()) {
        defaults.add(record, field, DeclaredDefault.of(source), strict && !referenced.contains(record.name));
      }
    }
  }

  private void addBranches(Schema schema, AvroType union, boolean inDecimalField) {
    union.children = new AvroType[schema.getTypes().size()];
    for (int i = 0; i < union.children.length; i++) {
      AvroType branch = convert(schema.getTypes().get(i), inDecimalField);
      union.children[i] = branch;
      union.contestedKinds |= union.jsonKinds & branch.jsonKinds;
      union.jsonKinds |= branch.jsonKinds;
      union.takesStrings |= (branch.jsonKinds & JsonTape.STRING) != 0 && !branch.isFloatingPoint();
    }
    union.emptyIsNull = (union.jsonKinds & JsonTape.NULL) != 0
        && (union.jsonKinds & (JsonTape.NUMBER | JsonTape.BOOLEAN)) != 0
        && Arrays.stream(union.children).noneMatch(branch -> branch.jsonKinds == JsonTape.STRING);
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
