package io.ottla.broker.schema;

import com.networknt.schema.path.NodePath;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeType;

/**
 * Selects the branches of a union that a value can match, by the value's type and its tags. A tag is a position at
 * which several branches allow only constants. Thread-safe.
 */
final class BranchSelector {
  private static final int MAX_TAGS = 4;
  private static final int BRANCHES_PER_STEP = 16;
  private static final int MAX_LISTED_VALUES = 20;

  private final List<Shape> shapes;
  private final Map<JsonNodeType, BitSet> byType = new EnumMap<>(JsonNodeType.class);
  private final List<Tag> tags;

  /** @param allowed by branch, the constants of the branches that have any */
  private record Tag(List<String> path, Map<Integer, Map<String, String>> allowed) {
    /** Estimates into how many groups the tag divides the branches. */
    long groups() {
      return allowed.values().stream().map(values -> values.keySet().stream().findFirst()).distinct().count();
    }
  }

  BranchSelector(List<Shape> shapes) {
    this.shapes = shapes;
    Map<List<String>, Tag> found = new LinkedHashMap<>();
    for (int i = 0; i < shapes.size(); i++) {
      int branch = i;
      shapes.get(i).types().forEach(type -> byType.computeIfAbsent(type, _ -> new BitSet()).set(branch));
      shapes.get(i).constants().forEach((path, values) -> found
          .computeIfAbsent(path, _ -> new Tag(path, new HashMap<>())).allowed().put(branch, values));
    }
    tags = found.values().stream().filter(tag -> tag.allowed().size() > 1).map(tag -> Map.entry(tag, tag.groups()))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder())).limit(MAX_TAGS).map(Map.Entry::getKey).toList();
  }

  /** Returns the indexes of the branches that the value can match. If there is none, it adds the reason as an error. */
  BitSet select(Evaluation evaluation, JsonNode value, NodePath location) {
    BitSet candidates = byType.get(value.getNodeType());
    if (candidates == null) {
      evaluation.addError(Evaluation.error(() -> name(value.getNodeType()) + " found, "
          + byType.keySet().stream().map(BranchSelector::name).collect(Collectors.joining(" or ")) + " expected",
          location));
      return new BitSet();
    }
    for (Tag tag : tags) {
      candidates = candidates.cardinality() > 1 ? narrow(candidates, tag, evaluation, value, location) : candidates;
    }
    return candidates;
  }

  private static BitSet narrow(BitSet candidates, Tag tag, Evaluation evaluation, JsonNode value, NodePath location) {
    JsonNode actual = value;
    NodePath at = location;
    for (String name : tag.path()) {
      actual = actual.path(name);
      at = at.append(name);
    }
    if (!actual.isValueNode()) {
      return candidates;
    }
    evaluation.budget().spend(candidates.cardinality() / BRANCHES_PER_STEP);
    String text = JsonValues.canonical(actual, evaluation.budget());
    BitSet remaining = new BitSet();
    for (int i = candidates.nextSetBit(0); i >= 0; i = candidates.nextSetBit(i + 1)) {
      Map<String, String> allowed = tag.allowed().get(i);
      if (allowed == null || allowed.containsKey(text)) {
        remaining.set(i);
      }
    }
    if (remaining.isEmpty()) {
      evaluation.addError(Evaluation.error(() -> "must be one of " + allowedValues(candidates, tag), at));
    }
    return remaining;
  }

  private static String allowedValues(BitSet branches, Tag tag) {
    List<String> values = branches.stream().boxed()
        .flatMap(branch -> tag.allowed().getOrDefault(branch, Map.of()).values().stream()).limit(MAX_LISTED_VALUES + 1)
        .toList();
    return values.stream().limit(MAX_LISTED_VALUES).distinct()
        .collect(Collectors.joining(",", "[", values.size() > MAX_LISTED_VALUES ? ",...]" : "]"));
  }

  /** Returns the properties that a branch requires and a value lacks. */
  List<String> missingProperties(int branch, JsonNode value, Budget budget) {
    if (!value.isObject()) {
      return List.of();
    }
    budget.spend(shapes.get(branch).required().size() / 4);
    return shapes.get(branch).required().stream().filter(name -> !value.has(name)).toList();
  }

  private static String name(JsonNodeType type) {
    return type.name().toLowerCase(Locale.ROOT);
  }
}
