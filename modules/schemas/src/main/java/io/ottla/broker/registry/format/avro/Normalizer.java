package io.ottla.broker.registry.format.avro;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sorts the custom properties in the canonical text of a schema. Fields, symbols and defaults keep their order. */
final class Normalizer {
  private static final Set<String> TYPE_ATTRIBUTES =
      Set.of("type", "name", "namespace", "doc", "fields", "symbols", "items", "values", "size");
  private static final Set<String> ENUM_ATTRIBUTES = Set.of("type", "name", "namespace", "doc", "symbols", "default");
  private static final Set<String> FIELD_ATTRIBUTES = Set.of("name", "type", "doc", "default", "order", "aliases");

  private Normalizer() {
  }

  static String normalize(String canonicalText) {
    JsonNode schema = SchemaPrecheck.JSON.readTree(canonicalText);
    sortType(schema);
    return SchemaPrecheck.JSON.writeValueAsString(schema);
  }

  private static void sortType(JsonNode type) {
    if (!(type instanceof ObjectNode object)) {
      type.forEach(Normalizer::sortType);
      return;
    }
    sortType(object.path("items"));
    sortType(object.path("values"));
    for (JsonNode field : object.path("fields")) {
      sortType(field.path("type"));
      sortProperties((ObjectNode) field, FIELD_ATTRIBUTES);
    }
    boolean isEnum = object.path("type").asString().equals("enum");
    // The library prints the aliases of a type after its properties.
    JsonNode aliases = object.remove("aliases");
    sortProperties(object, isEnum ? ENUM_ATTRIBUTES : TYPE_ATTRIBUTES);
    if (aliases != null) {
      object.set("aliases", aliases);
    }
  }

  /** Moves all members except the attributes to the end, in the order of their names. */
  private static void sortProperties(ObjectNode object, Set<String> attributes) {
    Map<String, JsonNode> properties = new TreeMap<>();
    object.properties().stream().filter(member -> !attributes.contains(member.getKey()))
        .forEach(member -> properties.put(member.getKey(), member.getValue()));
    properties.forEach((name, value) -> {
      sortMembers(value);
      object.remove(name);
      object.set(name, value);
    });
  }

  private static void sortMembers(JsonNode value) {
    if (value instanceof ObjectNode object) {
      sortProperties(object, Set.of());
    } else {
      value.forEach(Normalizer::sortMembers);
    }
  }
}
