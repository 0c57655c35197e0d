package io.ottla.broker.registry.format.jsonschema;

import static java.util.Objects.requireNonNull;

import io.ottla.broker.registry.format.compatibility.jsonschema.Constant;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.AllOf;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Bound;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Conditional;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Contains;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Dependencies;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Items;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Matches;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Measure;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.MultipleOf;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Not;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Properties;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.PropertyNames;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Required;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Types;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Unevaluated;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Union;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.UniqueItems;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Values;
import io.ottla.broker.registry.format.compatibility.jsonschema.JsonType;
import io.ottla.broker.registry.format.compatibility.jsonschema.Location;
import io.ottla.broker.registry.format.compatibility.jsonschema.Subschema;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads the keywords of one schema object, with the meaning that they have in its draft. */
final class Keywords {
  /** The keywords that earlier drafts ignore. */
  private static final Map<String, Draft> INTRODUCED = Map.ofEntries(Map.entry("const", Draft.V6),
      Map.entry("contains", Draft.V6), Map.entry("propertyNames", Draft.V6), Map.entry("if", Draft.V7),
      Map.entry("$recursiveRef", Draft.V2019), Map.entry("dependentRequired", Draft.V2019),
      Map.entry("dependentSchemas", Draft.V2019), Map.entry("maxContains", Draft.V2019),
      Map.entry("minContains", Draft.V2019), Map.entry("unevaluatedItems", Draft.V2019),
      Map.entry("unevaluatedProperties", Draft.V2019), Map.entry("$dynamicRef", Draft.V2020),
      Map.entry("prefixItems", Draft.V2020));
  private static final Map<String, Set<JsonType>> TYPES = Map.of("null", Set.of(JsonType.NULL), "boolean",
      Set.of(JsonType.BOOLEAN), "integer", Set.of(JsonType.INTEGER), "number",
      Set.of(JsonType.INTEGER, JsonType.FRACTION), "string", Set.of(JsonType.STRING), "array", Set.of(JsonType.ARRAY),
      "object", Set.of(JsonType.OBJECT));
  /** The keywords that can mark properties or items as evaluated, apart from the adjacent structural keywords. */
  private static final List<String> EVALUATING = List.of("$ref", "$dynamicRef", "$recursiveRef", "allOf", "anyOf",
      "oneOf", "if", "dependencies", "dependentSchemas", "contains");

  private final Translator translator;
  private final Documents documents;
  private final Documents.Position position;
  private final List<Constraint> constraints = new ArrayList<>();
  private final List<Subschema> conjuncts = new ArrayList<>();

  Keywords(Translator translator, Documents documents, Documents.Position position) {
    this.translator = translator;
    this.documents = documents;
    this.position = position;
  }

  void define(Subschema schema) {
    Location location = position.location();
    // OpenAPI 3.0's nullable has the same meaning as in a topic's schema.
    boolean nullable = get("nullable").booleanValue(false);
    Subschema own = nullable ? new Subschema(location) : schema;
    reference("$ref");
    if (!has("$ref") || position.draft().isAtLeast(Draft.V2019)) {
      scalars();
      objects(own);
      arrays(own);
      applicators();
    }
    if (!conjuncts.isEmpty()) {
      constraints.add(new AllOf(List.copyOf(conjuncts)));
    }
    own.define(constraints);
    if (nullable) {
      Subschema onlyNull = Subschema.of(location, List.of(new Types(Set.of(JsonType.NULL))));
      schema.define(List.of(new Union(List.of(own, onlyNull), false)));
      schema.markNullable(own);
    }
    if (has("default")) {
      schema.markDefault();
    }
  }

  private void reference(String keyword) {
    if (!expect(keyword, JsonNode::isString, "a string")) {
      return;
    }
    String uri = get(keyword).stringValue();
    Documents.Position target = documents.resolve(position, uri);
    if (target == null) {
      malformed(keyword, Location.shorten(uri) + " is neither in this schema nor in its references. Brokers never "
          + "fetch schemas; register the target, and add it to 'references' with its URL as the name");
      return;
    }
    target = keyword.equals("$ref") ? target : documents.resolveDynamically(target, Uris.fragment(uri));
    if (target == null) {
      constraints.add(translator.dynamic(documents.child(position, keyword), keyword));
      return;
    }
    Subschema schema = translator.subschema(target);
    schema.markShared();
    conjuncts.add(schema);
  }

  private void scalars() {
    if (expect("type", Keywords::isType, "the name of a JSON type, or an array of such names")) {
      Set<JsonType> types = EnumSet.noneOf(JsonType.class);
      for (JsonNode name : get("type").isArray() ? get("type") : List.of(get("type"))) {
        types.addAll(requireNonNull(TYPES.get(name.stringValue())));
      }
      constraints.add(new Types(types));
    }
    values();
    valueBounds("minimum", "exclusiveMinimum", false);
    valueBounds("maximum", "exclusiveMaximum", true);
    for (Measure measure : List.of(Measure.LENGTH, Measure.ITEMS, Measure.PROPERTIES)) {
      for (boolean upper : new boolean[] {false, true}) {
        BigDecimal limit = count(measure.keyword(upper));
        if (limit != null) {
          constraints.add(new Bound(measure, upper, limit, false));
        }
      }
    }
    if (expect("multipleOf", node -> node.isNumber() && node.decimalValue().signum() > 0, "a positive number")) {
      constraints.add(new MultipleOf(get("multipleOf").decimalValue()));
    }
    if (expect("pattern", JsonNode::isString, "a string")) {
      translator.addPattern(get("pattern").stringValue());
      constraints.add(new Matches(get("pattern").stringValue()));
    }
  }

  private static boolean isType(JsonNode node) {
    return node.isArray() ? !node.isEmpty() && node.valueStream().allMatch(name -> name.isString() && isType(name))
        : node.isString() && TYPES.containsKey(node.stringValue());
  }

  private void values() {
    boolean listed = expect("enum", JsonNode::isArray, "an array");
    SortedMap<String, Constant> allowed = new TreeMap<>();
    for (JsonNode value : listed ? get("enum") : List.<JsonNode>of()) {
      Constant constant = SchemaJson.constant(value);
      allowed.put(constant.json(), constant);
    }
    if (has("const")) {
      Constant constant = SchemaJson.constant(get("const"));
      boolean possible = !listed || allowed.containsKey(constant.json());
      allowed = new TreeMap<>(possible ? Map.of(constant.json(), constant) : Map.of());
    }
    if (listed || has("const")) {
      constraints.add(new Values(allowed));
    }
  }

  /** In draft-04 and OpenAPI 3.0, a boolean makes the adjacent bound exclusive. */
  private void valueBounds(String inclusive, String exclusive, boolean upper) {
    if (expect(inclusive, JsonNode::isNumber, "a number")) {
      boolean isExclusive = get(exclusive).booleanValue(false);
      constraints.add(new Bound(Measure.VALUE, upper, get(inclusive).decimalValue(), isExclusive));
    }
    if (!get(exclusive).isBoolean() && expect(exclusive, JsonNode::isNumber, "a number")) {
      constraints.add(new Bound(Measure.VALUE, upper, get(exclusive).decimalValue(), true));
    }
  }

  private void objects(Subschema owner) {
    if (expect("required", Keywords::isNames, "an array of strings") && !get("required").isEmpty()) {
      constraints.add(required(get("required")));
    }
    SortedMap<String, Subschema> named = map("properties");
    SortedMap<String, Subschema> patterns = map("patternProperties");
    patterns.keySet().forEach(translator::addPattern);
    Subschema additional = rest("additionalProperties", "unevaluatedProperties", owner);
    if (!named.isEmpty() || !patterns.isEmpty() || additional != null) {
      constraints.add(new Properties(named, patterns, additional));
    }
    if (has("propertyNames")) {
      constraints.add(new PropertyNames(child("propertyNames")));
    }
    dependencies();
  }

  private void dependencies() {
    SortedMap<String, Subschema> schemas = new TreeMap<>();
    for (String keyword : List.of("dependencies", "dependentRequired", "dependentSchemas")) {
      if (expect(keyword, JsonNode::isObject, "an object")) {
        Documents.Position all = documents.child(position, keyword);
        all.node().propertyNames().forEach(name -> {
          Documents.Position one = documents.child(all, name);
          schemas.merge(name,
              isNames(one.node()) ? Subschema.of(one.location(), List.of(required(one.node())))
                  : translator.subschema(one),
              (first, second) -> Subschema.of(one.location(), List.of(new AllOf(List.of(first, second)))));
        });
      }
    }
    if (!schemas.isEmpty()) {
      constraints.add(new Dependencies(schemas));
    }
  }

  private static boolean isNames(JsonNode node) {
    return node.isArray() && node.valueStream().allMatch(JsonNode::isString);
  }

  private static Constraint required(JsonNode names) {
    return new Required(new TreeSet<>(names.valueStream().map(JsonNode::stringValue).toList()));
  }

  private void arrays(Subschema owner) {
    boolean oldTuple = get("items").isArray();
    String tuple = oldTuple ? "items" : "prefixItems";
    List<Subschema> prefix = expect(tuple, JsonNode::isArray, "an array of schemas") ? list(tuple) : List.of();
    Subschema rest = rest(oldTuple ? "additionalItems" : "items", "unevaluatedItems", owner);
    if (!prefix.isEmpty() || rest != null) {
      constraints.add(new Items(prefix, rest));
    }
    if (expect("uniqueItems", JsonNode::isBoolean, "true or false") && get("uniqueItems").booleanValue()) {
      constraints.add(new UniqueItems());
    }
    if (has("contains")) {
      constraints.add(new Contains(child("contains"), Objects.requireNonNullElse(count("minContains"), BigDecimal.ONE),
          count("maxContains")));
    }
  }

  /** Returns the schema of the remaining properties or items. Without other applicators, they are the unevaluated. */
  private @Nullable Subschema rest(String additional, String unevaluated, Subschema owner) {
    if (has(additional) || !has(unevaluated)) {
      return has(additional) ? child(additional) : null;
    } else if (EVALUATING.stream().noneMatch(this::has)) {
      return child(unevaluated);
    }
    constraints.add(new Unevaluated(unevaluated, child(unevaluated), owner));
    return null;
  }

  private void applicators() {
    reference("$dynamicRef");
    reference("$recursiveRef");
    for (String keyword : List.of("allOf", "anyOf", "oneOf")) {
      if (!expect(keyword, node -> node.isArray() && !node.isEmpty(), "an array with at least one schema")) {
        continue;
      }
      if (keyword.equals("allOf")) {
        conjuncts.addAll(list(keyword));
      } else {
        constraints.add(new Union(list(keyword), keyword.equals("oneOf")));
      }
    }
    if (has("not")) {
      constraints.add(new Not(child("not")));
    }
    if (has("if")) {
      constraints.add(new Conditional(child("if"), child("then"), child("else")));
    }
  }

  private @Nullable BigDecimal count(String keyword) {
    return expect(keyword, node -> SchemaJson.isInteger(node) && node.decimalValue().signum() >= 0,
        "a non-negative integer") ? get(keyword).decimalValue() : null;
  }

  private Subschema child(String keyword) {
    return translator.subschema(documents.child(position, keyword));
  }

  private List<Subschema> list(String keyword) {
    Documents.Position array = documents.child(position, keyword);
    return IntStream.range(0, array.node().size()).mapToObj(i -> translator.subschema(documents.child(array, i)))
        .toList();
  }

  private SortedMap<String, Subschema> map(String keyword) {
    if (!expect(keyword, JsonNode::isObject, "an object")) {
      return new TreeMap<>();
    }
    SortedMap<String, Subschema> schemas = new TreeMap<>();
    Documents.Position object = documents.child(position, keyword);
    object.node().propertyNames()
        .forEach(name -> schemas.put(name, translator.subschema(documents.child(object, name))));
    return schemas;
  }

  /** Returns whether the keyword is present and well-formed. */
  private boolean expect(String keyword, Predicate<JsonNode> isValid, String expectation) {
    if (!has(keyword)) {
      return false;
    } else if (!isValid.test(get(keyword))) {
      malformed(keyword, "'" + keyword + "' must be " + expectation);
      return false;
    }
    return true;
  }

  private void malformed(String keyword, String reason) {
    constraints.add(translator.malformed(documents.child(position, keyword), keyword, reason));
  }

  private boolean has(String keyword) {
    return position.node().has(keyword) && position.draft().isAtLeast(INTRODUCED.getOrDefault(keyword, Draft.V4));
  }

  private JsonNode get(String keyword) {
    return position.node().path(keyword);
  }
}
