package io.ottla.broker.schema;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import tools.jackson.databind.JsonNode;

/** A decorator that charges the work of a keyword to the {@link Budget}. Subschemas charge their own work. */
final class MeteredKeyword implements KeywordValidator {
  /** The part of the input that the keyword's work depends on. */
  private enum Work {
    CONSTANT,
    CHARACTERS,
    CHILDREN,
    ANNOTATIONS,
    DYNAMIC_SCOPE
  }

  private final KeywordValidator keyword;
  private final Work work;
  private final long fixedSteps;
  private final boolean nullable;

  /**
   * @param argument the keyword's value in the schema
   * @param schema the subschema that has the keyword
   */
  MeteredKeyword(KeywordValidator keyword, JsonNode argument, JsonNode schema) {
    this.keyword = keyword;
    this.nullable = Subschemas.isNullable(schema);
    this.work = switch (keyword.getKeyword()) {
      case "minLength", "maxLength" -> Work.CHARACTERS;
      case "items", "contains", "propertyNames", "additionalProperties", "patternProperties" -> Work.CHILDREN;
      case "dependencies", "dependentRequired", "dependentSchemas" -> Work.CHILDREN;
      case "unevaluatedItems", "unevaluatedProperties" -> Work.ANNOTATIONS;
      case "$dynamicRef", "$recursiveRef" -> Work.DYNAMIC_SCOPE;
      default -> Work.CONSTANT;
    };
    this.fixedSteps = 1 + switch (keyword.getKeyword()) {
      case "enum", "const" -> 0;
      // These copy their subschemas into an error, or scan lists of names.
      case "not", "contains", "dependencies", "dependentRequired" -> argument.toString().length() / 32;
      case "allOf", "prefixItems" -> argument.size();
      case "anyOf", "oneOf" -> argument.size() / 64;
      default -> argument.isNumber() ? JsonValues.numberSteps(argument) : argument.size() / 4;
    };
  }

  @Override
  public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath location) {
    Evaluation evaluation = (Evaluation) context;
    long steps = fixedSteps + (value.isNumber() ? JsonValues.numberSteps(value) : 0) + switch (work) {
      case CONSTANT -> 0;
      case CHARACTERS -> value.isString() ? value.stringValue().length() / 32 : 0;
      case CHILDREN, ANNOTATIONS -> value.size();
      case DYNAMIC_SCOPE -> 2 * evaluation.depth();
    };
    // In the scope of unevaluatedItems and unevaluatedProperties, keywords search the schemas that enclose them.
    boolean searches = context.isUnevaluatedItemsPresent() || context.isUnevaluatedPropertiesPresent();
    evaluation.budget().spend(steps + (searches ? evaluation.depth() / 8 : 0));
    if (work == Work.ANNOTATIONS) {
      evaluation.spendOnAnnotations(location, value.size());
    }
    if (!(nullable && value.isNull() && evaluation.appliesNullable())) {
      evaluation.evaluate(keyword, value, root, location);
    }
  }

  @Override
  public String getKeyword() {
    return keyword.getKeyword();
  }

  @Override
  public SchemaLocation getSchemaLocation() {
    return keyword.getSchemaLocation();
  }
}
