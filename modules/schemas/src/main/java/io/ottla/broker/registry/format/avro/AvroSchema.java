package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.PayloadOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** A parsed Avro schema, which is also its only codec. */
final class AvroSchema implements ParsedSchema, PayloadCodec {
  private final String canonicalText;
  private final AvroType root;
  private final long weight;
  private final List<String> warnings;

  AvroSchema(String canonicalText, TypeGraph graph) {
    this.canonicalText = canonicalText;
    this.root = graph.root();
    this.weight = 2L * canonicalText.length() + graph.bytes();
    this.warnings = graph.warnings();
  }

  @Override
  public String canonicalText() {
    return canonicalText;
  }

  @Override
  public String normalizedText() {
    return Normalizer.normalize(canonicalText);
  }

  @Override
  public long weight() {
    return weight;
  }

  @Override
  public List<Incompatibility> canRead(ParsedSchema writer, boolean lenient) {
    return Resolution.check(root, ((AvroSchema) writer).root);
  }

  @Override
  public PayloadCodec codec(List<Integer> messagePath) {
    return this;
  }

  @Override
  public @Nullable String recordName() {
    return root.kind == Schema.Type.RECORD ? root.name : null;
  }

  @Override
  public List<String> warnings() {
    return warnings;
  }

  @Override
  public void validate(ByteBuffer payload, PayloadBudget budget) {
    try (PayloadReader in = reader(payload, budget)) {
      if (root.kind == Schema.Type.BYTES) {
        // Serializers write the schema "bytes" without a length.
        in.skipBytes(root, in.remaining());
      } else {
        in.skip(root, 0);
      }
      in.requireEnd();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void encode(ByteBuffer json, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    ByteBuffer input = start(json, budget);
    int from = input.arrayOffset() + input.position();
    JsonTape tape = new JsonTape(input.array(), from, from + input.remaining(), budget);
    new JsonToAvro(tape, mapping, out, budget).convert(root);
  }

  @Override
  public void decode(ByteBuffer payload, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    try (PayloadReader in = reader(payload, budget)) {
      new AvroToJson(in, mapping, out, budget).convert(root);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static PayloadReader reader(ByteBuffer payload, PayloadBudget budget) {
    ByteBuffer input = start(payload, budget);
    int from = input.arrayOffset() + input.position();
    return budget.reused(PayloadReader.class, PayloadReader::new).open(input.array(), from, from + input.remaining());
  }

  /** Starts the budget of a value, and returns the value in a buffer with an array, which is a copy only if needed. */
  private static ByteBuffer start(ByteBuffer input, PayloadBudget budget) {
    budget.startValue(input.remaining());
    if (input.hasArray()) {
      return input;
    }
    budget.allocate(input.remaining());
    return ByteBuffer.allocate(input.remaining()).put(input.duplicate()).flip();
  }
}
