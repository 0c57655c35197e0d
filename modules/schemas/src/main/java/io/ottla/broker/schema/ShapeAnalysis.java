package io.ottla.broker.schema;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeType;
import tools.jackson.databind.node.NullNode;

/**
 * A static analysis that derives the {@link Shape} of subschemas. At any of its limits it yields a shape with fewer
 * conditions, which is still correct, so it never makes a schema unusable. Each instance serves one compilation.
 */
final class ShapeAnalysis {
  /** Finds a tag such as {@code /type} or {@code /header/type}. */
  private static final int MAX_PATH_LENGTH = 2;
  private static final int MAX_NESTING = 32;
  private static final int MAX_ENTRIES = 150_000;
  private static final int ENTRY_BYTES = 48;

  private final Subschemas subschemas;
  /** The known shapes, by the length of the path at which the subschema applies. */
  private final List<IdentityHashMap<JsonNode, Shape>> known =
      Stream.generate(() -> new IdentityHashMap<JsonNode, Shape>()).limit(MAX_PATH_LENGTH + 1).toList();
  private long entries;

  ShapeAnalysis(Subschemas subschemas) {
    this.subschemas = subschemas;
  }

  Shape of(JsonNode schema) {
    return of(schema, 0, 0);
  }

  /** Returns an estimate of the heap size of all shapes. */
  long sizeInBytes() {
    return ENTRY_BYTES * entries;
  }

  private Shape of(JsonNode schema, int pathLength, int nesting) {
    if (entries > MAX_ENTRIES || nesting > MAX_NESTING) {
      return Shape.ANY;
    }
    Shape shape = known.get(pathLength).get(schema);
    if (shape == null) {
      shape = derive(schema, pathLength, nesting + 1);
      known.get(pathLength).put(schema, shape);
    }
    entries += shape.size();
    return shape;
  }

  private Shape derive(JsonNode schema, int pathLength, int nesting) {
    List<Shape> parts = new ArrayList<>();
    subschemas.keywords(schema).forEach((keyword, argument) -> {
      switch (keyword) {
        case "$ref" -> parts.add(of(subschemas.target(schema), pathLength, nesting));
        case "allOf" -> argument.forEach(part -> parts.add(of(part, pathLength, nesting)));
        case "anyOf", "oneOf" -> parts.add(union(argument, pathLength, nesting));
        case "type" -> parts.add(new Shape(types(argument), Set.of(), Map.of()));
        case "const" -> parts.add(constants(List.of(argument)));
        case "enum" -> parts.add(constants(argument));
        case "required" -> parts.add(pathLength == 0 && argument.isArray() ? required(argument) : Shape.ANY);
        case "properties" ->
            parts.add(pathLength < MAX_PATH_LENGTH ? properties(argument, pathLength, nesting) : Shape.ANY);
        default -> {
          // The other keywords add no cheap condition.
        }
      }
    });
    Shape shape = Shape.allOf(parts);
    return Subschemas.isNullable(schema) ? withNull(shape) : shape;
  }

  private Shape union(JsonNode branches, int pathLength, int nesting) {
    List<Shape> shapes = new ArrayList<>();
    for (JsonNode branch : branches) {
      shapes.add(of(branch, pathLength, nesting));
      entries += shapes.getLast().constantCount();
    }
    return shapes.isEmpty() || entries > MAX_ENTRIES ? Shape.ANY : Shape.anyOf(shapes);
  }

  private Shape properties(JsonNode properties, int pathLength, int nesting) {
    Map<List<String>, Map<String, String>> constants = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> property : properties.properties()) {
      of(property.getValue(), pathLength + 1, nesting).constants().forEach((path, values) -> constants
          .put(Stream.concat(Stream.of(property.getKey()), path.stream()).toList(), values));
    }
    return new Shape(Shape.ANY.types(), Set.of(), constants);
  }

  private static Shape required(JsonNode names) {
    Set<String> required = new LinkedHashSet<>();
    names.forEach(name -> required.add(JsonValues.text(name)));
    return new Shape(Shape.ANY.types(), required, Map.of());
  }

  private Shape constants(Iterable<JsonNode> allowed) {
    Map<String, String> scalars = new LinkedHashMap<>();
    for (JsonNode value : allowed) {
      if (!value.isContainer()) {
        scalars.put(JsonValues.canonicalScalar(value), BoundedKeywords.quote(value));
      }
    }
    entries += 3L * scalars.size();
    return new Shape(Shape.ANY.types(), Set.of(), Map.of(List.of(), scalars));
  }

  private Shape withNull(Shape shape) {
    Set<JsonNodeType> types = EnumSet.of(JsonNodeType.NULL);
    types.addAll(shape.types());
    Map<List<String>, Map<String, String>> constants = new LinkedHashMap<>(shape.constants());
    constants.computeIfPresent(List.of(), (_, values) -> {
      Map<String, String> more = new LinkedHashMap<>(values);
      more.put(JsonValues.canonicalScalar(NullNode.getInstance()), "null");
      entries += more.size();
      return more;
    });
    return new Shape(types, shape.required(), constants);
  }

  private static Set<JsonNodeType> types(JsonNode argument) {
    Set<JsonNodeType> types = EnumSet.noneOf(JsonNodeType.class);
    for (JsonNode name : argument.isArray() ? argument : List.of(argument)) {
      switch (JsonValues.text(name)) {
        case "object" -> types.add(JsonNodeType.OBJECT);
        case "array" -> types.add(JsonNodeType.ARRAY);
        case "string" -> types.add(JsonNodeType.STRING);
        case "number", "integer" -> types.add(JsonNodeType.NUMBER);
        case "boolean" -> types.add(JsonNodeType.BOOLEAN);
        case "null" -> types.add(JsonNodeType.NULL);
        default -> types.addAll(Shape.ANY.types());
      }
    }
    return types;
  }
}
