package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedOutputStream;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadOutput;

/** Writes Protobuf's binary encoding. Unlike {@code CodedOutputStream}, it does not need a length in advance. */
final class WireWriter {
  private final PayloadOutput out;
  private final PayloadBudget budget;

  WireWriter(PayloadOutput out, PayloadBudget budget) {
    this.out = out;
    this.budget = budget;
  }

  void tag(int number, int wireType) {
    varint((long) number << 3 | wireType);
  }

  private void varint(long value) {
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      out.write((int) (rest & 0x7f) | 0x80);
    }
    out.write((int) rest);
  }

  /** Writes a number without a tag. A float or double is given as bits. */
  void number(Field field, long value) {
    if (field.wireType == WIRETYPE_VARINT) {
      varint(switch (field.type) {
        case SINT32, SINT64 -> CodedOutputStream.encodeZigZag64(value);
        default -> value;
      });
      return;
    }
    for (int i = 0; i < (field.wireType == WIRETYPE_FIXED32 ? 4 : 8); i++) {
      out.write((int) (value >>> (8 * i)));
    }
  }

  void bytes(Field field, byte[] value) {
    tag(field.number, WIRETYPE_LENGTH_DELIMITED);
    varint(value.length);
    out.write(value);
  }

  void string(Field field, String value) {
    for (int i = 0; i < value.length(); i++) {
      if (Character.isSurrogate(value.charAt(i)) && !Character.isSupplementaryCodePoint(value.codePointAt(i++))) {
        throw new InvalidPayloadException("", "the string has an unpaired surrogate, which UTF-8 cannot represent");
      }
    }
    bytes(field, value.getBytes(UTF_8));
  }

  /** Starts a length-delimited value, and returns the argument for {@link #close}. */
  int open(Field field) {
    tag(field.number, WIRETYPE_LENGTH_DELIMITED);
    out.write(0);
    return out.size();
  }

  /** Fills in the length. If it needs more than the one reserved byte, the value moves. */
  void close(int start) {
    int length = out.size() - start;
    if (length < 0x80) {
      out.array()[start - 1] = (byte) length;
      return;
    }
    budget.spend(length / 256);
    byte[] more = new byte[CodedOutputStream.computeUInt32SizeNoTag(length) - 1];
    for (int i = 0; i < more.length; i++) {
      more[i] = (byte) (length >>> (7 * (i + 1)) | (i + 1 < more.length ? 0x80 : 0));
    }
    out.array()[start - 1] = (byte) (length | 0x80);
    out.insert(start, more);
  }
}
