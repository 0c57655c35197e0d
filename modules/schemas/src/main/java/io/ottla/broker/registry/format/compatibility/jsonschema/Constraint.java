package io.ottla.broker.registry.format.compatibility.jsonschema;

import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A keyword, or a group of keywords that depend on each other. A subschema has at most one for each keyword. */
public sealed interface Constraint {
  /** The schema {@code false} allows no type. */
  record Types(Set<JsonType> allowed) implements Constraint {}

  /** The keywords {@code enum} and {@code const}. The keys are the values' texts. */
  record Values(SortedMap<String, Constant> allowed) implements Constraint {}

  /** The quantity that a bound limits. */
  enum Measure {
    VALUE("imum", JsonType.INTEGER, JsonType.FRACTION),
    LENGTH("Length", JsonType.STRING),
    ITEMS("Items", JsonType.ARRAY),
    PROPERTIES("Properties", JsonType.OBJECT);

    private final String suffix;
    @SuppressWarnings("ImmutableEnumChecker") // created by Set.of
    private final Set<JsonType> types;

    Measure(String suffix, JsonType... types) {
      this.suffix = suffix;
      this.types = Set.of(types);
    }

    Set<JsonType> types() {
      return types;
    }

    /** Returns the keyword of an inclusive bound. */
    public String keyword(boolean upper) {
      return (upper ? "max" : "min") + suffix;
    }
  }

  /** Only a bound on the value can be exclusive. */
  record Bound(Measure measure, boolean upper, BigDecimal limit, boolean exclusive) implements Constraint {
    String keyword() {
      if (exclusive) {
        return upper ? "exclusiveMaximum" : "exclusiveMinimum";
      }
      return measure.keyword(upper);
    }
  }

  record MultipleOf(BigDecimal divisor) implements Constraint {}

  record Matches(String pattern) implements Constraint {}

  record UniqueItems() implements Constraint {}

  record Required(SortedSet<String> names) implements Constraint {}

  record Properties(SortedMap<String, Subschema> named, SortedMap<String, Subschema> patterns,
      @Nullable Subschema additional) implements Constraint {}

  record Items(List<Subschema> prefix, @Nullable Subschema rest) implements Constraint {}

  record PropertyNames(Subschema names) implements Constraint {}

  record Contains(Subschema item, BigDecimal least, @Nullable BigDecimal most) implements Constraint {}

  /** For each property name, the schema that an object with that property must match. */
  record Dependencies(SortedMap<String, Subschema> schemas) implements Constraint {}

  /** The keyword {@code allOf}, and the targets of references. */
  record AllOf(List<Subschema> parts) implements Constraint {}

  /** @param exclusive true for {@code oneOf}, and false for {@code anyOf} */
  record Union(List<Subschema> branches, boolean exclusive) implements Constraint {
    String keyword() {
      return exclusive ? "oneOf" : "anyOf";
    }
  }

  record Not(Subschema excluded) implements Constraint {}

  record Conditional(Subschema condition, Subschema then, Subschema otherwise) implements Constraint {}

  /** @param owner the subschema whose other keywords determine what is evaluated */
  record Unevaluated(String keyword, Subschema rest, Subschema owner) implements Constraint {}

  /**
   * A keyword whose meaning is unknown, such as a remote reference in an imported schema.
   *
   * @param identity a text that is equal only for keywords with the same meaning
   */
  record Unsupported(String keyword, String identity) implements Constraint {}
}
