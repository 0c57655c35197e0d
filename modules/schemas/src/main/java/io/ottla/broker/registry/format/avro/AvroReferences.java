package io.ottla.broker.registry.format.avro;

import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Optional;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/** Prints an Avro schema as a generated class has it: each referenced type is defined where it is first used. */
public final class AvroReferences {
  private AvroReferences() {
  }

  /**
   * Returns the normalized text without references, or an empty result if that text exceeds a limit for JSON.
   *
   * @param text a text that {@link AvroFormat} has accepted with these references, which bounds the library's work
   * @param references the texts of all transitive references, dependencies first
   */
  public static Optional<String> inline(String text, Collection<String> references) {
    Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    try {
      references.forEach(parser::parseInternal);
      // This call resolves the types of the references.
      var _ = parser.getTypes();
      return Optional.of(Normalizer.normalize(parser.parse(text).toString()));
    } catch (AvroRuntimeException | UncheckedIOException e) {
      return Optional.empty();
    }
  }
}
