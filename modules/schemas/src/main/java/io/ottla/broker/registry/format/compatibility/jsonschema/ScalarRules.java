package io.ottla.broker.registry.format.compatibility.jsonschema;

import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Bound;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Matches;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Measure;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.MultipleOf;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Required;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Types;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.Values;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The inclusion rules for the keywords without subschemas. Each returns why the writer may violate the keyword. */
final class ScalarRules {
  private static final int MAX_QUOTED_VALUES = 3;

  private final Work work;

  ScalarRules(Work work) {
    this.work = work;
  }

  List<Finding> types(Types read, Conjunction writer, Location at) {
    if (read.allowed().containsAll(writer.types())) {
      return List.of();
    }
    work.spend(Work.ENTRY_STEPS);
    String lost = writer.types().stream().filter(type -> !read.allowed().contains(type)).map(JsonType::keyword)
        .collect(Collectors.joining(", "));
    return Finding.of(read.allowed().isEmpty() ? at : at.child("type"), "TYPE_NARROWED",
        "the writer allows types that the reader rejects: " + lost);
  }

  List<Finding> values(Values read, Conjunction writer, Location at) {
    SortedMap<String, Constant> written = writer.values();
    if (written == null) {
      return Finding.of(at.child("enum"), "ENUM_ADDED", "the reader lists its allowed values, but the writer does not");
    }
    written.keySet().forEach(work::spendOn);
    String lost = written.keySet().stream().filter(text -> !read.allowed().containsKey(text)).limit(MAX_QUOTED_VALUES)
        .map(Location::shorten).collect(Collectors.joining(", "));
    return lost.isEmpty() ? List.of()
        : Finding.of(at.child("enum"), "ENUM_NARROWED", "the writer allows values that the reader rejects: " + lost);
  }

  List<Finding> bound(Bound read, Conjunction writer, Location at) {
    List<Bound> bounds = new ArrayList<>(writer.all(Bound.class));
    if (read.measure() != Measure.VALUE) {
      bounds.add(new Bound(read.measure(), false, BigDecimal.ZERO, false));
    }
    writer.all(Required.class).forEach(required -> bounds
        .add(new Bound(Measure.PROPERTIES, false, BigDecimal.valueOf(required.names().size()), false)));
    boolean integral = !writer.types().contains(JsonType.FRACTION);
    boolean follows = bounds.stream().filter(one -> one.measure() == read.measure() && one.upper() == read.upper())
        .anyMatch(one -> isWithin(integral ? inclusiveInteger(one) : one, read))
        || everyValue(writer, read.measure().types(),
            value -> isWithin(new Bound(read.measure(), read.upper(), measure(value), false), read));
    return follows ? List.of()
        : Finding.of(at.child(read.keyword()), "BOUND_TIGHTENED", "the reader has " + read.keyword() + " "
            + Location.shorten(read.limit().toString()) + ", but the writer allows values beyond that bound");
  }

  private static BigDecimal measure(Object scalar) {
    return scalar instanceof String text ? BigDecimal.valueOf(text.codePointCount(0, text.length()))
        : (BigDecimal) scalar;
  }

  private boolean isWithin(Bound written, Bound read) {
    work.spendOn(written.limit());
    work.spendOn(read.limit());
    int slack = read.upper() ? read.limit().compareTo(written.limit()) : written.limit().compareTo(read.limit());
    return slack > 0 || (slack == 0 && (written.exclusive() || !read.exclusive()));
  }

  /** Returns the outermost integer that satisfies a bound. */
  private static Bound inclusiveInteger(Bound bound) {
    BigDecimal limit = bound.limit().setScale(0, bound.upper() ? RoundingMode.FLOOR : RoundingMode.CEILING);
    boolean excluded = bound.exclusive() && limit.compareTo(bound.limit()) == 0;
    return new Bound(bound.measure(), bound.upper(),
        excluded ? limit.add(BigDecimal.valueOf(bound.upper() ? -1 : 1)) : limit, false);
  }

  List<Finding> multipleOf(MultipleOf read, Conjunction writer, Location at) {
    boolean follows = writer.all(MultipleOf.class).stream().anyMatch(one -> divides(read.divisor(), one.divisor()))
        || (!writer.types().contains(JsonType.FRACTION) && divides(read.divisor(), BigDecimal.ONE))
        || everyValue(writer, Measure.VALUE.types(), value -> divides(read.divisor(), (BigDecimal) value));
    return follows ? List.of()
        : Finding.of(at.child("multipleOf"), "MULTIPLE_OF_CHANGED", "the writer allows numbers that are not "
            + "multiples of " + Location.shorten(read.divisor().toString()));
  }

  private boolean divides(BigDecimal divisor, BigDecimal number) {
    work.spendOn(divisor);
    work.spendOn(number);
    int scale = Math.max(divisor.scale(), number.scale());
    return number.movePointRight(scale).toBigInteger().mod(divisor.movePointRight(scale).toBigInteger()).signum() == 0;
  }

  List<Finding> pattern(Matches read, Conjunction writer, Location at) {
    List<Matches> written = writer.all(Matches.class);
    written.forEach(one -> work.spendOn(one.pattern()));
    if (written.contains(read) || everyValue(writer, Measure.LENGTH.types(),
        value -> work.matches(read.pattern(), (String) value).orElse(false))) {
      return List.of();
    }
    return Finding.of(at.child("pattern"), written.isEmpty() ? "PATTERN_ADDED" : "PATTERN_CHANGED",
        "the reader has the pattern " + Location.shorten(read.pattern()) + ", but the writer does not");
  }

  /** Returns whether the writer lists its values, and those of the given types are scalars that pass a test. */
  private boolean everyValue(Conjunction writer, Set<JsonType> types, Predicate<Object> test) {
    SortedMap<String, Constant> values = writer.values();
    return values != null && values.values().stream().allMatch(value -> {
      work.spendOn(value.json());
      Object scalar = value.scalar();
      return !types.contains(value.type()) || (scalar != null && test.test(scalar));
    });
  }
}
