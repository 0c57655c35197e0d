package io.ottla.broker.schema;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.RefValidator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The directed graph of the subschemas that apply to the same value as their parent. A cycle in this graph would
 * recurse without consuming input. A topological sort (Kahn's algorithm) finds such a cycle.
 */
final class ReferenceGraph {
  private final IdentityHashMap<JsonNode, List<JsonNode>> edges = new IdentityHashMap<>();
  /** One extra node for each dynamic anchor name, with an edge to every subschema that declares the name. */
  private final Map<String, JsonNode> dynamicAnchors = new HashMap<>();
  private final Queue<Reference> unresolved = new ArrayDeque<>();

  private record Reference(String keyword, JsonNode from, String uri, RefValidator resolver) {}

  /** Records one keyword of a subschema. */
  void add(String keyword, SchemaLocation location, JsonNode argument, Schema parent, SchemaContext context) {
    JsonNode from = parent.getSchemaNode();
    switch (keyword) {
      case "allOf", "anyOf", "oneOf", "dependentSchemas", "dependencies" -> argument.forEach(to -> link(from, to));
      case "not" -> link(from, argument);
      case "if" -> List.of(argument, from.path("then"), from.path("else")).forEach(to -> link(from, to));
      case "$dynamicAnchor", "$recursiveAnchor" -> link(anchor(argument), from);
      case "$ref", "$dynamicRef", "$recursiveRef" -> unresolved
          .add(new Reference(keyword, from, argument.stringValue(),
              new RefValidator(location, argument, parent, context)));
      default -> {
        // The other keywords apply their subschemas to parts of the value.
      }
    }
  }

  /** Resolves all references, which may compile further subschemas, and rejects a cycle. */
  void resolve(Subschemas subschemas) {
    while (!unresolved.isEmpty()) {
      Reference reference = unresolved.remove();
      JsonNode target = target(reference);
      link(reference.from(), target);
      if (reference.keyword().equals("$ref")) {
        subschemas.addTarget(reference.from(), target);
      } else if (reference.keyword().equals("$recursiveRef") && target.path("$recursiveAnchor").asBoolean(false)) {
        link(reference.from(), anchor(target.path("$recursiveAnchor")));
      } else if (reference.keyword().equals("$dynamicRef") && target.has("$dynamicAnchor")
          && reference.uri().endsWith("#" + JsonValues.text(target.path("$dynamicAnchor")))) {
        link(reference.from(), anchor(target.path("$dynamicAnchor")));
      }
    }
    requireNoCycle();
    edges.clear();
  }

  private static JsonNode target(Reference reference) {
    Schema target;
    try {
      target = reference.resolver().getSchemaRef().getSchema();
    } catch (UnusableInputException e) {
      throw e;
    } catch (SchemaException e) {
      target = null;
    }
    if (target == null || !(target.getSchemaNode().isObject() || target.getSchemaNode().isBoolean())) {
      throw new UnusableInputException(reference.keyword() + " " + Violation.shorten(reference.uri(), 200)
          + " does not refer to a schema in this document. Brokers never fetch schemas; copy the target into $defs");
    }
    return target.getSchemaNode();
  }

  private JsonNode anchor(JsonNode name) {
    return dynamicAnchors.computeIfAbsent(name.toString(), _ -> JsonNodeFactory.instance.objectNode());
  }

  private void link(JsonNode from, JsonNode to) {
    if (to.isObject()) {
      edges.computeIfAbsent(from, _ -> new ArrayList<>()).add(to);
    }
  }

  private void requireNoCycle() {
    IdentityHashMap<JsonNode, Integer> incoming = new IdentityHashMap<>();
    edges.values().forEach(targets -> targets.forEach(to -> incoming.merge(to, 1, Integer::sum)));
    Queue<JsonNode> ready = new ArrayDeque<>();
    edges.keySet().stream().filter(node -> !incoming.containsKey(node)).forEach(ready::add);
    while (!ready.isEmpty()) {
      for (JsonNode to : edges.getOrDefault(ready.remove(), List.of())) {
        if (incoming.merge(to, -1, Integer::sum) == 0) {
          ready.add(to);
        }
      }
    }
    if (incoming.values().stream().anyMatch(count -> count > 0)) {
      throw new UnusableInputException("its references form a cycle that never descends into a property or an item");
    }
  }
}
