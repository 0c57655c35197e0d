package io.ottla.broker.records.typed;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.WireFormat;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.formats.json.JsonKey;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Converts the keys and values of one request from JSON to the wire format, and charges them to its memory. */
public final class JsonEncoder {
  private static final int MAX_BYTES = 64 * 1024 * 1024;
  private static final int ARRAY_BYTES = 24;
  private static final int STEPS_PER_ATTEMPT = 10;
  private static final int BYTES_PER_STEP = 16;
  /** A text takes up to six times its length as a JSON string, in a buffer that grows and is then copied. */
  private static final int QUOTING_FACTOR = 24;

  private final SchemaSelector selector;
  private final PayloadBudget budget;
  private final HeldMemory memory;
  private final PayloadOutput out;
  /** Leaves memory for the batches. Without it, default values could make a small request need all memory. */
  private final long maxHeldBytes;
  private @Nullable SelectedSchema schema;
  private @Nullable PayloadCodec codec;

  public JsonEncoder(SchemaSelector selector, PayloadBudget budget, HeldMemory memory) {
    this.selector = selector;
    this.budget = budget;
    this.memory = memory;
    this.out = new PayloadOutput(memory, (int) Math.min(MAX_BYTES, memory.largest() / 4));
    this.maxHeldBytes = memory.largest() / 8 * 7;
  }

  /**
   * @throws InvalidPayloadException if the data does not match the schema
   * @throws OttlaException REQUEST_TOO_LARGE or BUSY
   */
  public byte[] encode(SelectedSchema selected, Encoding.Input input, ByteBuffer data) {
    return encode(selected, input, data, JsonMapping.PLAIN);
  }

  private byte[] encode(SelectedSchema selected, Encoding.Input input, ByteBuffer data, JsonMapping plain) {
    if (input == Encoding.Input.TEXT) {
      writeText(selected, data, plain);
    } else if (input == Encoding.Input.STRING) {
      writeString(selected, data, plain);
    } else {
      write(selected, data, input == Encoding.Input.PROXY_JSON ? JsonMapping.PROXY : plain);
    }
    hold(ARRAY_BYTES + (long) out.size());
    return out.toByteArray();
  }

  /**
   * Encodes a value that a newer version has rejected. Returns null if it does not match this schema either.
   *
   * @throws InvalidPayloadException if the value exceeds a limit
   */
  public byte @Nullable [] encodeIfFits(SelectedSchema selected, Encoding.Input input, ByteBuffer data) {
    // A codec charges little for an early mismatch, although it may have read the whole value.
    budget.startValue(data.remaining());
    budget.spend(data.remaining() / BYTES_PER_STEP + STEPS_PER_ATTEMPT);
    try {
      return encode(selected, input, data, JsonMapping.FALLBACK);
    } catch (InvalidPayloadException e) {
      if (e.isLimit()) {
        throw e;
      }
      return null;
    }
  }

  /** Charges memory that the request keeps until it ends. */
  public void hold(long bytes) {
    if (memory.bytes() + bytes > maxHeldBytes) {
      throw ErrorCode.REQUEST_TOO_LARGE
          .exception("The encoded records exceed the memory limit of one request. Send fewer records per request.");
    }
    memory.add(bytes);
  }

  private void writeText(SelectedSchema selected, ByteBuffer text, JsonMapping plain) {
    long quoting = (long) QUOTING_FACTOR * text.remaining();
    hold(quoting);
    try {
      write(selected, quoted(text), plain == JsonMapping.PLAIN ? JsonMapping.STRICT : plain);
    } catch (InvalidPayloadException asString) {
      try {
        write(selected, text, plain);
      } catch (InvalidPayloadException asJson) {
        if (!asJson.jsonPointer().isEmpty()) {
          throw asJson;
        }
        // This comes last so that a key such as 1234 keeps its bytes in a union of int, string and bytes.
        write(selected, quoted(text), plain);
      }
    } finally {
      memory.add(-quoting);
    }
  }

  /** Quotes the text in the canonical form, so that the key has the same bytes as with {@code key.format=json}. */
  private void writeString(SelectedSchema selected, ByteBuffer text, JsonMapping plain) {
    long quoting = (long) QUOTING_FACTOR * text.remaining();
    hold(quoting);
    try {
      write(selected, ByteBuffer.wrap(JsonKey.ofString(StandardCharsets.UTF_8.decode(text.duplicate()).toString())),
          plain);
    } finally {
      memory.add(-quoting);
    }
  }

  private void write(SelectedSchema selected, ByteBuffer json, JsonMapping mapping) {
    PayloadCodec current = codec;
    if (current == null || !selected.equals(schema)) {
      current = selector.parsed(selected).codec(selected.messagePath());
      codec = current;
      schema = selected;
    }
    out.reset();
    WireFormat.writePrefix(selected.id(), selected.messagePath(), out);
    current.encode(json, mapping, out, budget);
  }

  private static ByteBuffer quoted(ByteBuffer text) {
    ByteArrayOutputStream json = new ByteArrayOutputStream(text.remaining() + 2);
    json.write('"');
    for (int i = text.position(); i < text.limit(); i++) {
      byte next = text.get(i);
      if (next == '"' || next == '\\' || (next >= 0 && next < ' ')) {
        json.writeBytes(("\\u00" + HexFormat.of().toHexDigits(next)).getBytes(StandardCharsets.US_ASCII));
      } else {
        json.write(next);
      }
    }
    json.write('"');
    return ByteBuffer.wrap(json.toByteArray());
  }

  /** Returns the working memory. The encoder can still be used afterwards. */
  public void releaseMemory() {
    out.release();
    budget.releaseMemory();
  }
}
