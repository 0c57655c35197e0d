package io.ottla.broker.registry.format.compatibility.jsonschema;

import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.AllOf;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Bound;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Contains;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Dependencies;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Items;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Measure;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Properties;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.PropertyNames;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Required;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Types;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.UniqueItems;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The inclusion rules for objects and arrays. Each returns why the writer may violate the reader's keyword. */
final class ContainerRules {
  private static final String REMEDY =
      "; to allow this, set \"compatibilityPolicy\":\"LENIENT\" in the subject's config";

  private final Inclusion inclusion;
  private final Inclusion.Mode mode;
  private final Work work;

  /**
   * One property or one position of a tuple.
   *
   * @param kind PROPERTY or ITEM, as part of a rule's name
   * @param read the reader's schemas that apply to it
   * @param written the writer's schemas that apply to it
   */
  private record Member(String kind, String label, List<Subschema> read, List<Subschema> written, boolean inReader,
      boolean inWriter, boolean isOptional) {}

  ContainerRules(Inclusion inclusion, Inclusion.Mode mode, Work work) {
    this.inclusion = inclusion;
    this.mode = mode;
    this.work = work;
  }

  List<Finding> required(Required read, List<Subschema> siblings, Conjunction writer, Location at) {
    List<Finding> found = List.of();
    for (String name : read.names()) {
      if (!writer.requires(name) && (mode == Inclusion.Mode.EXACT || !hasDefault(name, siblings))) {
        work.spend(Work.ENTRY_STEPS);
        found = Finding.concat(found, Finding.of(at.child("required"), "REQUIRED_PROPERTY_ADDED", "the reader requires "
            + label(name) + " and has no default for it, but the writer does not require it"));
      }
    }
    return found;
  }

  private boolean hasDefault(String name, List<Subschema> siblings) {
    work.spend(siblings.size());
    return siblings.stream().flatMap(sibling -> sibling.constraints().stream())
        .map(constraint -> constraint instanceof Properties properties ? properties.named().get(name) : null)
        .anyMatch(property -> property != null
            && Conjunction.parts(List.of(property), work).stream().anyMatch(Subschema::hasDefault));
  }

  List<Finding> properties(Properties read, Conjunction writer, Location at) {
    List<Properties> written = writer.all(Properties.class);
    Set<String> declared = new TreeSet<>();
    for (Properties one : written) {
      one.named().keySet().forEach(work::spendOn);
      declared.addAll(one.named().keySet());
    }
    Set<String> names = new TreeSet<>(read.named().keySet());
    names.addAll(declared);
    List<Finding> found = List.of();
    for (String name : names) {
      List<Subschema> readSchemas = new ArrayList<>();
      List<Subschema> writtenSchemas = new ArrayList<>();
      if (!collect(read, name, readSchemas)) {
        found = Finding.concat(found, Finding.undecided(at, "patternProperties"));
      }
      // Omitting a schema of the writer only makes the comparison stricter.
      written.forEach(one -> collect(one, name, writtenSchemas));
      found = Finding.concat(found, member(new Member("PROPERTY", label(name), readSchemas, writtenSchemas,
          read.named().containsKey(name), declared.contains(name), !writer.requires(name))));
    }
    for (Map.Entry<String, Subschema> pattern : read.patterns().entrySet()) {
      found = Finding.concat(found, inAny(written, one -> pattern(pattern.getKey(), pattern.getValue(), one)));
    }
    Subschema additional = read.additional();
    return additional == null ? found : Finding.concat(found, inAny(written, one -> additional(read, additional, one)));
  }

  /** Adds the schemas that apply to a property. Returns false if a pattern cannot be evaluated. */
  private boolean collect(Properties properties, String name, List<Subschema> schemas) {
    work.spendOn(name);
    int before = schemas.size();
    Optional.ofNullable(properties.named().get(name)).ifPresent(schemas::add);
    for (Map.Entry<String, Subschema> pattern : properties.patterns().entrySet()) {
      Optional<Boolean> matches = work.matches(pattern.getKey(), name);
      if (matches.isEmpty()) {
        return false;
      } else if (matches.get()) {
        schemas.add(pattern.getValue());
      }
    }
    if (schemas.size() == before) {
      Optional.ofNullable(properties.additional()).ifPresent(schemas::add);
    }
    return true;
  }

  private List<Finding> member(Member member) {
    List<Finding> found = List.of();
    for (Subschema read : member.read()) {
      found = Finding.concat(found, inclusion.checkChild(read, member.written()));
    }
    if (found.isEmpty()) {
      return found;
    }
    boolean added = member.inReader() && !member.inWriter() && isOpen(member.written());
    boolean removed = member.inWriter() && !member.inReader() && member.read().stream().anyMatch(this::isClosed);
    if (!added && !removed) {
      return found;
    }
    String container = member.kind().equals("ITEM") ? "ARRAY" : "OBJECT";
    Location at = member.read().getFirst().location();
    String rule = member.kind() + (added ? "_ADDED_TO_OPEN_" : "_REMOVED_FROM_CLOSED_") + container;
    String message = added ? "the reader restricts " + member.label() + ", for which the writer allows any value"
        : "the reader does not allow " + member.label() + ", which the writer declares";
    return member.isOptional() ? unlessLenient(at, rule, message) : Finding.of(at, rule, message);
  }

  /** Checks the undeclared properties whose names match a pattern of the reader. */
  private List<Finding> pattern(String pattern, Subschema read, Properties written) {
    work.spendOn(pattern);
    Subschema same = written.patterns().get(pattern);
    if (same != null) {
      return inclusion.checkChild(read, List.of(same));
    }
    List<Finding> found = member(new Member("PROPERTY", "the properties that match " + Location.shorten(pattern),
        List.of(read), listOf(written.additional()), true, false, true));
    for (Map.Entry<String, Subschema> other : written.patterns().entrySet()) {
      work.spendOn(other.getKey());
      if (!excludeEachOther(pattern, other.getKey())) {
        found = Finding.concat(found, inclusion.checkChild(read, List.of(other.getValue())));
      }
    }
    return found;
  }

  /** Returns whether two patterns are anchored, and require different characters at a position of their prefixes. */
  private boolean excludeEachOther(String first, String second) {
    work.spendOn(first);
    String one = literalPrefix(first);
    String other = literalPrefix(second);
    return !one.startsWith(other) && !other.startsWith(one);
  }

  private static String literalPrefix(String pattern) {
    if (!pattern.startsWith("^") || pattern.contains("|")) {
      return "";
    }
    int end = 1;
    while (end < Math.min(pattern.length(), 64)
        && (Character.isLetterOrDigit(pattern.charAt(end)) || "_-".indexOf(pattern.charAt(end)) >= 0)) {
      end++;
    }
    boolean quantified = end < pattern.length() && "?*{".indexOf(pattern.charAt(end)) >= 0;
    return pattern.substring(1, quantified ? Math.max(1, end - 1) : end);
  }

  /** Checks the undeclared properties whose names match no pattern of the reader. */
  private List<Finding> additional(Properties read, Subschema additional, Properties written) {
    List<Finding> found = rest(additional, listOf(written.additional()), "OBJECT_CLOSED", "properties");
    for (Map.Entry<String, Subschema> pattern : written.patterns().entrySet()) {
      work.spendOn(pattern.getKey());
      if (!read.patterns().containsKey(pattern.getKey())) {
        found = Finding.concat(found,
            member(new Member("PROPERTY", "the properties that match " + Location.shorten(pattern.getKey()),
                List.of(additional), List.of(pattern.getValue()), false, true, true)));
      }
    }
    return found;
  }

  private List<Finding> rest(Subschema read, List<Subschema> written, String rule, String members) {
    List<Finding> found = inclusion.checkChild(read, written);
    return found.isEmpty() || !isClosed(read) ? found
        : unlessLenient(read.location(), rule, "the reader allows no additional " + members + ", but the writer does");
  }

  /** All of the writer's keywords apply, so one of them is enough for a proof. */
  private static List<Finding> inAny(List<Properties> written, Function<Properties, List<Finding>> check) {
    if (written.isEmpty()) {
      return check.apply(new Properties(Collections.emptySortedMap(), Collections.emptySortedMap(), null));
    }
    List<Finding> found = check.apply(written.getFirst());
    return found.isEmpty() || written.stream().skip(1).anyMatch(one -> check.apply(one).isEmpty()) ? List.of() : found;
  }

  List<Finding> dependencies(Dependencies read, Conjunction writer) {
    List<Finding> found = List.of();
    for (Map.Entry<String, Subschema> dependency : read.schemas().entrySet()) {
      String name = dependency.getKey();
      List<Subschema> property = new ArrayList<>();
      writer.all(Properties.class).forEach(one -> collect(one, name, property));
      if (property.stream().anyMatch(this::isClosed)) {
        continue;
      }
      Conjunction present =
          writer.and(List.of(new Types(Set.of(JsonType.OBJECT)), new Required(new TreeSet<>(Set.of(name)))));
      for (Dependencies written : writer.all(Dependencies.class)) {
        Subschema schema = written.schemas().get(name);
        present = schema == null ? present : present.and(schema);
      }
      found = Finding.concat(found, inclusion.check(dependency.getValue(), present));
    }
    return found;
  }

  List<Finding> propertyNames(PropertyNames read, Conjunction writer, Location at) {
    Subschema string = Subschema.of(at, List.of(new Types(Set.of(JsonType.STRING))));
    return inclusion.checkChild(read.names(),
        Stream.concat(Stream.of(string), writer.all(PropertyNames.class).stream().map(PropertyNames::names)).toList());
  }

  List<Finding> items(Items read, Conjunction writer) {
    List<Items> written = writer.all(Items.class);
    int declared = written.stream().mapToInt(one -> one.prefix().size()).max().orElse(0);
    int positions = Math.max(declared, read.prefix().size());
    List<Finding> found = List.of();
    for (int i = 0; i <= positions && mayHaveItem(writer, i); i++) {
      int index = i;
      work.spend(1L + written.size());
      List<Subschema> schemas = written.stream().flatMap(one -> itemAt(one, index).stream()).toList();
      if (schemas.stream().anyMatch(this::isClosed)) {
        break; // The writer's arrays end before this position.
      }
      Subschema rest = read.rest();
      if (i < positions) {
        found = Finding.concat(found, member(new Member("ITEM", "item " + i, itemAt(read, i), schemas,
            i < read.prefix().size(), i < declared, !mustHaveItem(writer, i))));
      } else if (rest != null) {
        found = Finding.concat(found, rest(rest, schemas, "ARRAY_CLOSED", "items"));
      }
    }
    return found;
  }

  private static List<Subschema> itemAt(Items items, int index) {
    return index < items.prefix().size() ? List.of(items.prefix().get(index)) : listOf(items.rest());
  }

  private static boolean mayHaveItem(Conjunction writer, int index) {
    return itemLimits(writer, true).allMatch(limit -> limit.compareTo(BigDecimal.valueOf(index)) > 0);
  }

  private static boolean mustHaveItem(Conjunction writer, int index) {
    return itemLimits(writer, false).anyMatch(limit -> limit.compareTo(BigDecimal.valueOf(index)) > 0);
  }

  private static Stream<BigDecimal> itemLimits(Conjunction writer, boolean upper) {
    return writer.all(Bound.class).stream().filter(one -> one.measure() == Measure.ITEMS && one.upper() == upper)
        .map(Bound::limit);
  }

  List<Finding> uniqueItems(Conjunction writer, Location at) {
    return !writer.all(UniqueItems.class).isEmpty() || !mayHaveItem(writer, 1) ? List.of()
        : Finding.of(at.child("uniqueItems"), "UNIQUE_ITEMS_ADDED",
            "the reader requires unique items, but the writer does not");
  }

  List<Finding> contains(Contains read, Conjunction writer, Location at) {
    BigDecimal most = read.most();
    boolean follows = (most == null && read.least().signum() == 0) || writer.all(Contains.class).stream()
        .filter(written -> written.least().compareTo(read.least()) >= 0).anyMatch(written -> {
          BigDecimal writtenMost = written.most();
          // An upper limit also depends on the items that do not match.
          return most == null ? inclusion.checkChild(read.item(), List.of(written.item())).isEmpty()
              : writtenMost != null && writtenMost.compareTo(most) <= 0 && work.areSame(read.item(), written.item());
        });
    return follows ? List.of() : Finding.undecided(at, "contains");
  }

  private List<Finding> unlessLenient(Location at, String rule, String message) {
    return mode == Inclusion.Mode.LENIENT ? List.of() : Finding.of(at, rule, message + REMEDY);
  }

  private boolean isOpen(List<Subschema> schemas) {
    return Conjunction.parts(schemas, work).stream().flatMap(part -> part.constraints().stream())
        .allMatch(AllOf.class::isInstance);
  }

  private boolean isClosed(Subschema schema) {
    return work.conjunction(schema).types().isEmpty();
  }

  private static String label(String name) {
    return "the property '" + Location.shorten(name) + "'";
  }

  private static List<Subschema> listOf(@Nullable Subschema schema) {
    return schema == null ? List.of() : List.of(schema);
  }
}
