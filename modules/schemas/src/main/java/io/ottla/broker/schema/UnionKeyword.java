package io.ottla.broker.schema;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.path.NodePath;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The keywords {@code anyOf} and {@code oneOf}, evaluated as a discriminated union. The library evaluates every branch
 * completely, which takes exponential time in a recursive union and reports the errors of unrelated branches.
 */
@SuppressWarnings("JavaLangClash") // the library's class is named Error
final class UnionKeyword extends BaseKeywordValidator {
  private final List<Schema> branches = new ArrayList<>();
  private final boolean exclusive;
  /** Set at the end of the compilation, when all references are resolved. */
  private @Nullable BranchSelector selector;

  UnionKeyword(Keyword keyword, SchemaLocation location, JsonNode argument, Schema parent, SchemaContext context) {
    super(keyword, argument, location, parent, context);
    exclusive = keyword.getValue().equals("oneOf");
    for (int i = 0; i < argument.size(); i++) {
      branches.add(context.newSchema(location.append(i), argument.get(i), parent));
    }
  }

  void prepare(Function<JsonNode, Shape> shapes) {
    selector = new BranchSelector(branches.stream().map(branch -> shapes.apply(branch.getSchemaNode())).toList());
  }

  @Override
  public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath location) {
    Evaluation evaluation = (Evaluation) context;
    BranchSelector selection = Objects.requireNonNull(selector);
    BitSet candidates = selection.select(evaluation, value, location);
    boolean several = candidates.cardinality() > 1;
    int enough = enoughMatches(context);
    List<Error> outer = evaluation.getErrors();
    List<Error> errors = new ArrayList<>();
    List<Integer> matches = new ArrayList<>(2);
    List<String> fewestMissing = List.of();
    int evaluated = 0;
    evaluation.setErrors(errors);
    for (int i = candidates.nextSetBit(0); i >= 0 && matches.size() < enough; i = candidates.nextSetBit(i + 1)) {
      evaluation.budget().spend(1);
      List<String> missing = several ? selection.missingProperties(i, value, evaluation.budget()) : List.of();
      if (!missing.isEmpty()) {
        fewestMissing = fewestMissing.isEmpty() || missing.size() < fewestMissing.size() ? missing : fewestMissing;
        continue;
      }
      evaluated++;
      int before = errors.size();
      evaluation.evaluationPathAddLast(i);
      branches.get(i).validate(evaluation, value, root, location);
      evaluation.evaluationPathRemoveLast();
      if (errors.size() == before) {
        matches.add(i);
      }
    }
    evaluation.setErrors(outer);
    if (evaluated == 0) {
      fewestMissing.stream().limit(Violation.MAX_REPORTED).forEach(name -> evaluation.addError(
          Evaluation.error(() -> "required property '" + Violation.shorten(name, 200) + "' not found", location)));
    } else if (exclusive && matches.size() > 1) {
      evaluation.addError(Evaluation.error(() -> "must be valid to one and only one schema, but 2 are valid with "
          + "indexes '" + matches.getFirst() + ", " + matches.getLast() + "'", location));
    } else if (matches.isEmpty()) {
      if (exclusive && evaluated > 1) {
        evaluation.addError(Evaluation.error("must be valid to one and only one schema, but 0 are valid", location));
      }
      outer.addAll(errors);
    }
  }

  /** Returns after how many matches the result is known. Every match of anyOf can mark properties as evaluated. */
  private int enoughMatches(ExecutionContext context) {
    if (exclusive) {
      return 2;
    }
    return hasUnevaluatedItemsInEvaluationPath(context) || hasUnevaluatedPropertiesInEvaluationPath(context)
        ? branches.size()
        : 1;
  }
}
