package io.ottla.broker.registry.format.compatibility.jsonschema;

import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.AllOf;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Properties;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Required;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Types;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Values;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The constraints that all apply to one value, with {@code allOf} and references flattened. */
final class Conjunction {
  private static final List<Constant> FINITE = List.of(new Constant(JsonType.NULL, "null", null),
      new Constant(JsonType.BOOLEAN, "false", null), new Constant(JsonType.BOOLEAN, "true", null));

  private final List<Constraint> constraints;
  private final Work work;
  private final Set<JsonType> types = EnumSet.allOf(JsonType.class);
  private final @Nullable SortedMap<String, Constant> values;
  private @Nullable Map<String, Set<String>> tags;

  private Conjunction(List<Constraint> constraints, Work work) {
    work.spend(1L + constraints.size());
    this.constraints = constraints;
    this.work = work;
    all(Types.class).forEach(one -> types.retainAll(one.allowed()));
    values = finiteValues();
    if (values != null) {
      types.clear();
      values.values().forEach(value -> types.add(value.type()));
    }
  }

  static Conjunction of(List<Subschema> schemas, Work work) {
    List<Constraint> constraints = new ArrayList<>();
    parts(schemas, work).forEach(part -> constraints.addAll(part.constraints()));
    return new Conjunction(constraints, work);
  }

  /** Returns the schemas, and all that they include through {@code allOf} and references. */
  static List<Subschema> parts(List<Subschema> schemas, Work work) {
    List<Subschema> parts = new ArrayList<>(schemas);
    Set<Subschema> seen = new HashSet<>();
    for (int i = 0; i < parts.size(); i++) {
      work.spend(1L + parts.get(i).constraints().size());
      for (Constraint constraint : parts.get(i).constraints()) {
        if (constraint instanceof AllOf(List<Subschema> included)) {
          work.spend(included.size());
          included.stream().filter(seen::add).forEach(parts::add);
        }
      }
    }
    return parts;
  }

  private @Nullable SortedMap<String, Constant> finiteValues() {
    List<Values> lists = all(Values.class);
    if (lists.isEmpty() && !EnumSet.of(JsonType.NULL, JsonType.BOOLEAN).containsAll(types)) {
      return null;
    }
    SortedMap<String, Constant> result = new TreeMap<>();
    for (Constant value : lists.isEmpty() ? FINITE : lists.getFirst().allowed().values()) {
      work.spend(4 + lists.size() * (1L + value.json().length() / 64));
      if (types.contains(value.type()) && lists.stream().allMatch(list -> list.allowed().containsKey(value.json()))) {
        result.put(value.json(), value);
      }
    }
    return result;
  }

  Conjunction and(Subschema schema) {
    return and(of(List.of(schema), work).constraints);
  }

  Conjunction and(List<Constraint> more) {
    return new Conjunction(Stream.concat(constraints.stream(), more.stream()).toList(), work);
  }

  /** Returns a weaker conjunction, without the constraints of one kind. */
  Conjunction without(Class<? extends Constraint> kind) {
    return new Conjunction(constraints.stream().filter(constraint -> !kind.isInstance(constraint)).toList(), work);
  }

  <T extends Constraint> List<T> all(Class<T> kind) {
    work.spend(1 + constraints.size() / 8);
    List<T> found = new ArrayList<>(0);
    for (Constraint constraint : constraints) {
      if (kind.isInstance(constraint)) {
        found.add(kind.cast(constraint));
      }
    }
    return found;
  }

  /** Returns the types that a value can have. They are empty if the conjunction is known to accept nothing. */
  Set<JsonType> types() {
    return types;
  }

  /** Returns all possible values by their texts, or null if they are not enumerated. */
  @Nullable
  SortedMap<String, Constant> values() {
    return values;
  }

  boolean requires(String property) {
    work.spendOn(property);
    return all(Required.class).stream().anyMatch(required -> required.names().contains(property));
  }

  /** Returns true only if no value satisfies both conjunctions. */
  boolean excludes(Conjunction other) {
    work.spend(1);
    Set<JsonType> common = EnumSet.noneOf(JsonType.class);
    common.addAll(types);
    common.retainAll(other.types);
    if (common.isEmpty()) {
      return true;
    }
    if (values != null && other.values != null) {
      return areDisjoint(values.keySet(), other.values.keySet());
    }
    return common.equals(Set.of(JsonType.OBJECT)) && tags().entrySet().stream().anyMatch(tag -> {
      work.spendOn(tag.getKey());
      Set<String> others = other.tags().get(tag.getKey());
      return others != null && areDisjoint(tag.getValue(), others)
          && (requires(tag.getKey()) || other.requires(tag.getKey()));
    });
  }

  private boolean areDisjoint(Set<String> first, Set<String> second) {
    return first.stream().noneMatch(text -> {
      work.spendOn(text);
      return second.contains(text);
    });
  }

  /** Returns the properties with enumerated values, which can discriminate the branches of a union. */
  private Map<String, Set<String>> tags() {
    if (tags == null) {
      Map<String, Set<String>> found = new LinkedHashMap<>();
      for (Properties properties : all(Properties.class)) {
        properties.named().forEach((name, schema) -> {
          SortedMap<String, Constant> allowed = of(List.of(schema), work).values;
          if (allowed != null) {
            work.spend(Work.ENTRY_STEPS);
            found.put(name, allowed.keySet());
          }
        });
      }
      tags = found;
    }
    return tags;
  }
}
