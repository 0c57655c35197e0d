package io.ottla.broker.schema;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.node.JsonNodeType;

/**
 * Conditions that every value of a subschema meets, and that are cheap to test. A value that meets them can still be
 * invalid. The collections are shared between shapes, and never change.
 *
 * @param required the properties that an object must have
 * @param constants by path of property names, the allowed scalars: their canonical texts and their texts for messages
 */
record Shape(Set<JsonNodeType> types, Set<String> required, Map<List<String>, Map<String, String>> constants) {
  static final Shape ANY = new Shape(EnumSet.allOf(JsonNodeType.class), Set.of(), Map.of());

  /** Returns a shape of the values that have all of the shapes. */
  static Shape allOf(List<Shape> shapes) {
    if (shapes.size() == 1) {
      return shapes.getFirst();
    }
    Shape all = new Shape(EnumSet.allOf(JsonNodeType.class), new LinkedHashSet<>(), new LinkedHashMap<>());
    for (Shape shape : shapes) {
      all.types.retainAll(shape.types);
      all.required.addAll(shape.required);
      shape.constants.forEach((path, values) -> all.constants.merge(path, values,
          (first, second) -> first.size() <= second.size() ? first : second));
    }
    return all;
  }

  /** Returns a shape of the values that have any of the shapes, of which there is at least one. */
  static Shape anyOf(List<Shape> shapes) {
    Shape any = new Shape(EnumSet.noneOf(JsonNodeType.class), new LinkedHashSet<>(shapes.getFirst().required),
        new LinkedHashMap<>());
    shapes.getFirst().constants.keySet().forEach(path -> any.constants.put(path, new LinkedHashMap<>()));
    for (Shape shape : shapes) {
      any.types.addAll(shape.types);
      any.required.retainAll(shape.required);
      any.constants.keySet().retainAll(shape.constants.keySet());
      any.constants.forEach((path, values) -> values.putAll(shape.constants.getOrDefault(path, Map.of())));
    }
    return any;
  }

  /** Returns the number of names and paths. */
  int size() {
    return 1 + required.size() + constants.size();
  }

  int constantCount() {
    return constants.values().stream().mapToInt(Map::size).sum();
  }
}
