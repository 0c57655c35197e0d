package io.ottla.broker.registry.format.protobuf.codec;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.PayloadOutput;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/** The codec for one message type. Both mappings accept the same JSON, and differ only in their output. */
final class ProtobufCodec implements PayloadCodec {
  /** The characters of the JSON text, and the copies of its longest string. */
  private static final int BYTES_PER_JSON_BYTE = 5;

  private final MessageTypes types;
  private final MessageType type;

  ProtobufCodec(MessageTypes types, MessageType type) {
    this.types = types;
    this.type = type;
  }

  @Override
  public String recordName() {
    return type.fullName();
  }

  @Override
  public void validate(ByteBuffer payload, PayloadBudget budget) {
    budget.startValue(payload.remaining());
    Validator.validate(type, reader(payload, budget), budget);
  }

  @Override
  public void encode(ByteBuffer json, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    budget.startValue(json.remaining());
    budget.allocate((long) BYTES_PER_JSON_BYTE * json.remaining());
    CharBuffer text = CharBuffer.allocate(json.remaining());
    if (StandardCharsets.UTF_8.newDecoder().decode(json.duplicate(), text, true).isError()) {
      throw new InvalidPayloadException("", "it is not valid UTF-8");
    }
    Encoder.encode(types, type, text.array(), text.position(), out, budget);
  }

  @Override
  public void decode(ByteBuffer payload, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    budget.startValue(payload.remaining());
    new Decoder(types, reader(payload, budget), mapping, out, budget).decode(type);
  }

  private static WireReader reader(ByteBuffer payload, PayloadBudget budget) {
    if (payload.hasArray()) {
      return new WireReader(payload.array(), payload.arrayOffset() + payload.position(),
          payload.arrayOffset() + payload.limit());
    }
    budget.allocate(payload.remaining());
    byte[] copy = new byte[payload.remaining()];
    payload.get(payload.position(), copy);
    return new WireReader(copy, 0, copy.length);
  }
}
