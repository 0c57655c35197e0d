package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.SchemaText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rules of the Avro specification's schema resolution, and also that no decimal or time changes its meaning.
 * A writer's type selects one branch of a reader's union before their contents are compared, as it does when data is
 * read. The check therefore never backtracks, and is a breadth-first search over pairs of types.
 */
final class Resolution {
  private static final int MAX_STEPS = 2_000_000;
  private static final int MAX_PAIRS = 200_000;

  private record Pair(AvroType reader, AvroType writer) {}

  /** A pair of types, and the field through which the search has reached it. */
  private record Position(Pair types, @Nullable Position parent, String segment) {}

  private final Set<Pair> seen = new HashSet<>();
  private final Deque<Position> pending = new ArrayDeque<>();
  private final List<Incompatibility> found = new ArrayList<>();
  private long steps;

  private Resolution() {
  }

  static List<Incompatibility> check(AvroType reader, AvroType writer) {
    Resolution search = new Resolution();
    search.enqueue(reader, writer, null, "");
    while (!search.pending.isEmpty() && search.found.size() < Incompatibility.MAX_REPORTED) {
      Position next = search.pending.removeFirst();
      if (search.isExhausted()) {
        search.report(next, "", "TOO_COMPLEX", "the schemas have too many combinations of types to be compared");
        break;
      }
      search.compare(next);
    }
    return List.copyOf(search.found);
  }

  private boolean isExhausted() {
    return steps > MAX_STEPS || seen.size() > MAX_PAIRS || pending.size() > MAX_PAIRS;
  }

  private void enqueue(AvroType reader, AvroType writer, @Nullable Position parent, String segment) {
    Pair pair = new Pair(reader, writer);
    // Primitive types are shared between fields, and each field needs its own report.
    if (!writer.isNamed() || seen.add(pair)) {
      pending.addLast(new Position(pair, parent, segment));
    }
  }

  private void compare(Position at) {
    AvroType reader = at.types().reader();
    AvroType writer = at.types().writer();
    steps += 1L + reader.fields.length + writer.symbols.size();
    if (writer.kind == AvroType.Kind.UNION) {
      steps += writer.children.length;
      Arrays.stream(writer.children).forEach(branch -> enqueue(reader, branch, at, ""));
    } else if (reader.kind == AvroType.Kind.UNION) {
      AvroType branch = selectBranch(reader, writer);
      if (branch == null) {
        report(at, "", "MISSING_UNION_BRANCH",
            "the reader's union " + reader.describe() + " has no branch for the writer's " + writer.describe());
      } else {
        enqueue(branch, writer, at, "");
      }
    } else if (reader.kind != writer.kind && !isPromotion(reader, writer)) {
      report(at, "", "TYPE_MISMATCH",
          "the reader's " + reader.describe() + " cannot read the writer's " + writer.describe());
    } else if (reader.isNamed() && !reader.aliases.contains(writer.name) && !hasSameSimpleName(reader, writer)) {
      report(at, "", "NAME_MISMATCH", "the reader's " + reader.describe() + " has neither the name of the writer's "
          + writer.describe() + " nor an alias for it");
    } else {
      compareContents(at, reader, writer);
      compareLogicalTypes(at, reader, writer);
    }
  }

  private @Nullable AvroType selectBranch(AvroType union, AvroType writer) {
    Integer index = union.indexes.get(writer.name);
    if (index != null && union.children[index].kind == writer.kind) {
      return union.children[index];
    }
    steps += union.children.length;
    AvroType fallback = null;
    for (AvroType branch : union.children) {
      boolean sameKind = branch.kind == writer.kind;
      if (sameKind && branch.aliases.contains(writer.name)) {
        return branch;
      }
      if (fallback == null && (sameKind ? hasSameSimpleName(branch, writer) : isPromotion(branch, writer))) {
        fallback = branch;
      }
    }
    return fallback;
  }

  private static boolean hasSameSimpleName(AvroType reader, AvroType writer) {
    return reader.simpleName().equals(writer.simpleName());
  }

  private static boolean isPromotion(AvroType reader, AvroType writer) {
    return switch (reader.kind) {
      case LONG -> writer.kind == AvroType.Kind.INT;
      case FLOAT -> writer.kind == AvroType.Kind.INT || writer.kind == AvroType.Kind.LONG;
      case DOUBLE -> writer.kind == AvroType.Kind.INT || writer.kind == AvroType.Kind.LONG
          || writer.kind == AvroType.Kind.FLOAT;
      case STRING -> writer.kind == AvroType.Kind.BYTES;
      case BYTES -> writer.kind == AvroType.Kind.STRING;
      default -> false;
    };
  }

  private void compareContents(Position at, AvroType reader, AvroType writer) {
    switch (reader.kind) {
      case ARRAY -> enqueue(reader.element(), writer.element(), at, "/items");
      case MAP -> enqueue(reader.element(), writer.element(), at, "/values");
      case RECORD -> Arrays.stream(reader.fields).forEach(field -> compareField(at, field, writer));
      case FIXED -> {
        if (reader.fixedSize != writer.fixedSize) {
          report(at, "", "FIXED_SIZE_MISMATCH",
              "the reader has " + reader.fixedSize + " bytes, but the writer has " + writer.fixedSize);
        }
      }
      case ENUM -> {
        List<String> missing = writer.symbols.stream().filter(symbol -> !reader.indexes.containsKey(symbol)).toList();
        if (!missing.isEmpty() && !reader.hasDefaultSymbol) {
          report(at, "", "MISSING_ENUM_SYMBOLS",
              "the reader's " + reader.describe() + " has no default, and lacks the writer's symbols " + missing);
        }
      }
      default -> {
      }
    }
  }

  private void compareField(Position at, AvroType.Field field, AvroType writer) {
    steps += field.aliases.size() + field.name.length() / 16;
    String segment = "/" + field.name;
    List<Integer> sources = Stream.concat(Stream.of(field.name), field.aliases.stream())
        .filter(writer.indexes::containsKey).map(writer.indexes::get).distinct().toList();
    if (sources.size() == 1) {
      enqueue(field.type, writer.fields[sources.getFirst()].type, at, segment);
    } else if (!sources.isEmpty()) {
      report(at, segment, "AMBIGUOUS_ALIAS",
          "the name and the aliases of the reader's field match several fields of the writer");
    } else if (field.defaultValue == null) {
      report(at, segment, "READER_FIELD_MISSING_DEFAULT_VALUE",
          "the reader's field " + field.name + " has no default, and the writer does not have the field");
    }
  }

  private void compareLogicalTypes(Position at, AvroType reader, AvroType writer) {
    if (reader.decimal != null && writer.decimal != null) {
      if (reader.decimal.scale() != writer.decimal.scale()) {
        report(at, "", "DECIMAL_SCALE_CHANGED", "the reader's scale is " + reader.decimal.scale()
            + " and the writer's is " + writer.decimal.scale() + ", so the reader would get different numbers");
      } else if (reader.decimal.precision() < writer.decimal.precision()) {
        report(at, "", "DECIMAL_PRECISION_NARROWED", "the reader's precision is " + reader.decimal.precision()
            + ", but the writer's is " + writer.decimal.precision());
      }
    }
    if (reader.time != null && writer.time != null && reader.time.perSecond != writer.time.perSecond) {
      report(at, "", "TIME_UNIT_CHANGED", "the reader has " + reader.time.logicalName + " and the writer has "
          + writer.time.logicalName + ", so the reader would get different times");
    }
  }

  private void report(Position at, String segment, String rule, String message) {
    if (found.size() < Incompatibility.MAX_REPORTED) {
      Deque<String> path = new ArrayDeque<>(List.of(segment));
      for (Position position = at; position != null; position = position.parent()) {
        path.addFirst(SchemaText.shorten(position.segment(), 100));
      }
      found.add(new Incompatibility(String.join("", path), rule, message));
    }
  }
}
