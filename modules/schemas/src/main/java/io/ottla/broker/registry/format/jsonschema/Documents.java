package io.ottla.broker.registry.format.jsonschema;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.broker.registry.format.compatibility.jsonschema.Location;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The symbol table of a schema and its references, which resolves {@code $ref}. It never fetches a document. */
final class Documents {
  private static final int MAX_URI_LENGTH = 1_000;
  private static final int MAX_RESOURCES = 20_000;
  /** The keywords whose values are data. */
  private static final Set<String> DATA = Set.of("const", "default", "enum", "example", "examples");
  /** The keywords whose members have names that the author chooses. */
  private static final Set<String> MAPS =
      Set.of("$defs", "definitions", "dependencies", "dependentSchemas", "patternProperties", "properties");

  private final Map<String, Resource> byName = new HashMap<>();
  private final Map<String, Resource> byUri = new HashMap<>();
  private final IdentityHashMap<JsonNode, Resource> embedded = new IdentityHashMap<>();
  /** The declarations of each dynamic anchor. {@code $recursiveAnchor} has the empty name. */
  private final Map<String, List<Position>> dynamicAnchors = new HashMap<>();
  private final Resource root;

  /** A JSON value, with the resource against which its references are resolved. */
  record Position(JsonNode node, Location location, Resource resource) {
    Draft draft() {
      return resource.draft;
    }
  }

  /** A document, or a subschema with its own {@code $id}. */
  static final class Resource {
    private final String uri;
    private final Draft draft;
    private final Position top;
    private final Resource document;
    private final Map<String, Position> anchors = new HashMap<>(0);
    private final Map<String, Position> dynamicAnchors = new HashMap<>(0);
    /** Only for a document: its resources by URI. */
    private final Map<String, Resource> parts = new HashMap<>(0);

    private Resource(String uri, Draft draft, JsonNode node, Location location, @Nullable Resource document) {
      this.uri = uri;
      this.draft = draft;
      this.top = new Position(node, location, this);
      this.document = document == null ? this : document;
    }
  }

  /** @param references the documents by the names of the references */
  Documents(JsonNode schema, SequencedMap<String, JsonNode> references) {
    root = add("", schema);
    references.reversed().forEach((name, tree) -> byName.put(Uris.withoutFragment(name), add(name, tree)));
    byName.forEach((name, document) -> byUri.putIfAbsent(Uris.resolve(root.uri, name), document));
  }

  Position root() {
    return root.top;
  }

  private Resource add(String name, JsonNode tree) {
    Draft draft = Draft.of(tree, Draft.V7);
    String uri = Uris.resolve(Uris.resolve("", Uris.withoutFragment(name)), Uris.withoutFragment(id(tree, draft)));
    Resource document = register(new Resource(uri, draft, tree, Location.ofDocument(name), null));
    index(document.top);
    return document;
  }

  private Resource register(Resource resource) {
    if (embedded.size() >= MAX_RESOURCES || resource.uri.length() > MAX_URI_LENGTH) {
      throw InvalidSchemaException.tooLarge("The JSON Schema has more than " + MAX_RESOURCES
          + " subschemas with a URI, or a URI with more than " + MAX_URI_LENGTH + " characters.");
    }
    resource.document.parts.putIfAbsent(resource.uri, resource);
    byUri.putIfAbsent(resource.uri, resource);
    return resource;
  }

  private static String id(JsonNode schema, Draft draft) {
    return schema.path(draft == Draft.V4 ? "id" : "$id").stringValue("");
  }

  /** Also searches unknown keywords, because a reference can point into them. */
  private void index(Position position) {
    JsonNode node = position.node();
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      index(child(position, i));
    }
    if (!node.isObject()) {
      return;
    }
    Position schema = enter(position);
    declareAnchors(schema);
    for (Map.Entry<String, JsonNode> member : node.properties()) {
      Position child = child(schema, member.getKey());
      if (MAPS.contains(member.getKey())) {
        member.getValue().propertyNames().forEach(name -> index(child(child, name)));
      } else if (!DATA.contains(member.getKey())) {
        index(child);
      }
    }
  }

  /** Starts a resource if a subschema has its own URI. Up to draft-07, {@code $ref} disables the adjacent id. */
  @SuppressWarnings("ReferenceEquality") // a node is a position in the document
  private Position enter(Position position) {
    Resource outer = position.resource();
    Draft draft = Draft.of(position.node(), outer.draft);
    String id = Uris.withoutFragment(id(position.node(), draft));
    if (id.isEmpty() || position.node() == outer.top.node()
        || (position.node().has("$ref") && !draft.isAtLeast(Draft.V2019))) {
      return position;
    }
    Resource resource = register(
        new Resource(Uris.resolve(outer.uri, id), draft, position.node(), position.location(), outer.document));
    embedded.put(position.node(), resource);
    return resource.top;
  }

  private void declareAnchors(Position schema) {
    JsonNode node = schema.node();
    for (String name : List.of(Uris.fragment(id(node, schema.draft())), node.path("$anchor").asString(""),
        node.path("$dynamicAnchor").asString(""))) {
      if (!name.isEmpty()) {
        schema.resource().anchors.putIfAbsent(name, schema);
      }
    }
    if (node.path("$dynamicAnchor").isString() || node.path("$recursiveAnchor").booleanValue(false)) {
      String name = node.path("$dynamicAnchor").asString("");
      schema.resource().dynamicAnchors.putIfAbsent(name, schema);
      dynamicAnchors.computeIfAbsent(name, _ -> new ArrayList<>()).add(schema);
    }
  }

  Position child(Position parent, String name) {
    return at(parent.node().path(name), parent, name);
  }

  Position child(Position parent, int index) {
    return at(parent.node().path(index), parent, Integer.toString(index));
  }

  private Position at(JsonNode node, Position parent, String segment) {
    Resource own = embedded.get(node);
    return own != null ? own.top : new Position(node, parent.location().child(segment), parent.resource());
  }

  /** Returns the target of a reference, or null if no document has it. */
  @Nullable
  Position resolve(Position from, String reference) {
    Resource resource = resource(from.resource(), Uris.withoutFragment(reference));
    if (resource == null) {
      return null;
    }
    String fragment = Uris.fragment(reference);
    Position target = find(resource, fragment);
    // Some generators give every subschema a URI, but write pointers from the root of the document.
    return target == null && reference.startsWith("#") ? find(resource.document, fragment) : target;
  }

  private @Nullable Resource resource(Resource from, String uri) {
    if (uri.isEmpty()) {
      return from;
    }
    String absolute = Uris.resolve(from.uri, uri);
    return Stream.of(from.document.parts.get(absolute), byName.get(uri), byName.get(absolute), byUri.get(absolute))
        .filter(Objects::nonNull).findFirst().orElse(null);
  }

  private @Nullable Position find(Resource resource, String fragment) {
    if (!fragment.isEmpty() && !fragment.startsWith("/")) {
      return resource.anchors.get(fragment);
    }
    Position at = resource.top;
    String[] segments = fragment.split("/", SchemaText.MAX_DEPTH + 2);
    for (int i = 1; i < segments.length; i++) {
      String name = segments[i].replace("~1", "/").replace("~0", "~");
      boolean isIndex = at.node().isArray() && !name.isEmpty() && name.length() < 9
          && name.chars().allMatch(digit -> digit >= '0' && digit <= '9');
      at = isIndex ? child(at, Integer.parseInt(name)) : child(at, name);
    }
    return at.node().isObject() || at.node().isBoolean() ? at : null;
  }

  /**
   * Returns the final target of a dynamic reference, or null if it depends on the path of the evaluation. The schema's
   * root is the outermost scope on every path.
   */
  @Nullable
  Position resolveDynamically(Position initial, String anchor) {
    List<Position> declarations = dynamicAnchors.getOrDefault(anchor, List.of());
    return declarations.size() < 2 || !initial.resource().dynamicAnchors.containsKey(anchor) ? initial
        : root.dynamicAnchors.get(anchor);
  }
}
