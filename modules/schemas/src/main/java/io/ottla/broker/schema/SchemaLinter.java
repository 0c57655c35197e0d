package io.ottla.broker.schema;

import io.ottla.common.text.NearestName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** A linter for the mistakes that leave a schema valid but ineffective. Each instance serves one compilation. */
final class SchemaLinter {
  private static final int MAX_KEYWORDS = 3;
  private static final int MAX_EXAMINED_NAMES = 200;
  private static final int MAX_NAME_LENGTH = 30;
  /** The keywords of all drafts that can reject a value. */
  private static final List<String> ASSERTIONS = List.of("$ref", "additionalItems", "additionalProperties", "allOf",
      "anyOf", "const", "contains", "dependencies", "dependentRequired", "dependentSchemas", "enum",
      "exclusiveMaximum", "exclusiveMinimum", "items", "maxContains", "maximum", "maxItems", "maxLength",
      "maxProperties", "minContains", "minimum", "minItems", "minLength", "minProperties", "multipleOf", "oneOf",
      "pattern", "patternProperties", "prefixItems", "properties", "propertyNames", "required", "then", "type",
      "unevaluatedItems", "unevaluatedProperties", "uniqueItems");
  /** A document with only these members is meant to accept every value. */
  private static final Set<String> DESCRIPTIVE = Set.of("$comment", "$id", "$schema", "description", "title");

  private final Set<String> seen = new HashSet<>();
  private final List<String> keywords = new ArrayList<>();

  /** Records a member of a subschema that is not a keyword of the subschema's draft. */
  void unknownKeyword(String name) {
    if (keywords.size() == MAX_KEYWORDS || seen.size() == MAX_EXAMINED_NAMES || name.length() > MAX_NAME_LENGTH
        || !seen.add(name)) {
      return;
    }
    NearestName.ofTypo(name, ASSERTIONS).ifPresent(nearest -> keywords.add("The keyword '" + name + "' has no effect"
        + (nearest.equals(name) ? " in the draft that the schema follows. Check $schema."
            : ". Did you mean '" + nearest + "'?")));
  }

  List<String> list(JsonNode document, Subschemas subschemas) {
    seen.clear();
    if (document.propertyStream().allMatch(member -> DESCRIPTIVE.contains(member.getKey()))
        || subschemas.hasAssertion(document)) {
      return List.copyOf(keywords);
    }
    List<String> all = new ArrayList<>(List.of("The schema accepts every JSON value. " + advice(document)));
    all.addAll(keywords);
    return List.copyOf(all);
  }

  private static String advice(JsonNode document) {
    if (document.has("schema")) {
      return "If the body comes from a schema registry, send the document in its field 'schema' instead.";
    }
    if (document.path("components").has("schemas")) {
      return "To select a schema of an API description, add a top-level $ref to #/components/schemas/NAME.";
    }
    for (String definitions : List.of("$defs", "definitions")) {
      if (document.has(definitions) && !document.has("$ref")) {
        return "To select a definition, add a top-level $ref to #/" + definitions + "/NAME.";
      }
    }
    return "Describe the values with keywords such as 'type', 'properties' and 'required'. A sample value is not a "
        + "schema.";
  }
}
