package io.ottla.broker.registry.format.protobuf.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.SchemaText;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.ByteBuffer;

/** The codec for one message type. Both mappings accept the same JSON, and differ only in the names of the output. */
final class ProtobufCodec implements PayloadCodec {
  private static final int WRITER_BUFFER_CHARS = 512;
  private static final int MAX_REASON_LENGTH = 200;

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
    ByteString bytes = UnsafeByteOperations.unsafeWrap(payload);
    if (!WireScan.validate(type, bytes, budget)) {
      new MessageCheck(types, budget, false).parse(type, bytes, 1);
    }
  }

  @Override
  public void encode(ByteBuffer json, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    budget.startValue(json.remaining());
    String checked = JsonCheck.check(types, type, json, budget);
    try {
      Message.Builder message = DynamicMessage.newBuilder(type.descriptor);
      types.parser().merge(checked, message);
      message.build().writeTo(out);
    } catch (IOException e) {
      throw rejectedByLibrary(e);
    }
  }

  @Override
  public void decode(ByteBuffer payload, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    budget.startValue(payload.remaining());
    Message message = new MessageCheck(types, budget, true).parse(type, UnsafeByteOperations.unsafeWrap(payload), 1);
    try {
      Writer writer = new BufferedWriter(new OutputStreamWriter(out, UTF_8), WRITER_BUFFER_CHARS);
      types.printer(mapping).appendTo(message, writer);
      writer.flush();
    } catch (IOException e) {
      throw rejectedByLibrary(e);
    }
  }

  /** Returns the error for a value that passed the checks, but that the library rejects. */
  static InvalidPayloadException rejectedByLibrary(IOException e) {
    return new InvalidPayloadException("",
        "it cannot be converted: " + SchemaText.shorten(String.valueOf(e.getMessage()), MAX_REASON_LENGTH));
  }
}
