package io.ottla.broker.registry.format.jsonschema;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.compatibility.jsonschema.SchemaPrinter;
import io.ottla.broker.registry.format.compatibility.jsonschema.Subschema;
import io.ottla.broker.schema.UnusableInputException;
import io.ottla.broker.schema.ValueValidator;
import io.ottla.broker.schema.Violation;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The payloads of a JSON Schema are JSON texts, so encoding and decoding only remove white space. Decoding does not
 * validate, and therefore also works for a schema that cannot be compiled.
 */
final class JsonSchemaCodec implements PayloadCodec {
  /** The peak heap of the compiler, which rejects a larger schema before it needs more than the maximum. */
  private static final long COMPILER_BYTES_PER_CHARACTER = 160;
  private static final long MAX_COMPILER_BYTES = 42 * 1024 * 1024;

  private final @Nullable String title;
  private final Subschema root;
  private volatile @Nullable ValueValidator validator;
  /** Why the schema cannot validate. Guarded by this object's monitor. */
  private @Nullable String problem;

  JsonSchemaCodec(@Nullable String title, Subschema root, @Nullable String problem) {
    this.title = title;
    this.root = root;
    this.problem = problem;
  }

  @Override
  public @Nullable String recordName() {
    return title;
  }

  @Override
  public void validate(ByteBuffer payload, PayloadBudget budget) {
    ValueValidator compiled = validator;
    List<Violation> violations;
    try {
      violations = (compiled != null ? compiled : compile(budget)).violations(payload, budget.budget());
    } catch (UnusableInputException e) {
      throw rejection(e);
    }
    if (!violations.isEmpty()) {
      throw new InvalidPayloadException(violations.getFirst().path(), violations.getFirst().message());
    }
  }

  @Override
  public void encode(ByteBuffer json, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    validate(json, budget);
    writeCompact(json, out);
  }

  @Override
  public void decode(ByteBuffer payload, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    try {
      ValueValidator.checkSyntax(payload, budget.budget());
    } catch (UnusableInputException e) {
      throw rejection(e);
    }
    writeCompact(payload, out);
  }

  private synchronized ValueValidator compile(PayloadBudget budget) {
    if (validator == null && problem == null) {
      String document = SchemaPrinter.print(root);
      HeldMemory memory =
          budget.budget().reserve(Math.min(COMPILER_BYTES_PER_CHARACTER * document.length(), MAX_COMPILER_BYTES));
      try (memory) {
        validator = new ValueValidator(document);
      } catch (OttlaException e) {
        problem = String.valueOf(e.getMessage()).replaceAll("^The schema is not usable: |[.]$", "");
      }
    }
    ValueValidator compiled = validator;
    if (compiled == null) {
      throw new InvalidPayloadException("", "the broker cannot validate with this schema: " + problem);
    }
    return compiled;
  }

  private static InvalidPayloadException rejection(UnusableInputException failure) {
    String reason = String.valueOf(failure.getMessage());
    return failure.isLimit() ? InvalidPayloadException.limit(reason) : new InvalidPayloadException("", reason);
  }

  /** Copies valid JSON without the white space between its tokens. Numbers and escapes keep their notation. */
  private static void writeCompact(ByteBuffer json, PayloadOutput out) {
    int start = json.position();
    boolean inString = false;
    boolean escaped = false;
    for (int at = start; at < json.limit(); at++) {
      byte next = json.get(at);
      if (inString) {
        inString = escaped || next != '"';
        escaped = !escaped && next == '\\';
      } else if (next == '"') {
        inString = true;
      } else if (next <= ' ') {
        if (at > start) {
          out.write(json.slice(start, at - start));
        }
        start = at + 1;
      }
    }
    out.write(json.slice(start, json.limit() - start));
  }
}
