package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.formats.json.JsonDefaults;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.NameValidator;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks the names and limits of a schema before the library parses it. The library recurses along nested types, copies
 * each node several times, and visits all types that are reachable from each named type, so a short text could exhaust
 * the stack, the heap or the CPU.
 */
final class SchemaPrecheck {
  /** Avro's parser accepts comments. */
  static final JsonMapper JSON = JsonDefaults.mapper().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();
  private static final Set<String> PRIMITIVES =
      Set.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");
  /** A level of types takes up to four levels of JSON, and a default takes one more. */
  private static final int MAX_JSON_DEPTH = 5 * SchemaText.MAX_DEPTH + 10;
  /** The depth that is allowed when a traversal starts at another named type than the root. */
  private static final int MAX_INNER_DEPTH = 2 * SchemaText.MAX_DEPTH;
  private static final int MAX_NAME_LENGTH = 1_000;
  // These limits apply to a schema together with its references.
  private static final int MAX_CHARACTERS = 8 * SchemaText.MAX_BYTES;
  private static final int MAX_TOKENS = 400_000;
  private static final int MAX_TYPES = 60_000;
  private static final int MAX_VISITS = 2_000_000;

  /** A definition, with the named types that it contains or names. */
  private static final class Node {
    private final List<Use> uses = new ArrayList<>();
    private int types;
    private int depth;
    private int visitedBy = -1;
  }

  /** @param depth the levels of the using definition that enclose the use */
  private record Use(String fullName, String asWritten, int depth) {}

  private final Map<String, Node> definitions = new LinkedHashMap<>();
  private boolean checksNames;
  private long characters;
  private int tokens;
  private int types;
  private int visits;

  private SchemaPrecheck() {
  }

  /** Throws {@link InvalidSchemaException} if the library must not parse these texts. */
  static void check(String text, Iterable<String> references, boolean strict) {
    SchemaPrecheck check = new SchemaPrecheck();
    references.forEach(check::read);
    check.checksNames = strict;
    check.visit(check.read(text), 0, 0, SchemaText.MAX_DEPTH);
    int traversal = 0;
    for (Node definition : check.definitions.values()) {
      check.visit(definition, ++traversal, 0, MAX_INNER_DEPTH);
    }
  }

  private Node read(String text) {
    countCharacters(text);
    try (JsonParser parser = JSON.createParser(text)) {
      int values = 0;
      while (parser.nextToken() != null) {
        if (++tokens > MAX_TOKENS) {
          throw tooComplex(MAX_TOKENS + " JSON tokens");
        }
        int depth = parser.streamReadContext().getNestingDepth();
        if (depth > MAX_JSON_DEPTH) {
          throw tooDeep();
        }
        if (depth == 0 && ++values > 1) {
          throw invalid("more text follows the schema");
        }
      }
      Node root = new Node();
      scan(JSON.readTree(text), "", root, 0);
      return root;
    } catch (JacksonException e) {
      TokenStreamLocation at = e.getLocation();
      throw invalid("it is not JSON" + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
          + ": " + e.getOriginalMessage());
    }
  }

  private void scan(JsonNode type, String namespace, Node owner, int depth) {
    owner.types++;
    if (++types > MAX_TYPES) {
      throw tooComplex(MAX_TYPES + " uses of types");
    }
    if (type.isString() && !PRIMITIVES.contains(type.stringValue())) {
      owner.uses.add(new Use(fullName(type.stringValue(), namespace), type.stringValue(), depth));
    } else if (type.isArray()) {
      type.forEach(branch -> scan(branch, namespace, owner, depth));
    } else {
      switch (type.path("type").stringValue("")) {
        case "array" -> scanElement(type.path("items"), namespace, owner, depth + 1);
        case "map" -> scanElement(type.path("values"), namespace, owner, depth + 1);
        case "record", "error", "enum", "fixed" -> scanDefinition(type, namespace, owner, depth);
        default -> {
        }
      }
    }
  }

  private void scanElement(JsonNode type, String namespace, Node owner, int depth) {
    owner.depth = Math.max(owner.depth, depth);
    scan(type, namespace, owner, depth);
  }

  private void scanDefinition(JsonNode type, String enclosingNamespace, Node owner, int depth) {
    String name = fullName(text(type.path("name"), "a named type has no name"),
        type.path("namespace").stringValue(enclosingNamespace));
    String namespace = name.substring(0, Math.max(0, name.lastIndexOf('.')));
    if (checksNames) {
      Arrays.stream(name.split("\\.", -1)).forEach(part -> checkName(part, name));
    }
    owner.uses.add(new Use(name, name, depth));
    // The library accepts a repeated definition if it is equal, and visits both.
    Node node = definitions.computeIfAbsent(name, _ -> new Node());
    type.path("aliases").forEach(alias -> fullName(alias.asString(""), namespace));
    switch (type.path("type").stringValue("")) {
      case "enum" -> type.path("symbols")
          .forEach(symbol -> checkName(text(symbol, "a symbol of " + name + " is not a string"), name));
      case "fixed" -> {
      }
      default -> {
        node.depth = Math.max(node.depth, 1);
        for (JsonNode field : type.path("fields")) {
          checkName(text(field.path("name"), "a field of " + name + " has no name"), name);
          scan(field.path("type"), namespace, node, 1);
        }
      }
    }
  }

  private static String text(JsonNode value, String problem) {
    if (!value.isString()) {
      throw invalid(problem);
    }
    return value.stringValue();
  }

  private String fullName(String name, String namespace) {
    String full = name.contains(".") || namespace.isEmpty() ? name : namespace + "." + name;
    if (full.length() > MAX_NAME_LENGTH) {
      throw InvalidSchemaException
          .tooLarge("The name " + JsonStrings.excerpt(full) + " is longer than " + MAX_NAME_LENGTH + " characters.");
    }
    countCharacters(full);
    return full.lastIndexOf('.') == 0 ? full.substring(1) : full;
  }

  private void checkName(String name, String definition) {
    if (checksNames && !NameValidator.UTF_VALIDATOR.validate(name).isOK()) {
      throw invalid("the name " + JsonStrings.excerpt(name) + " in " + definition
          + " must start with a letter or _, and contain only letters, digits and _");
    }
  }

  /** Traverses the types in the order in which the library prints them. */
  private void visit(Node node, int traversal, int depth, int maxDepth) {
    node.visitedBy = traversal;
    visits += node.types;
    if (visits > MAX_VISITS) {
      throw tooComplex(MAX_VISITS + " direct and indirect uses of types");
    }
    if (depth + node.depth > maxDepth) {
      throw tooDeep();
    }
    for (Use use : node.uses) {
      Node used = definitions.getOrDefault(use.fullName(), definitions.get(use.asWritten()));
      if (used == null) {
        throw invalid("the type " + use.fullName() + " is not defined. Define it, or add a reference to its schema");
      }
      if (used.visitedBy != traversal) {
        visit(used, traversal, depth + use.depth(), maxDepth);
      }
    }
  }

  private void countCharacters(String text) {
    characters += text.length();
    if (characters > MAX_CHARACTERS) {
      throw tooComplex(MAX_CHARACTERS + " characters, including the full names of its types");
    }
  }

  private static InvalidSchemaException invalid(String problem) {
    return new InvalidSchemaException("The Avro schema is invalid: " + problem + ".");
  }

  private static InvalidSchemaException tooDeep() {
    return InvalidSchemaException.tooLarge("The schema is nested more than " + SchemaText.MAX_DEPTH + " levels deep.");
  }

  private static InvalidSchemaException tooComplex(String limit) {
    return InvalidSchemaException.tooLarge("Together with its references, the schema has more than " + limit + ".");
  }
}
