package io.ottla.broker.schema;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Replacements for the keywords whose work cannot be bounded from outside the library: those that compare whole values,
 * compute with numbers such as 1e999999999, or collect errors without passing them to the {@link Evaluation}.
 */
final class BoundedKeywords {
  private static final int SET_ENTRY_BYTES = 96;

  /** A condition on a value. */
  private interface Test {
    boolean passes(JsonNode value, Budget budget);
  }

  /** The evaluation of one keyword, which adds its errors to the context. */
  interface Rule {
    void apply(Evaluation evaluation, JsonNode value, JsonNode root, NodePath location);
  }

  /** Adapts a rule to the library's interface. */
  record Validator(String name, SchemaLocation at, Rule rule) implements KeywordValidator {
    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath location) {
      rule.apply((Evaluation) context, value, root, location);
    }

    @Override
    public String getKeyword() {
      return name;
    }

    @Override
    public SchemaLocation getSchemaLocation() {
      return at;
    }
  }

  private BoundedKeywords() {
  }

  /** Returns the replacement for a keyword without subschemas, or null if the library's keyword is used. */
  static @Nullable Rule of(String name, JsonNode argument, JsonNode schema, Budget compilation) {
    return switch (name) {
      case "const" -> oneOf(List.of(argument), "must be " + quote(argument), compilation);
      case "enum" -> oneOf(argument, "must be one of " + quote(argument), compilation);
      case "uniqueItems" -> rule("must have only unique items",
          (value, budget) -> !argument.asBoolean(false) || !value.isArray() || isUnique(value, budget));
      // In draft-04 and OpenAPI 3.0, a boolean makes the adjacent bound exclusive.
      case "minimum" -> schema.path("exclusiveMinimum").booleanValue(false) ? greaterThan(argument)
          : bound(argument, "at least", order -> order >= 0);
      case "maximum" -> schema.path("exclusiveMaximum").booleanValue(false) ? lessThan(argument)
          : bound(argument, "at most", order -> order <= 0);
      case "exclusiveMinimum" -> greaterThan(argument);
      case "exclusiveMaximum" -> lessThan(argument);
      case "multipleOf" -> multipleOf(argument);
      default -> null;
    };
  }

  static Rule pattern(JsonNode argument, SchemaPattern pattern) {
    return rule("must match the pattern " + Violation.shorten(argument.stringValue(), 200),
        (value, _) -> !value.isString() || pattern.matches(value.stringValue()));
  }

  static Rule propertyNames(Schema names) {
    return (evaluation, value, root, location) -> {
      var errors = evaluation.getErrors();
      for (Map.Entry<String, JsonNode> member : value.properties()) {
        evaluation.setErrors(new ArrayList<>());
        NodePath path = location.append(member.getKey());
        names.validate(evaluation, StringNode.valueOf(member.getKey()), root, path);
        boolean valid = evaluation.getErrors().isEmpty();
        evaluation.setErrors(errors);
        if (!valid) {
          evaluation.addError(Evaluation.error("the property's name does not satisfy 'propertyNames'", path));
        }
      }
    };
  }

  private static Rule rule(String message, Test test) {
    return (evaluation, value, _, location) -> {
      if (!test.passes(value, evaluation.budget())) {
        evaluation.addError(Evaluation.error(message, location));
      }
    };
  }

  private static Rule oneOf(Iterable<JsonNode> allowed, String message, Budget compilation) {
    Set<String> texts = new HashSet<>();
    allowed.forEach(one -> texts.add(JsonValues.canonical(one, compilation)));
    boolean hasContainer = texts.stream().anyMatch(text -> text.startsWith("{") || text.startsWith("["));
    return rule(message, (value, budget) -> (hasContainer || !value.isContainer())
        && texts.contains(JsonValues.canonical(value, budget)));
  }

  private static boolean isUnique(JsonNode array, Budget budget) {
    Set<String> seen = new HashSet<>();
    long bytes = 0;
    boolean unique = true;
    for (int i = 0; unique && i < array.size(); i++) {
      String text = JsonValues.canonical(array.get(i), budget);
      long size = SET_ENTRY_BYTES + 2L * text.length();
      budget.allocate(size);
      bytes += size;
      unique = seen.add(text);
    }
    budget.free(bytes);
    return unique;
  }

  private static Rule greaterThan(JsonNode argument) {
    return bound(argument, "greater than", order -> order > 0);
  }

  private static Rule lessThan(JsonNode argument) {
    return bound(argument, "less than", order -> order < 0);
  }

  private static Rule bound(JsonNode argument, String relation, IntPredicate allowed) {
    if (!argument.isNumber()) {
      throw new UnusableInputException("the bound " + quote(argument) + " is not a number");
    }
    BigDecimal limit = argument.decimalValue();
    return rule("must be " + relation + " " + quote(argument),
        (value, _) -> !value.isNumber() || allowed.test(value.decimalValue().compareTo(limit)));
  }

  /** Uses modular exponentiation, so that the work does not grow with the difference between the exponents. */
  private static Rule multipleOf(JsonNode argument) {
    BigDecimal divisor = argument.decimalValue(BigDecimal.ZERO).stripTrailingZeros();
    if (divisor.signum() <= 0) {
      throw new UnusableInputException("multipleOf " + quote(argument) + " is not a positive number");
    }
    BigInteger modulus = divisor.unscaledValue();
    return rule("must be a multiple of " + quote(argument), (value, budget) -> {
      if (!value.isNumber() || value.decimalValue().signum() == 0) {
        return true;
      }
      budget.spend(4);
      BigDecimal dividend = value.decimalValue().stripTrailingZeros();
      long shift = (long) divisor.scale() - dividend.scale();
      return shift >= 0 && BigInteger.TEN.modPow(BigInteger.valueOf(shift), modulus).multiply(dividend.unscaledValue())
          .mod(modulus).signum() == 0;
    });
  }

  static String quote(JsonNode argument) {
    boolean plain = argument.isBigDecimal() && Math.abs((long) argument.decimalValue().scale()) < 20;
    return Violation.shorten(plain ? argument.decimalValue().toPlainString() : argument.toString(), 200);
  }
}
