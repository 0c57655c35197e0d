package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.PayloadOutput;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A parsed Avro schema, which is also its only codec. */
final class AvroSchema implements ParsedSchema, PayloadCodec {
  private final String canonicalText;
  private final AvroType root;
  private final long weight;

  AvroSchema(String canonicalText, AvroType root, long graphBytes) {
    this.canonicalText = canonicalText;
    this.root = root;
    this.weight = 2L * canonicalText.length() + graphBytes;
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
    return root.kind == AvroType.Kind.RECORD ? root.name : null;
  }

  @Override
  public void validate(ByteBuffer payload, PayloadBudget budget) {
    PayloadReader in = reader(payload, budget);
    if (root.kind == AvroType.Kind.BYTES) {
      // Serializers write the schema "bytes" without a length.
      in.takeBinary(root, in.remaining());
    } else {
      in.skip(root, 0);
    }
    in.requireEnd();
  }

  @Override
  public void encode(ByteBuffer json, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    byte[] bytes = start(json, budget);
    JsonTape tape = new JsonTape(bytes, offset(json), offset(json) + json.remaining(), budget);
    new JsonToAvro(tape, mapping, out, budget).convert(root);
  }

  @Override
  public void decode(ByteBuffer payload, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    new AvroToJson(reader(payload, budget), mapping, out, budget).convert(root);
  }

  private static PayloadReader reader(ByteBuffer payload, PayloadBudget budget) {
    return new PayloadReader(start(payload, budget), offset(payload), offset(payload) + payload.remaining(), budget);
  }

  /** Starts the budget of a value, and returns an array with its bytes, which is a copy only if necessary. */
  private static byte[] start(ByteBuffer input, PayloadBudget budget) {
    budget.startValue(input.remaining());
    if (input.hasArray()) {
      return input.array();
    }
    budget.allocate(input.remaining());
    byte[] copy = new byte[input.remaining()];
    input.get(input.position(), copy);
    return copy;
  }

  private static int offset(ByteBuffer input) {
    return input.hasArray() ? input.arrayOffset() + input.position() : 0;
  }
}
