package io.ottla.broker.schema;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/** The symbol table of a compilation: the keywords that are enforced in each subschema, and the targets of $ref. */
final class Subschemas {
  private final IdentityHashMap<JsonNode, Map<String, JsonNode>> keywords = new IdentityHashMap<>();
  private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();

  /** Returns whether a subschema has OpenAPI 3.0's {@code "nullable": true}. */
  static boolean isNullable(JsonNode schema) {
    return schema.path("nullable").booleanValue(false);
  }

  void addKeyword(JsonNode schema, String name, JsonNode argument) {
    keywords.computeIfAbsent(schema, _ -> new LinkedHashMap<>()).put(name, argument);
  }

  /** The library can compile a subschema under two base URIs. If the targets then differ, neither is used. */
  @SuppressWarnings("ReferenceEquality") // a node is a position in the document
  void addTarget(JsonNode schema, JsonNode target) {
    targets.merge(schema, target, (first, second) -> first == second ? first : BooleanNode.TRUE);
  }

  Map<String, JsonNode> keywords(JsonNode schema) {
    return keywords.getOrDefault(schema, Map.of());
  }

  JsonNode target(JsonNode schema) {
    return targets.getOrDefault(schema, BooleanNode.TRUE);
  }

  boolean hasNullable() {
    return keywords.keySet().stream().anyMatch(Subschemas::isNullable);
  }

  /** Returns whether a breadth-first search from a schema reaches a keyword that can reject a value. */
  boolean hasAssertion(JsonNode root) {
    Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Queue<JsonNode> pending = new ArrayDeque<>(List.of(root));
    while (!pending.isEmpty()) {
      JsonNode schema = pending.remove();
      if (schema.isArray()) {
        schema.forEach(pending::add);
      } else if (schema.equals(BooleanNode.FALSE)) {
        return true;
      } else if (seen.add(schema)) {
        for (Map.Entry<String, JsonNode> keyword : keywords(schema).entrySet()) {
          JsonNode argument = keyword.getValue();
          switch (keyword.getKey()) {
            case "$ref" -> pending.add(target(schema));
            case "allOf", "anyOf", "prefixItems", "properties", "patternProperties", "dependentSchemas" ->
                argument.forEach(pending::add);
            case "additionalProperties", "propertyNames", "unevaluatedItems", "unevaluatedProperties" ->
                pending.add(argument);
            case "items" -> pending.addAll(List.of(argument, schema.path("additionalItems")));
            case "if" -> pending.addAll(List.of(schema.path("then"), schema.path("else")));
            default -> {
              if (!keyword.getKey().equals("true") && !(keyword.getKey().equals("required") && argument.isEmpty())) {
                return true;
              }
            }
          }
        }
      }
    }
    return false;
  }

  /** Frees the table, which the compiled schema would otherwise retain. */
  void clear() {
    keywords.clear();
    targets.clear();
  }
}
