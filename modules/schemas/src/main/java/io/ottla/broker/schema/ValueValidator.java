package io.ottla.broker.schema;

import com.networknt.schema.SchemaException;
import java.nio.ByteBuffer;
import java.util.List;

/** Validates JSON values against a self-contained schema that does not belong to a topic. Thread-safe. */
public final class ValueValidator {
  private final CompiledSchema schema;

  /** @throws OttlaException INVALID_SCHEMA if the schema cannot be enforced */
  public ValueValidator(String document) {
    schema = CompiledSchema.of(document);
  }

  /**
   * Returns the first violations of a value, or an empty list. Starts a new value in the budget.
   *
   * @throws UnusableInputException if the value is not JSON or exceeds a limit
   */
  public List<Violation> violations(ByteBuffer value, Budget budget) {
    try {
      return schema.evaluate(value.duplicate(), List.of(), budget);
    } catch (UnusableInputException e) {
      throw e;
    } catch (SchemaException e) {
      return List.of(new Violation("", String.valueOf(e.getMessage())));
    }
  }

  /** Like {@link #violations}, for a schema that accepts every JSON value. */
  public static void checkSyntax(ByteBuffer value, Budget budget) {
    budget.startValue(value.remaining());
    JsonValues.parse(value.duplicate(), budget);
  }
}
