package io.ottla.broker.registry.format.compatibility.jsonschema;

import io.ottla.broker.registry.format.Incompatibility;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a reader's JSON Schema accepts all values that a writer's accepts. The decision is conservative: a
 * change that the rules cannot prove compatible within their limits is reported as incompatible.
 *
 * <p>Two rules follow Confluent's registry instead of the semantics of validation: a property with a {@code default}
 * may become required, and a {@code oneOf} may gain a branch that overlaps another.
 */
public final class JsonSchemaCompatibility {
  /** The port for regular expressions, which must bound its own work. */
  public interface Patterns {
    /** Returns whether a pattern matches a part of the text, or nothing if the pattern cannot be evaluated. */
    Optional<Boolean> matches(String pattern, String text);
  }

  private JsonSchemaCompatibility() {
  }

  /**
   * Returns the first reasons why the reader may reject data of the writer, or an empty list.
   *
   * @param lenient whether to allow adding and removing optional properties, and closing an object
   */
  public static List<Incompatibility> canRead(Subschema reader, Subschema writer, boolean lenient, Patterns patterns) {
    if (SchemaPrinter.print(reader).equals(SchemaPrinter.print(writer))) {
      return List.of();
    }
    Inclusion inclusion = new Inclusion(lenient ? Inclusion.Mode.LENIENT : Inclusion.Mode.STRICT, new Work(patterns));
    try {
      return inclusion.checkChild(reader, List.of(writer)).stream()
          .map(finding -> new Incompatibility(finding.at().toString(), finding.rule(), finding.message())).distinct()
          .toList();
    } catch (Work.ExhaustedException e) {
      return List.of(new Incompatibility("#", "TOO_COMPLEX", "the comparison of the schemas exceeds its work limit; "
          + "simplify the schema, or set the subject's compatibility to NONE"));
    }
  }
}
