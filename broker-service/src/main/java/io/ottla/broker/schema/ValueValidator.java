package io.ottla.broker.schema;

import io.ottla.common.metadata.MetadataLevel;
import java.nio.ByteBuffer;
import java.util.List;

/** Validates JSON values against a self-contained schema that does not belong to a topic. Thread-safe. */
public final class ValueValidator {
  private final CompiledSchema schema;

  /** @throws OttlaException INVALID_SCHEMA if the schema cannot be enforced */
  public ValueValidator(String document) {
    schema = CompiledSchema.of(document);
  }

  /** Returns the first violations of a value, or an empty list. Starts a new value in the budget. */
  public List<Violation> violations(ByteBuffer value, Budget budget) {
    return schema.violations(value.duplicate(), List.of(), budget, MetadataLevel.RELEASE_0_3);
  }

  /** Like {@link #violations}, for a schema that accepts every JSON value. */
  public static List<Violation> syntaxViolations(ByteBuffer value, Budget budget) {
    budget.startValue(value.remaining());
    try {
      JsonValues.parse(value.duplicate(), budget);
      return List.of();
    } catch (UnusableInputException e) {
      return List.of(new Violation("", String.valueOf(e.getMessage())));
    }
  }
}
