package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.SchemaText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaIncompatibilityType;
import org.jspecify.annotations.Nullable;

/**
 * A breadth-first search over the pairs of types that Avro's schema resolution matches. The library's
 * {@link SchemaCompatibility} judges each pair by its {@link Outline}. It does not get the whole schemas, because its
 * work can then be exponential, it reports no path below a union, and it ignores logical types. The search itself only
 * adds that no decimal or time may change its meaning.
 */
final class Resolution {
  private static final int MAX_STEPS = 2_000_000;
  private static final int MAX_PAIRS = 200_000;
  /** The library prints both types if they are incompatible. */
  private static final int STEPS_PER_MISMATCH = 50;

  private record Pair(AvroType reader, AvroType writer) {}

  /** A pair of types, and the field through which the search has reached it. */
  private record Position(Pair types, @Nullable Position parent, String segment) {}

  private final Set<Pair> seen = new HashSet<>();
  private final Deque<Position> pending = new ArrayDeque<>();
  private final List<Incompatibility> found = new ArrayList<>();
  private final Map<AvroType, Schema> outlines = new HashMap<>();
  private long steps;

  private Resolution() {
  }

  static List<Incompatibility> check(AvroType reader, AvroType writer) {
    Resolution search = new Resolution();
    search.enqueue(reader, writer, null, "");
    while (!search.pending.isEmpty() && search.found.size() < Incompatibility.MAX_REPORTED) {
      Position next = search.pending.removeFirst();
      search.steps += cost(next.types().reader(), next.types().writer());
      if (search.isExhausted()) {
        search.report(next, "", "TOO_COMPLEX", "the schemas have too many combinations of types to be compared");
        break;
      }
      search.compare(next);
    }
    return List.copyOf(search.found);
  }

  private static long cost(AvroType reader, AvroType writer) {
    // The library searches a list for each symbol.
    long symbols =
        reader.symbols.equals(writer.symbols) ? 0 : (long) reader.symbols.size() * writer.symbols.size() / 64;
    return 1 + symbols + writer.symbols.size() + writer.children.length + reader.aliases.size() + reader.fields.length;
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
    if (writer.kind == Schema.Type.UNION) {
      Arrays.stream(writer.children).forEach(branch -> enqueue(reader, branch, at, ""));
    } else if (reader.kind == Schema.Type.UNION) {
      AvroType branch = selectBranch(reader, writer);
      if (branch == null) {
        report(at, "", SchemaIncompatibilityType.MISSING_UNION_BRANCH.name(),
            "the reader's union " + reader.describe() + " has no branch for the writer's " + writer.describe());
      } else {
        enqueue(branch, writer, at, "");
      }
    } else if (enqueueChildren(at, reader, writer)) {
      problems(reader, writer).forEach(problem -> report(at, problem));
      compareLogicalTypes(at, reader, writer);
    }
  }

  private List<SchemaCompatibility.Incompatibility> problems(AvroType reader, AvroType writer) {
    if (reader.kind == Schema.Type.ENUM && reader.name.equals(writer.name) && reader.symbols.equals(writer.symbols)) {
      return List.of();
    }
    // The library misses an alias without a namespace, although its readers apply that alias.
    boolean hasAlias = reader.aliases.contains(writer.name);
    return SchemaCompatibility.checkReaderWriterCompatibility(outline(reader), outline(writer)).getResult()
        .getIncompatibilities().stream()
        .filter(problem -> !hasAlias || problem.getType() != SchemaIncompatibilityType.NAME_MISMATCH)
        .limit(Incompatibility.MAX_REPORTED).toList();
  }

  private Schema outline(AvroType type) {
    return outlines.computeIfAbsent(type, Outline::of);
  }

  /** Selects a branch before its content is compared, as a reader of data does: by full name, or else the first. */
  private @Nullable AvroType selectBranch(AvroType union, AvroType writer) {
    Integer index = union.indexes.get(writer.name);
    if (index != null && union.children[index].kind == writer.kind) {
      return union.children[index];
    }
    AvroType first = null;
    for (AvroType branch : union.children) {
      steps += 1 + branch.aliases.size();
      if (branch.kind == writer.kind && branch.aliases.contains(writer.name)) {
        return branch;
      }
      first = first == null && matches(branch, writer) ? branch : first;
    }
    return first;
  }

  private boolean matches(AvroType branch, AvroType writer) {
    if (branch.isNamed() || writer.isNamed()) {
      return branch.kind == writer.kind && SchemaCompatibility.schemaNameEquals(outline(branch), outline(writer));
    }
    boolean isPromotion = problems(branch, writer).isEmpty();
    steps += isPromotion ? 0 : STEPS_PER_MISMATCH;
    return isPromotion;
  }

  /** Returns false after it has reported an ambiguous field, for which the library would throw an exception. */
  private boolean enqueueChildren(Position at, AvroType reader, AvroType writer) {
    if (reader.kind != writer.kind) {
      return true;
    }
    if (reader.kind == Schema.Type.ARRAY || reader.kind == Schema.Type.MAP) {
      enqueue(reader.element(), writer.element(), at, reader.kind == Schema.Type.ARRAY ? "/items" : "/values");
    }
    for (int i = 0; i < reader.fields.length; i++) {
      AvroType.Field field = reader.fields[i];
      steps += field.aliases.size() + field.name.length() / 16;
      try {
        Schema.Field source =
            SchemaCompatibility.lookupWriterField(outline(writer), outline(reader).getFields().get(i));
        if (source != null) {
          enqueue(field.type, writer.fields[source.pos()].type, at, "/" + field.name);
        }
      } catch (AvroRuntimeException e) {
        report(at, "/" + field.name, "AMBIGUOUS_ALIAS",
            "the name and the aliases of the reader's field match several fields of the writer");
        return false;
      }
    }
    return true;
  }

  private void report(Position at, SchemaCompatibility.Incompatibility problem) {
    AvroType reader = at.types().reader();
    AvroType writer = at.types().writer();
    // For the last two rules, the library's message consists of the missing names.
    String missing = problem.getMessage();
    boolean isField = problem.getType() == SchemaIncompatibilityType.READER_FIELD_MISSING_DEFAULT_VALUE;
    report(at, isField ? "/" + missing : "", problem.getType().name(), "the reader's " + switch (problem.getType()) {
      case TYPE_MISMATCH, MISSING_UNION_BRANCH -> reader.describe() + " cannot read the writer's " + writer.describe();
      case NAME_MISMATCH -> reader.describe() + " has neither the name of the writer's " + writer.describe()
          + " nor an alias for it";
      case FIXED_SIZE_MISMATCH -> "size is " + reader.fixedSize + " bytes, but the writer's is " + writer.fixedSize;
      case MISSING_ENUM_SYMBOLS -> reader.describe() + " has no default, and lacks the writer's symbols " + missing;
      case READER_FIELD_MISSING_DEFAULT_VALUE -> "field " + missing
          + " has no valid default, and the writer does not have the field";
    });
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
