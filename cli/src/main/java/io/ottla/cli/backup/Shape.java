package io.ottla.cli.backup;

import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** A minimal JSON schema, which specifies fields and their types. It ignores unknown fields. */
@FunctionalInterface
interface Shape {
  Shape TEXT = of("a string", JsonNode::isString);
  Shape TEXT_OR_NULL = of("a string or null", value -> value.isString() || value.isNull());
  Shape BOOLEAN = of("true or false", JsonNode::isBoolean);
  Shape INT = of("a 32-bit integer", value -> value.isIntegralNumber() && value.canConvertToInt());
  Shape LONG = of("a 64-bit integer", value -> value.isIntegralNumber() && value.canConvertToLong());
  Shape NUMBER = of("a number", JsonNode::isNumber);
  Shape OBJECT = of("an object", JsonNode::isObject);

  /**
   * Reports each violation without its value, which may be a credential.
   *
   * @param path the position of the value in its document, in the syntax of jq
   */
  void check(JsonNode value, String path, Consumer<String> problems);

  private static Shape of(String type, Predicate<JsonNode> matches) {
    return (value, path, problems) -> {
      if (!matches.test(value)) {
        problems.accept(path + (value.isMissingNode() ? " is missing" : " is not " + type));
      }
    };
  }

  static Shape listOf(Shape item) {
    Shape array = of("an array", JsonNode::isArray);
    return (value, path, problems) -> {
      array.check(value, path, problems);
      for (int i = 0; value.isArray() && i < value.size(); i++) {
        item.check(value.get(i), path + "[" + i + "]", problems);
      }
    };
  }

  /** Returns this object's shape with additional required fields. */
  default Shape with(Shape type, String... fields) {
    return (value, path, problems) -> {
      check(value, path, problems);
      if (value.isObject()) {
        for (String field : fields) {
          type.check(value.path(field), path + "." + field, problems);
        }
      }
    };
  }

  /** Returns this object's shape with additional fields that may be absent. */
  default Shape optional(Shape type, String... fields) {
    return with((value, path, problems) -> {
      if (!value.isMissingNode()) {
        type.check(value, path, problems);
      }
    }, fields);
  }
}
