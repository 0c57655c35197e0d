package io.ottla.broker.registry.format.jsonschema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.AllOf;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Conditional;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Dependencies;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Not;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Types;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Union;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Unsupported;
import io.ottla.broker.registry.format.compatibility.jsonschema.Subschema;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Translates the documents of any draft to a graph of {@link Subschema}s. It uses a work list, because a chain of
 * references can be far deeper than a stack. Each instance is used once.
 */
final class Translator {
  private final Documents documents;
  private final boolean strict;
  private final Supplier<String> fingerprint;
  private final IdentityHashMap<JsonNode, Subschema> known = new IdentityHashMap<>();
  private final Queue<Pending> pending = new ArrayDeque<>();
  private final Set<String> patterns = new HashSet<>();
  private @Nullable String problem;
  private @Nullable String hash;

  private record Pending(Documents.Position position, Subschema schema) {}

  /**
   * @param patterns the regular expressions of the schema
   * @param problem why the schema cannot validate values, if that is known without compiling it
   */
  record Result(Subschema root, Set<String> patterns, @Nullable String problem) {}

  /**
   * @param strict whether to reject a malformed keyword or an unresolved reference, which older registries may hold
   * @param fingerprint returns a hash of all documents
   */
  Translator(Documents documents, boolean strict, Supplier<String> fingerprint) {
    this.documents = documents;
    this.strict = strict;
    this.fingerprint = fingerprint;
  }

  Result translate() {
    Documents.Position top = documents.root();
    Subschema root = subschema(top);
    drain();
    Result result = new Result(root, Set.copyOf(patterns), problem);
    if (strict) {
      // Another schema can refer to a definition that this schema does not use.
      for (String keyword : List.of("definitions", "$defs")) {
        Documents.Position definitions = documents.child(top, keyword);
        definitions.node().properties().stream()
            .filter(member -> member.getValue().isObject() && !known.containsKey(member.getValue()))
            .forEach(member -> subschema(documents.child(definitions, member.getKey())));
      }
      drain();
      requireNoCycle();
    }
    return result;
  }

  private void drain() {
    while (!pending.isEmpty()) {
      Pending next = pending.remove();
      new Keywords(this, documents, next.position()).define(next.schema());
    }
  }

  /** Returns the node for a position, which is defined later. */
  Subschema subschema(Documents.Position position) {
    JsonNode node = position.node();
    if (node.isBoolean() || node.isMissingNode()) {
      return Subschema.of(position.location(), node.asBoolean(true) ? List.of() : List.of(new Types(Set.of())));
    } else if (!node.isObject()) {
      return Subschema.of(position.location(),
          List.of(malformed(position, "schema", "a schema must be an object or a boolean")));
    }
    Subschema schema = known.get(node);
    if (schema == null) {
      schema = new Subschema(position.location());
      known.put(node, schema);
      pending.add(new Pending(position, schema));
    } else {
      schema.markShared();
    }
    return schema;
  }

  void addPattern(String pattern) {
    patterns.add(pattern);
  }

  /** Rejects a part of the schema, or else returns the constraint that stands for it. */
  Constraint malformed(Documents.Position position, String keyword, String reason) {
    if (strict) {
      throw new InvalidSchemaException("The JSON Schema is invalid at " + position.location() + ": " + reason + ".");
    }
    return unsupported(position, keyword, reason,
        UUID.nameUUIDFromBytes(position.node().toString().getBytes(UTF_8)).toString());
  }

  /** Returns the constraint for a dynamic reference whose target can be anywhere in the documents. */
  Constraint dynamic(Documents.Position position, String keyword) {
    hash = hash == null ? fingerprint.get() : hash;
    return unsupported(position, keyword, "the target of " + keyword + " depends on the path that leads to it", hash);
  }

  private Constraint unsupported(Documents.Position position, String keyword, String reason, String identity) {
    problem = problem == null ? "at " + position.location() + ", " + reason : problem;
    return new Unsupported(keyword, identity);
  }

  /** Rejects references that recurse without consuming input. This is Kahn's algorithm for a topological sort. */
  private void requireNoCycle() {
    Set<Subschema> nodes = new HashSet<>(known.values());
    Queue<Subschema> unvisited = new ArrayDeque<>(nodes);
    Map<Subschema, Integer> incoming = new HashMap<>();
    while (!unvisited.isEmpty()) {
      for (Subschema to : appliedInPlace(unvisited.remove())) {
        incoming.merge(to, 1, Integer::sum);
        if (nodes.add(to)) {
          unvisited.add(to);
        }
      }
    }
    Queue<Subschema> ready = new ArrayDeque<>(nodes.stream().filter(node -> !incoming.containsKey(node)).toList());
    while (!ready.isEmpty()) {
      for (Subschema to : appliedInPlace(ready.remove())) {
        if (incoming.computeIfPresent(to, (_, count) -> count == 1 ? null : count - 1) == null) {
          ready.add(to);
        }
      }
    }
    if (!incoming.isEmpty()) {
      throw new InvalidSchemaException(
          "The references of the JSON Schema form a cycle that never descends into a property or an item.");
    }
  }

  private static List<Subschema> appliedInPlace(Subschema schema) {
    return schema.constraints().stream().<Subschema>flatMap(constraint -> switch (constraint) {
      case AllOf all -> all.parts().stream();
      case Union union -> union.branches().stream();
      case Not not -> Stream.of(not.excluded());
      case Conditional conditional -> Stream.of(conditional.condition(), conditional.then(), conditional.otherwise());
      case Dependencies dependencies -> dependencies.schemas().values().stream();
      default -> Stream.empty();
    }).toList();
  }
}
