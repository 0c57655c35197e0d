package io.ottla.broker.registry.format.compatibility.jsonschema;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.AllOf;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Bound;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Conditional;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Contains;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Dependencies;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Items;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Matches;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Measure;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.MultipleOf;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Not;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Properties;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.PropertyNames;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Required;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Types;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Unevaluated;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Union;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.UniqueItems;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Unsupported;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Values;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A coinductive subtyping check, as for recursive types: each constraint of the reader must follow from the writer's
 * constraints, and a pair of schemas is assumed to be compatible while it is being compared. This class handles the
 * logical keywords; {@link ScalarRules} and {@link ContainerRules} handle the others.
 */
final class Inclusion {
  enum Mode {
    LENIENT,
    STRICT,
    /** Without the registry's exceptions, which would be wrong below {@code not}. */
    EXACT
  }

  private record Pair(Subschema reader, List<Subschema> writers) {}

  private final Mode mode;
  private final Work work;
  private final ScalarRules scalars;
  private final ContainerRules containers;
  private final Map<Pair, List<Finding>> results = new HashMap<>();
  /** The pairs that are assumed or found to be compatible, in the order in which their comparison started. */
  private final List<Pair> trail = new ArrayList<>();
  /** For each union, the branch that matched last. Versions usually keep the order of their branches. */
  private final IdentityHashMap<Union, Integer> lastMatches = new IdentityHashMap<>();
  private @Nullable Inclusion exact;

  Inclusion(Mode mode, Work work) {
    this.mode = mode;
    this.work = work;
    scalars = new ScalarRules(work);
    containers = new ContainerRules(this, mode, work);
  }

  /** Compares the schemas of a whole value, a property or an item. All the writer's schemas apply together. */
  List<Finding> checkChild(Subschema reader, List<Subschema> writers) {
    work.spend(Work.ENTRY_STEPS + (long) writers.size());
    Pair pair = new Pair(reader.resolved(), writers.stream().map(Subschema::resolved).toList());
    List<Finding> known = results.putIfAbsent(pair, List.of());
    if (known != null) {
      return known;
    }
    int start = trail.size();
    trail.add(pair);
    List<Finding> found = check(pair.reader(), Conjunction.of(pair.writers(), work));
    if (!found.isEmpty()) {
      // The later results may depend on the assumption about this pair.
      while (trail.size() > start) {
        results.remove(trail.removeLast());
      }
      results.put(pair, found);
    }
    return found;
  }

  /** Compares a schema with the writer's constraints on the same value. */
  List<Finding> check(Subschema reader, Conjunction writer) {
    List<Finding> found = List.of();
    List<Subschema> parts = Conjunction.parts(List.of(reader), work);
    for (Subschema part : parts) {
      for (Constraint constraint : part.constraints()) {
        if (found.size() < Incompatibility.MAX_REPORTED) {
          found = Finding.concat(found, inEveryCase(new Goal(constraint, part.location(), parts), writer));
        }
      }
    }
    return found;
  }

  /** @param siblings all subschemas of the reader that apply to the same value */
  private record Goal(Constraint constraint, Location at, List<Subschema> siblings) {}

  /** Proves a constraint directly, or else for each branch, type or value of the writer separately. */
  private List<Finding> inEveryCase(Goal goal, Conjunction writer) {
    if (writer.types().isEmpty()) {
      return List.of();
    }
    work.enter();
    List<Union> unions = writer.all(Union.class);
    boolean mustSplit = !unions.isEmpty() && skipsDirectProof(goal.constraint(), unions);
    List<Finding> found = mustSplit ? inEveryBranch(goal, writer, unions) : directly(goal, writer);
    if (!found.isEmpty() && !mustSplit && !unions.isEmpty()) {
      found = inEveryBranch(goal, writer, unions);
    } else if (!found.isEmpty() && goal.constraint() instanceof Union && holdsForEachTypeOrValue(goal, writer)) {
      found = List.of();
    }
    work.spend(found.size());
    work.leave();
    return found;
  }

  private boolean skipsDirectProof(Constraint constraint, List<Union> unions) {
    if (constraint instanceof Union read) {
      // Comparing each branch of the reader with the writer's whole union would take quadratic time.
      return unions.size() == 1 && (!read.exclusive() || unions.getFirst().exclusive());
    }
    // A property that only the writer's branches declare would appear to be new, which the lenient mode allows.
    return mode == Mode.LENIENT && (constraint instanceof Properties || constraint instanceof Items);
  }

  /** Splits only one of the writer's unions at a time, which avoids their Cartesian product. */
  private List<Finding> inEveryBranch(Goal goal, Conjunction writer, List<Union> unions) {
    Conjunction rest = writer.without(Union.class);
    List<Finding> first = List.of();
    for (Union union : unions) {
      List<Finding> found = goal.constraint() instanceof Union read && !union.exclusive() && mayOverlap(read)
          ? overlap(goal.at())
          : firstFailure(goal, union.branches(), rest::and);
      if (found.isEmpty()) {
        return found;
      }
      first = first.isEmpty() ? found : first;
    }
    return first;
  }

  private boolean holdsForEachTypeOrValue(Goal goal, Conjunction writer) {
    if (writer.types().size() > 1) {
      return firstFailure(goal, writer.types(), type -> writer.and(List.of(new Types(Set.of(type))))).isEmpty();
    }
    SortedMap<String, Constant> values = writer.values();
    if (values == null || values.size() == 1) {
      return false;
    }
    Conjunction unlisted = writer.without(Values.class);
    return firstFailure(goal, values.values(),
        value -> unlisted.and(List.of(new Values(new TreeMap<>(Map.of(value.json(), value)))))).isEmpty();
  }

  private <T> List<Finding> firstFailure(Goal goal, Collection<T> cases, Function<T, Conjunction> writer) {
    for (T one : cases) {
      List<Finding> found = inEveryCase(goal, writer.apply(one));
      if (!found.isEmpty()) {
        return found;
      }
    }
    return List.of();
  }

  private List<Finding> directly(Goal goal, Conjunction writer) {
    if (Collections.disjoint(restrictedTypes(goal.constraint()), writer.types())) {
      return List.of();
    }
    Location at = goal.at();
    return switch (goal.constraint()) {
      case Types types -> scalars.types(types, writer, at);
      case Values values -> scalars.values(values, writer, at);
      case Bound bound -> scalars.bound(bound, writer, at);
      case MultipleOf multiple -> scalars.multipleOf(multiple, writer, at);
      case Matches matches -> scalars.pattern(matches, writer, at);
      case UniqueItems _ -> containers.uniqueItems(writer, at);
      case Required required -> containers.required(required, goal.siblings(), writer, at);
      case Properties properties -> containers.properties(properties, writer, at);
      case Items items -> containers.items(items, writer);
      case PropertyNames names -> containers.propertyNames(names, writer, at);
      case Contains contains -> containers.contains(contains, writer, at);
      case Dependencies dependencies -> containers.dependencies(dependencies, writer);
      case AllOf _ -> List.of(); // Its parts are among the siblings.
      case Union union -> union(union, writer, at);
      case Not not -> not(not, writer, at);
      case Conditional conditional -> conditional(conditional, writer);
      case Unevaluated read -> writer.all(Unevaluated.class).stream()
          .anyMatch(written -> work.areSame(read.owner(), written.owner())) ? List.of()
              : Finding.undecided(at, read.keyword());
      case Unsupported read -> {
        List<Unsupported> written = writer.all(Unsupported.class);
        written.forEach(one -> work.spendOn(one.identity()));
        yield written.contains(read) ? List.of() : Finding.undecided(at, read.keyword());
      }
    };
  }

  /** Returns the types of the values that a constraint can reject. */
  private static Set<JsonType> restrictedTypes(Constraint constraint) {
    // @formatter:off
    return switch (constraint) {
      case Bound bound -> bound.measure().types();
      case MultipleOf _ -> Measure.VALUE.types();
      case Matches _ -> Measure.LENGTH.types();
      case UniqueItems _, Items _, Contains _ -> Measure.ITEMS.types();
      case Required _, Properties _, PropertyNames _, Dependencies _ -> Measure.PROPERTIES.types();
      default -> EnumSet.allOf(JsonType.class);
    };
    // @formatter:on
  }

  private List<Finding> union(Union union, Conjunction writer, Location at) {
    if (mode == Mode.EXACT && mayOverlap(union)) {
      return overlap(at);
    }
    List<Finding> closest = List.of();
    int count = union.branches().size();
    int first = lastMatches.getOrDefault(union, 0);
    for (int i = 0; i < count; i++) {
      int index = (first + i) % count;
      Subschema branch = union.branches().get(index);
      if (!writer.excludes(work.conjunction(branch))) {
        List<Finding> found = check(branch, writer);
        if (found.isEmpty()) {
          lastMatches.put(union, index);
          return found;
        }
        closest = closest.isEmpty() || found.size() < closest.size() ? found : closest;
      }
    }
    return Finding.concat(closest, Finding.of(at.child(union.keyword()), "UNION_NARROWED",
        "the writer allows values that no branch of the reader's " + union.keyword() + " is known to accept"));
  }

  /** Returns whether a {@code oneOf} can reject a value because several branches match. */
  private boolean mayOverlap(Union union) {
    List<Conjunction> branches = union.exclusive() ? union.branches().stream().map(work::conjunction).toList()
        : List.of();
    return IntStream.range(0, branches.size())
        .anyMatch(i -> !branches.subList(0, i).stream().allMatch(branches.get(i)::excludes));
  }

  private static List<Finding> overlap(Location at) {
    return Finding.of(at.child("oneOf"), "UNION_MADE_EXCLUSIVE",
        "the writer may allow a value that matches several branches of the reader's oneOf");
  }

  private List<Finding> not(Not read, Conjunction writer, Location at) {
    boolean follows = writer.excludes(work.conjunction(read.excluded())) || writer.all(Not.class).stream()
        .anyMatch(written -> work.areSame(read.excluded(), written.excluded())
            || exact().checkChild(written.excluded(), List.of(read.excluded())).isEmpty());
    return follows ? List.of() : Finding.undecided(at, "not");
  }

  private Inclusion exact() {
    if (exact == null) {
      exact = mode == Mode.EXACT ? this : new Inclusion(Mode.EXACT, work);
    }
    return exact;
  }

  private List<Finding> conditional(Conditional read, Conjunction writer) {
    Conjunction ifTrue = writer.and(read.condition());
    Conjunction ifFalse = writer;
    for (Conditional written : writer.all(Conditional.class)) {
      if (work.areSame(read.condition(), written.condition())) {
        ifTrue = ifTrue.and(written.then());
        ifFalse = ifFalse.and(written.otherwise());
      }
    }
    return Finding.concat(writer.excludes(work.conjunction(read.condition())) ? List.of() : check(read.then(), ifTrue),
        check(read.otherwise(), ifFalse));
  }
}
