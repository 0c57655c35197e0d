package io.ottla.broker.schema;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.annotation.Annotations;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * The state of validating one value. It extends the library's context to bound the recursion depth and the errors and
 * annotations that the library collects. Each instance is used once.
 */
@SuppressWarnings("JavaLangClash") // the library's class is named Error
final class Evaluation extends ExecutionContext {
  /** The most keywords that may be nested at run time, which keeps the recursion well within a thread's stack. */
  static final int MAX_DEPTH = 500;
  private static final int MAX_KEPT_ERRORS = 100;
  private static final int MAX_ARGUMENT_LENGTH = 200;
  private static final int ERROR_STEPS = 4;
  private static final int LIST_ENTRY_BYTES = 8;
  private static final int ANNOTATION_BYTES = 400;
  private static final int ANNOTATION_ELEMENT_BYTES = 60;
  private static final ExecutionConfig CONFIG = ExecutionConfig.builder().locale(Locale.ROOT).build();
  /** The library passes no context to regular expressions. */
  private static final ScopedValue<Evaluation> CURRENT = ScopedValue.newInstance();
  /** Stands for an error that is not kept. The library detects a failure by the growth of its error list. */
  private static final Error OMITTED = Error.builder().message("omitted").build();

  /** The treatment of OpenAPI 3.0's {@code "nullable": true}. */
  enum Nullability {
    /** The subschema accepts null, regardless of its other keywords. */
    APPLIED,
    IGNORED
  }

  private final Budget budget;
  private final Nullability nullability;
  private final Annotations annotations = new Annotations() {
    @Override
    public void put(Annotation annotation) {
      Object value = annotation.getValue();
      int elements = value instanceof Collection<?> all ? all.size() : 0;
      budget.spend(1 + depth / 8);
      budget.allocate(ANNOTATION_BYTES + (long) ANNOTATION_ELEMENT_BYTES * elements);
      super.put(annotation);
    }
  };
  private int depth;
  /** An upper bound on the errors in the lists of all keywords that are being evaluated. */
  private int liveErrors;

  private Evaluation(Budget budget, Nullability nullability) {
    super(CONFIG);
    this.nullability = nullability;
    this.budget = budget;
  }

  /** Returns the first violations of a value. Throws {@link UnusableInputException} if the value exceeds a limit. */
  @SuppressWarnings("ReferenceEquality") // the placeholder is a single instance
  static List<Violation> run(Schema schema, JsonNode value, Budget budget, Nullability nullability) {
    Evaluation evaluation = new Evaluation(budget, nullability);
    try {
      ScopedValue.where(CURRENT, evaluation).run(() -> schema.validate(evaluation, value));
    } catch (StackOverflowError | ArithmeticException e) {
      // The limits on depth and on patterns apply separately, so both together can still exhaust a small stack.
      throw UnusableInputException.limit("it is nested too deeply, or has a number that is too large");
    }
    List<Error> errors = evaluation.getErrors();
    if (errors.isEmpty()) {
      return List.of();
    }
    List<Violation> violations = errors.stream().filter(error -> error != OMITTED)
        .map(error -> new Violation(Objects.toString(error.getInstanceLocation(), ""), error.getMessage())).distinct()
        .limit(Violation.MAX_REPORTED).toList();
    return violations.isEmpty() ? List.of(new Violation("", "it has too many errors to report")) : violations;
  }

  static Evaluation current() {
    return CURRENT.get();
  }

  Budget budget() {
    return budget;
  }

  boolean appliesNullable() {
    return nullability == Nullability.APPLIED;
  }

  int depth() {
    return depth;
  }

  /** Evaluates one keyword, including its subschemas. */
  @SuppressWarnings("ReferenceEquality") // the placeholder is a single instance
  void evaluate(KeywordValidator keyword, JsonNode value, JsonNode root, NodePath location) {
    if (++depth > MAX_DEPTH) {
      throw UnusableInputException.limit("validation nests more than " + MAX_DEPTH + " keywords");
    }
    int listed = getErrors().size();
    int live = liveErrors;
    keyword.validate(this, value, root, location);
    depth--;
    int added = getErrors().size() - listed;
    // The keyword has discarded the errors of its subschemas, or has moved them to the current list.
    budget.free((long) LIST_ENTRY_BYTES * Math.max(0, liveErrors - live - added));
    liveErrors = live + added;
    if (added > 0) {
      budget.spend(added / 16);
      spendOnAnnotations(location, 0);
      if (live < MAX_KEPT_ERRORS && getErrors().get(listed) == OMITTED) {
        getErrors().set(listed, unsatisfied(keyword.getKeyword(), location));
      }
    }
  }

  /** Accounts for a scan of the annotations at a location, each of which lists up to {@code children} names. */
  void spendOnAnnotations(NodePath location, int children) {
    if (!annotations.asMap().isEmpty()) {
      budget
          .spend((1L + annotations.asMap().getOrDefault(location, List.of()).size()) * (1 + depth / 4 + children / 4));
    }
  }

  @Override
  public Annotations getAnnotations() {
    return annotations;
  }

  @Override
  public void addError(Error error) {
    budget.spend(ERROR_STEPS);
    budget.allocate(LIST_ENTRY_BYTES);
    super.addError(liveErrors++ >= MAX_KEPT_ERRORS ? OMITTED : withoutLongArguments(error));
  }

  /** Some of the library's errors contain a copy of a whole subschema. */
  private static Error withoutLongArguments(Error error) {
    for (Object argument : Objects.requireNonNullElse(error.getArguments(), new Object[0])) {
      if (argument instanceof String text && text.length() > MAX_ARGUMENT_LENGTH) {
        return unsatisfied(error.getKeyword(), error.getInstanceLocation());
      }
    }
    return error;
  }

  private static Error unsatisfied(String keyword, NodePath location) {
    return error("does not satisfy the keyword '" + keyword + "'", location);
  }

  static Error error(String message, NodePath location) {
    return error(() -> message, location);
  }

  /** Returns an error whose message is built only if it is reported. */
  static Error error(Supplier<String> message, NodePath location) {
    return Error.builder().instanceLocation(location).messageSupplier(message).build();
  }
}
