package io.ottla.broker.registry.format.compatibility.jsonschema;

import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.AllOf;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Bound;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Conditional;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Contains;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Dependencies;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Items;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Matches;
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
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints a subschema and all that it refers to as one self-contained document in draft 2020-12, without annotations.
 * Two subschemas with the same text accept the same values.
 */
public final class SchemaPrinter {
  /** Deeper subschemas become definitions, so that the document stays within the validator's limit on nesting. */
  private static final int MAX_INLINE_DEPTH = 12;

  private final StringBuilder text = new StringBuilder();
  private final List<Subschema> definitions = new ArrayList<>();
  private final IdentityHashMap<Subschema, Integer> numbers = new IdentityHashMap<>();
  private int depth;

  private SchemaPrinter() {
  }

  public static String print(Subschema root) {
    return new SchemaPrinter().document(root);
  }

  /** Returns a JSON string. */
  public static String quote(String string) {
    StringBuilder quoted = new StringBuilder(string.length() + 2).append('"');
    for (int i = 0; i < string.length(); i++) {
      char next = string.charAt(i);
      if (next < ' ') {
        quoted.append(next < 16 ? "\\u000" : "\\u00").append(Integer.toHexString(next));
      } else {
        quoted.append(next == '"' || next == '\\' ? "\\" : "").append(next);
      }
    }
    return quoted.append('"').toString();
  }

  private String document(Subschema root) {
    numbers.put(root, 0);
    definitions.add(root);
    inline(root);
    // The definitions go into the root's own object, which saves a reference in every validation.
    text.setLength(text.length() - 1);
    member("$defs").append('{');
    for (int i = 1; i < definitions.size(); i++) {
      member("d" + i);
      inline(definitions.get(i));
    }
    return text.append("}}").toString();
  }

  private void schema(Subschema child) {
    // A shared node must be printed only once, also if it merely wraps another node.
    Subschema schema = child.isShared() && !child.resolved().isShared() ? child : child.resolved();
    if (isFalse(schema)) {
      text.append("false");
    } else if (schema.isShared() || depth >= MAX_INLINE_DEPTH) {
      int number = numbers.computeIfAbsent(schema, _ -> {
        definitions.add(schema);
        return definitions.size() - 1;
      });
      text.append("{\"$ref\":\"#").append(number == 0 ? "" : "/$defs/d" + number).append("\"}");
    } else {
      inline(schema);
    }
  }

  private static boolean isFalse(Subschema schema) {
    return schema.constraints().contains(new Types(Set.of()));
  }

  private void inline(Subschema schema) {
    depth++;
    text.append('{');
    Subschema own = schema.withoutNullable();
    if (own == null) {
      own = schema;
    } else {
      // Unlike the union with null, the validator's keyword never causes a rejection under oneOf, not or if.
      member("nullable").append(true);
    }
    if (isFalse(own)) {
      member("allOf").append("[false]");
    } else {
      own.constraints().forEach(this::constraint);
    }
    text.append('}');
    depth--;
  }

  private void constraint(Constraint constraint) {
    switch (constraint) {
      case Types types -> types(types.allowed());
      case Values values -> member("enum").append('[').append(String.join(",", values.allowed().keySet())).append(']');
      case Bound bound -> member(bound.keyword()).append(number(bound.limit()));
      case MultipleOf multiple -> member("multipleOf").append(number(multiple.divisor()));
      case Matches matches -> member("pattern").append(quote(matches.pattern()));
      case UniqueItems _ -> member("uniqueItems").append(true);
      case Required required -> member("required").append(strings(required.names().stream()));
      case Properties properties -> {
        map("properties", properties.named());
        map("patternProperties", properties.patterns());
        child("additionalProperties", properties.additional());
      }
      case Items items -> {
        list("prefixItems", items.prefix());
        child("items", items.rest());
      }
      case PropertyNames names -> child("propertyNames", names.names());
      case Contains contains -> contains(contains);
      case Dependencies dependencies -> map("dependentSchemas", dependencies.schemas());
      case AllOf all -> list("allOf", all.parts());
      case Union union -> list(union.keyword(), union.branches());
      case Not not -> child("not", not.excluded());
      case Conditional conditional -> {
        child("if", conditional.condition());
        child("then", conditional.then());
        child("else", conditional.otherwise());
      }
      case Unevaluated unevaluated -> child(unevaluated.keyword(), unevaluated.rest());
      case Unsupported unsupported ->
          member("unsupported " + unsupported.keyword()).append(quote(unsupported.identity()));
    }
  }

  private void types(Set<JsonType> allowed) {
    List<String> names = allowed.stream().sorted()
        .filter(type -> type != JsonType.INTEGER || !allowed.contains(JsonType.FRACTION)).map(JsonType::keyword)
        .toList();
    member("type").append(names.size() == 1 ? quote(names.getFirst()) : strings(names.stream()));
  }

  private void contains(Contains contains) {
    child("contains", contains.item());
    if (contains.least().compareTo(BigDecimal.ONE) != 0) {
      member("minContains").append(number(contains.least()));
    }
    BigDecimal most = contains.most();
    if (most != null) {
      member("maxContains").append(number(most));
    }
  }

  /** Prints a number without an exponent, unless the exponent is large. */
  public static String number(BigDecimal number) {
    BigDecimal stripped = number.stripTrailingZeros();
    return Math.abs(stripped.scale()) < 20 ? stripped.toPlainString() : stripped.toString();
  }

  private static String strings(Stream<String> strings) {
    return strings.map(SchemaPrinter::quote).collect(Collectors.joining(",", "[", "]"));
  }

  private void child(String name, @Nullable Subschema schema) {
    if (schema != null) {
      member(name);
      schema(schema);
    }
  }

  private void list(String name, List<Subschema> schemas) {
    for (int i = 0; i < schemas.size(); i++) {
      (i == 0 ? member(name) : text).append(i == 0 ? '[' : ',');
      schema(schemas.get(i));
    }
    text.append(schemas.isEmpty() ? "" : "]");
  }

  private void map(String name, SortedMap<String, Subschema> schemas) {
    if (!schemas.isEmpty()) {
      member(name).append('{');
      schemas.forEach(this::child);
      text.append('}');
    }
  }

  private StringBuilder member(String name) {
    return text.append(text.charAt(text.length() - 1) == '{' ? "" : ",").append(quote(name)).append(':');
  }
}
