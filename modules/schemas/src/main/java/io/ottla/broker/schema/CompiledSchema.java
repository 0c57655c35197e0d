package io.ottla.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import io.ottla.broker.schema.Evaluation.Nullability;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/** A JSON Schema that is ready to validate values. Thread-safe. */
public final class CompiledSchema {
  static final int MAX_NESTING = 100;
  private static final int TREE_BYTES_PER_CHARACTER = 24;
  private static final String STRUCTURED_EVENT = "application/cloudevents+json";
  private static final List<String> EVENT_ATTRIBUTES = List.of("specversion", "id", "source", "type");
  /** One schema is compiled at a time, which bounds the memory of compilations. */
  private static final Lock COMPILING = new ReentrantLock(true);
  /** The meta-schemas by URI, loaded on first use. Guarded by {@link #COMPILING}. */
  private static final Map<String, Schema> META_SCHEMAS = new HashMap<>();

  private final Schema schema;
  private final long sizeInBytes;
  private final boolean hasNullable;
  private final List<String> mistakes;

  CompiledSchema(Schema schema, long sizeInBytes, boolean hasNullable, List<String> mistakes) {
    this.schema = schema;
    this.sizeInBytes = sizeInBytes;
    this.hasNullable = hasNullable;
    this.mistakes = mistakes;
  }

  /** @throws OttlaException MALFORMED_BODY if the document is not JSON; INVALID_SCHEMA if it cannot be enforced */
  public static CompiledSchema of(String document) {
    return exclusively(() -> compile(document));
  }

  /** Returns whether two valid documents differ only in white space, member order or the notation of values. */
  public static boolean areEqual(String first, String second) {
    return exclusively(() -> canonical(first).equals(canonical(second)));
  }

  static <T> T exclusively(Supplier<T> task) {
    COMPILING.lock();
    try {
      return task.get();
    } finally {
      COMPILING.unlock();
    }
  }

  private static String canonical(String document) {
    Budget budget = budgetForSchema();
    return JsonValues.canonical(JsonValues.parse(UTF_8.encode(document), budget), budget);
  }

  private static CompiledSchema compile(String document) {
    try {
      Budget budget = budgetForSchema();
      JsonNode tree = JsonValues.parse(UTF_8.encode(document), budget);
      requireShallow(tree, 0);
      Compilation compilation = new Compilation(budget, _ -> false);
      Schema meta = META_SCHEMAS.computeIfAbsent(compilation.dialectOf(tree),
          uri -> new Compilation(budgetForSchema(), _ -> true).load(uri));
      List<Violation> violations = Evaluation.run(meta, tree, budget, Nullability.IGNORED);
      JsonNode modern = violations.isEmpty() ? NullNode.getInstance() : tree.deepCopy();
      if (removeBooleanBounds(modern)) {
        violations = Evaluation.run(meta, modern, budget, Nullability.IGNORED);
      }
      if (!violations.isEmpty()) {
        throw invalid("it does not match its meta-schema" + violations.getFirst().location());
      }
      return compilation.compile(tree, (long) TREE_BYTES_PER_CHARACTER * document.length());
    } catch (UnusableInputException e) {
      throw e.isSyntaxError() ? ErrorCode.MALFORMED_BODY.exception("The schema is not usable: " + e.getMessage() + ".")
          : invalid(String.valueOf(e.getMessage()));
    } catch (SchemaException | IllegalArgumentException | IndexOutOfBoundsException | ArithmeticException e) {
      throw invalid(Violation.shorten(String.valueOf(e.getMessage()), 500));
    } catch (StackOverflowError e) {
      throw invalid("its subschemas and patterns are nested too deeply");
    }
  }

  /** Removes draft-04's form of exclusive bounds, which OpenAPI 3.0 also has. Returns whether there was one. */
  private static boolean removeBooleanBounds(JsonNode node) {
    boolean removed = node instanceof ObjectNode object && object.properties()
        .removeIf(member -> Compilation.EXCLUSIVE_BOUNDS.contains(member.getKey()) && member.getValue().isBoolean());
    for (JsonNode child : node) {
      removed |= removeBooleanBounds(child);
    }
    return removed;
  }

  private static Budget budgetForSchema() {
    Budget budget = new Budget(HeldMemory.unlimited());
    budget.startValue(Integer.MAX_VALUE);
    return budget;
  }

  private static void requireShallow(JsonNode node, int depth) {
    if (depth > MAX_NESTING) {
      throw invalid("it is nested more than " + MAX_NESTING + " levels deep");
    }
    node.forEach(child -> requireShallow(child, depth + 1));
  }

  private static OttlaException invalid(String reason) {
    return ErrorCode.INVALID_SCHEMA.exception("The schema is not usable: " + reason + ".");
  }

  long sizeInBytes() {
    return sizeInBytes;
  }

  /** Returns the parts of the document that have no effect, as sentences. */
  public List<String> mistakes() {
    return mistakes;
  }

  /** Returns the first violations of a record's value, or an empty list if the value matches. */
  List<Violation> violations(ByteBuffer value, List<Header> headers, Budget budget) {
    try {
      return evaluate(value, headers, budget);
    } catch (SchemaException e) {
      return List.of(new Violation("", String.valueOf(e.getMessage())));
    }
  }

  /** Like {@link #violations}, but throws {@link SchemaException} if the value is malformed or exceeds a limit. */
  List<Violation> evaluate(ByteBuffer value, List<Header> headers, Budget budget) {
    budget.startValue(value.remaining());
    JsonNode tree = JsonValues.parse(value, budget);
    JsonNode data = isStructuredEvent(headers) ? eventData(tree, budget) : tree;
    if (!hasNullable) {
      return Evaluation.run(schema, data, budget, Nullability.IGNORED);
    }
    List<Violation> violations = Evaluation.run(schema, data, budget, Nullability.APPLIED);
    // Under oneOf, not or if, nullable can fail a value that matches the schema without that keyword.
    return violations.isEmpty() || Evaluation.run(schema, data, budget, Nullability.IGNORED).isEmpty() ? List.of()
        : violations;
  }

  /** Follows the Kafka binding of CloudEvents, in which the content-type header marks the structured mode. */
  private static boolean isStructuredEvent(List<Header> headers) {
    for (Header header : headers.reversed()) {
      byte[] type = header.value();
      if (type != null && header.key().equalsIgnoreCase("content-type")) {
        return new String(type, UTF_8).split(";", 2)[0].strip().equalsIgnoreCase(STRUCTURED_EVENT);
      }
    }
    return false;
  }

  private static JsonNode eventData(JsonNode event, Budget budget) {
    // Without this check, the header alone would exempt any other object from validation.
    for (String name : EVENT_ATTRIBUTES) {
      if (!event.path(name).isString()) {
        throw new UnusableInputException(
            "its content-type is " + STRUCTURED_EVENT + ", but it lacks the string attribute " + name);
      }
    }
    if (event.hasNonNull("data") && event.hasNonNull("data_base64")) {
      throw new UnusableInputException("a CloudEvent may have only one of data and data_base64");
    }
    if (!event.hasNonNull("data_base64")) {
      return event.has("data") ? event.get("data") : NullNode.getInstance();
    }
    String encoded = JsonValues.text(event.get("data_base64"));
    try {
      return JsonValues.parse(ByteBuffer.wrap(Base64.getDecoder().decode(encoded)), budget);
    } catch (IllegalArgumentException e) {
      throw new UnusableInputException("data_base64 is not base64");
    }
  }
}
