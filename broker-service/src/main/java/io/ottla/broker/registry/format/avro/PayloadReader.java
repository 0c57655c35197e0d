package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.formats.text.Utf8;

/**
 * A cursor over Avro's binary encoding, which can validate a value without allocating. Unlike the library's decoder, it
 * trusts no length or count, rejects invalid UTF-8, and charges its work to a budget, because items without bytes can
 * make a short payload arbitrarily long.
 */
final class PayloadReader {
  /** The most levels of records, arrays and maps in a value. Only a recursive schema allows more than 100. */
  static final int MAX_DEPTH = 250;

  final byte[] bytes;
  private final int end;
  private final PayloadBudget budget;
  private int at;

  PayloadReader(byte[] bytes, int from, int to, PayloadBudget budget) {
    this.bytes = bytes;
    this.at = from;
    this.end = to;
    this.budget = budget;
  }

  static InvalidPayloadException tooDeep() {
    return InvalidPayloadException.limit("it is nested more than " + MAX_DEPTH + " levels deep");
  }

  /** Returns the depth inside a container, if that is allowed. */
  static int deeper(int depth) {
    if (depth == MAX_DEPTH) {
      throw tooDeep();
    }
    return depth + 1;
  }

  /** Validates and skips one value. */
  void skip(AvroType declared, int depth) {
    AvroType type = declared.kind == AvroType.Kind.UNION ? readBranch(declared) : declared;
    switch (type.kind) {
      case NULL, UNION -> {
      }
      case BOOLEAN -> readBoolean();
      case INT -> readInt();
      case LONG -> readLong();
      case FLOAT -> take(Float.BYTES);
      case DOUBLE -> take(Double.BYTES);
      case BYTES -> takeBinary(type, readLength());
      case FIXED -> takeBinary(type, type.fixedSize);
      case STRING -> takeString(readLength());
      case ENUM -> readSymbol(type);
      case RECORD -> skipRecord(type, deeper(depth));
      case ARRAY, MAP -> skipItems(type, deeper(depth));
    }
  }

  private void skipRecord(AvroType type, int depth) {
    budget.spend(type.fields.length);
    for (AvroType.Field field : type.fields) {
      try {
        skip(field.type, depth);
      } catch (InvalidPayloadException e) {
        throw e.within(field.name);
      }
    }
  }

  private void skipItems(AvroType type, int depth) {
    boolean isMap = type.kind == AvroType.Kind.MAP;
    int index = 0;
    for (long count = readLong(); count != 0; count = readLong()) {
      int blockEnd = startBlock(count);
      for (long left = Math.abs(count); left > 0; left--, index++) {
        int keyLength = isMap ? readLength() : 0;
        int key = isMap ? takeString(keyLength) : 0;
        try {
          skip(type.element(), depth);
        } catch (InvalidPayloadException e) {
          throw isMap ? e.within(excerpt(key, keyLength)) : e.within(index);
        }
      }
      endBlock(blockEnd);
    }
  }

  /** Charges the items of a block. A negative count is followed by a size; returns that block's end, or else -1. */
  int startBlock(long count) {
    if (count > Integer.MAX_VALUE || count < -Integer.MAX_VALUE) {
      throw invalid("an array or map has a block of " + count + " items");
    }
    budget.spend(Math.abs(count));
    if (count > 0) {
      return -1;
    }
    int size = readLength();
    return at + size;
  }

  /** Rejects a wrong block size, with which a consumer that skips the block would read different values. */
  void endBlock(int blockEnd) {
    if (blockEnd >= 0 && blockEnd != at) {
      throw invalid("a block of an array or map does not have its declared size");
    }
  }

  /** Returns the start of a map's key, for an error. */
  String excerpt(int from, int length) {
    return new String(bytes, from, Math.min(length, 1_000), UTF_8);
  }

  boolean readBoolean() {
    byte value = bytes[take(1)];
    if (value != 0 && value != 1) {
      throw invalid("the byte " + (value & 0xFF) + " is not a boolean");
    }
    return value == 1;
  }

  int readInt() {
    int from = at;
    long value = readLong();
    if (value != (int) value || at - from > 5) {
      throw invalid("the number does not fit in an int");
    }
    return (int) value;
  }

  long readLong() {
    long zigzag = 0;
    for (int shift = 0;; shift += 7) {
      byte next = bytes[take(1)];
      if (shift == 63 && next != 0 && next != 1) {
        throw invalid("the number does not fit in a long");
      }
      zigzag |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
  }

  long readLittleEndian(int size) {
    int from = take(size);
    long value = 0;
    for (int i = from + size - 1; i >= from; i--) {
      value = (value << Byte.SIZE) | (bytes[i] & 0xFF);
    }
    return value;
  }

  int readLength() {
    long length = readLong();
    if (length < 0 || length > remaining()) {
      throw invalid("the length " + length + " does not fit in the remaining " + remaining() + " bytes");
    }
    return (int) length;
  }

  AvroType readBranch(AvroType union) {
    int index = readInt();
    if (index < 0 || index >= union.children.length) {
      throw invalid("the union " + union.describe() + " has no branch " + index);
    }
    return union.children[index];
  }

  String readSymbol(AvroType type) {
    int index = readInt();
    if (index < 0 || index >= type.symbols.size()) {
      throw invalid("the " + type.describe() + " has no symbol " + index);
    }
    return type.symbols.get(index);
  }

  /** Validates and skips the content of a string, and returns its start. */
  int takeString(int length) {
    int from = take(length);
    if (Utf8.invalidAt(bytes, from, at) >= 0) {
      throw invalid("the string is not UTF-8");
    }
    return from;
  }

  /** Validates and skips the content of a bytes or fixed value, and returns its start. */
  int takeBinary(AvroType type, int length) {
    int from = take(length);
    if (type.decimal != null) {
      type.decimal.check(bytes, from, length, budget);
    }
    return from;
  }

  private int take(int length) {
    if (length > end - at) {
      throw invalid("the Avro data ends too early");
    }
    at += length;
    return at - length;
  }

  int remaining() {
    return end - at;
  }

  void requireEnd() {
    if (at < end) {
      throw invalid(remaining() + (remaining() == 1 ? " byte follows" : " bytes follow") + " the Avro value");
    }
  }

  private static InvalidPayloadException invalid(String message) {
    return new InvalidPayloadException("", message);
  }
}
