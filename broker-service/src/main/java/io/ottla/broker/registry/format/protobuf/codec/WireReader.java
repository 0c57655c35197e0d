package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.STRING;
import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import io.ottla.broker.registry.format.InvalidPayloadException;

/** A cursor over Protobuf's binary encoding. Unlike {@code CodedInputStream}, it can move backwards. */
final class WireReader {
  /** The group number for a message that ends at the limit. */
  static final int NO_GROUP = 0;

  final byte[] data;
  int position;
  /** The end of the innermost length-delimited value. */
  int limit;

  WireReader(byte[] data, int position, int limit) {
    this.data = data;
    this.position = position;
    this.limit = limit;
  }

  /** Returns the next tag of a message or group, or 0 after its last field. */
  int nextTag(int group) {
    if (position == limit) {
      if (group != NO_GROUP) {
        throw truncated();
      }
      return 0;
    }
    long tag = varint();
    if (tag >>> 32 != 0 || tag >>> 3 == 0) {
      throw new InvalidPayloadException("", "the data has the invalid field number " + (tag >>> 3));
    }
    if ((tag & 7) != WIRETYPE_END_GROUP) {
      return (int) tag;
    }
    if (tag >>> 3 != group) {
      throw new InvalidPayloadException("", "the data ends a group that has not started");
    }
    return 0;
  }

  long varint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      if (position == limit) {
        throw truncated();
      }
      byte next = data[position++];
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new InvalidPayloadException("", "a varint is longer than 10 bytes");
  }

  /** Reads a length, and returns the position at which the value ends. */
  int endOfValue() {
    long length = varint();
    if (length < 0 || length > limit - position) {
      throw truncated();
    }
    return position + (int) length;
  }

  /** Returns the bits of a value that is neither length-delimited nor a group. */
  long bits(int wireType) {
    if (wireType == WIRETYPE_VARINT) {
      return varint();
    }
    int size = wireType == WIRETYPE_FIXED32 ? 4 : 8;
    if (size > limit - position) {
      throw truncated();
    }
    long value = 0;
    for (int i = 0; i < size; i++) {
      value |= (data[position++] & 0xffL) << (8 * i);
    }
    return value;
  }

  /** Reads a number, and reduces it to its type as Protobuf's libraries do. A float or double is returned as bits. */
  long number(Field field) {
    long bits = bits(field.wireType);
    return switch (field.type) {
      case INT32, SFIXED32, ENUM -> (int) bits;
      case UINT32 -> bits & 0xffffffffL;
      case SINT32 -> CodedInputStream.decodeZigZag32((int) bits);
      case SINT64 -> CodedInputStream.decodeZigZag64(bits);
      default -> bits;
    };
  }

  /** Reads a string, or an integer or bool as the text of a map's key. */
  String text(Field field) {
    if (field.type != STRING) {
      return text(field.type, number(field));
    }
    int end = endOfValue();
    checkUtf8(end);
    String text = new String(data, position, end - position, UTF_8);
    position = end;
    return text;
  }

  static String text(FieldDescriptor.Type type, long number) {
    return switch (type) {
      case BOOL -> Boolean.toString(number != 0);
      case UINT64, FIXED64 -> Long.toUnsignedString(number);
      default -> Long.toString(number);
    };
  }

  /** Checks the bytes from the position to {@code end}, and does not move. */
  void checkUtf8(int end) {
    for (int i = position; i < end; i++) {
      if (data[i] < 0) {
        if (!UnsafeByteOperations.unsafeWrap(data, i, end - i).isValidUtf8()) {
          throw new InvalidPayloadException("", "the string is not valid UTF-8");
        }
        return;
      }
    }
  }

  /** Skips the value after a tag of a message at the given depth. */
  void skip(int tag, int depth) {
    switch (tag & 7) {
      case WIRETYPE_VARINT, WIRETYPE_FIXED32, WIRETYPE_FIXED64 -> bits(tag & 7);
      case WIRETYPE_LENGTH_DELIMITED -> position = endOfValue();
      case WIRETYPE_START_GROUP -> {
        MessageType.checkDepth(depth + 1);
        for (int inner = nextTag(tag >>> 3); inner != 0; inner = nextTag(tag >>> 3)) {
          skip(inner, depth + 1);
        }
      }
      default -> throw new InvalidPayloadException("", "the data has the invalid wire type " + (tag & 7));
    }
  }

  private static InvalidPayloadException truncated() {
    return new InvalidPayloadException("", "the data ends in the middle of a value");
  }
}
