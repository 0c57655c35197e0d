package io.ottla.broker.registry.format.jsonschema;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.compatibility.jsonschema.JsonSchemaCompatibility;
import io.ottla.broker.registry.format.compatibility.jsonschema.SchemaPrinter;
import io.ottla.broker.registry.format.compatibility.jsonschema.Subschema;
import io.ottla.broker.schema.PatternMatcher;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A JSON Schema with its resolved references. */
final class ParsedJsonSchema implements ParsedSchema {
  private static final int FIXED_BYTES = 4_096;
  /** For each character of the printed model. */
  private static final int MODEL_BYTES = 16;
  private static final int VALIDATOR_BYTES = 80;
  /** Caps the estimate for the validator. The compiler's own limit is 8 MiB, which excludes the document. */
  private static final long MAX_VALIDATOR_BYTES = 16 * 1024 * 1024;

  private final String canonicalText;
  private final Subschema root;
  private final JsonSchemaCodec codec;
  private final long weight;

  ParsedJsonSchema(String canonicalText, @Nullable String title, Translator.Result model) {
    this.canonicalText = canonicalText;
    root = model.root();
    codec = new JsonSchemaCodec(title, root, model.problem());
    long printed = SchemaPrinter.print(root).length();
    long validator = VALIDATOR_BYTES * printed;
    for (String pattern : model.patterns()) {
      validator += validator < MAX_VALIDATOR_BYTES ? PatternMatcher.sizeInBytes(pattern) : 0;
    }
    // The cache reads the weight once, so it includes the validator that is compiled on first use.
    weight = FIXED_BYTES + 2L * canonicalText.length() + MODEL_BYTES * printed
        + Math.min(MAX_VALIDATOR_BYTES, validator);
  }

  @Override
  public String canonicalText() {
    return canonicalText;
  }

  @Override
  public String normalizedText() {
    return SchemaJson.sorted(new SchemaJson().read(canonicalText, false)).toString();
  }

  @Override
  public long weight() {
    return weight;
  }

  @Override
  public List<Incompatibility> canRead(ParsedSchema writer, boolean lenient) {
    return JsonSchemaCompatibility.canRead(root, ((ParsedJsonSchema) writer).root, lenient,
        new PatternMatcher()::matches);
  }

  @Override
  public PayloadCodec codec(List<Integer> messagePath) {
    if (!messagePath.isEmpty()) {
      throw new InvalidPayloadException("", "a JSON Schema has no messages");
    }
    return codec;
  }
}
