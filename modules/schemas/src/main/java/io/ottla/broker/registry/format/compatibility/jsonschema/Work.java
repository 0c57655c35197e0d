package io.ottla.broker.registry.format.compatibility.jsonschema;

import java.math.BigDecimal;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/** The fuel and the depth limit of one comparison, and the operations that are expensive enough to be cached. */
final class Work {
  private static final long MAX_STEPS = 10_000_000;
  /** Keeps the recursion well within a thread's stack. */
  private static final int MAX_DEPTH = 300;
  /** The charge for an entry of a cache, which also bounds the memory of a comparison. */
  static final int ENTRY_STEPS = 50;

  private final JsonSchemaCompatibility.Patterns patterns;
  private final IdentityHashMap<Subschema, String> texts = new IdentityHashMap<>();
  private final IdentityHashMap<Subschema, Conjunction> conjunctions = new IdentityHashMap<>();
  private long steps;
  private int depth;

  /** Ends a comparison that exceeds a limit. */
  static final class ExhaustedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ExhaustedException() {
      super(null, null, false, false);
    }
  }

  Work(JsonSchemaCompatibility.Patterns patterns) {
    this.patterns = patterns;
  }

  void spend(long amount) {
    steps += amount;
    if (steps > MAX_STEPS) {
      throw new ExhaustedException();
    }
  }

  /** Charges the comparison of a text with others. */
  void spendOn(String text) {
    spend(1 + text.length() / 64);
  }

  /** Charges arithmetic on a number. */
  void spendOn(BigDecimal number) {
    long digits = number.precision() + Math.abs((long) number.scale());
    spend(1 + digits * digits / 256);
  }

  void enter() {
    spend(1);
    if (++depth > MAX_DEPTH) {
      throw new ExhaustedException();
    }
  }

  void leave() {
    depth--;
  }

  Optional<Boolean> matches(String pattern, String text) {
    spendOn(pattern);
    return patterns.matches(pattern, text);
  }

  /** Returns whether two subschemas differ at most in their annotations. */
  boolean areSame(Subschema first, Subschema second) {
    String one = text(first.resolved());
    String other = text(second.resolved());
    spendOn(one.length() == other.length() ? one : "");
    return one.equals(other);
  }

  private String text(Subschema schema) {
    return texts.computeIfAbsent(schema, _ -> {
      String text = SchemaPrinter.print(schema);
      spend(ENTRY_STEPS + text.length());
      return text;
    });
  }

  /** Returns the conjunction of one subschema, which keeps what has been derived from it. */
  Conjunction conjunction(Subschema schema) {
    return conjunctions.computeIfAbsent(schema.resolved(), resolved -> {
      spend(2L * ENTRY_STEPS);
      return Conjunction.of(List.of(resolved), this);
    });
  }
}
