package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.formats.text.Utf8;
import java.io.IOException;
import java.io.InputStream;
import org.apache.avro.InvalidNumberEncodingException;
import org.apache.avro.Schema;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Reads payloads with the library's binary {@link Decoder}, and adds the checks that the decoder lacks: a budget for
 * items without bytes, a limit on depth, valid UTF-8, and no number, boolean or block that clients would read
 * differently. A reader can be reused, and then validates a value without allocating.
 */
final class PayloadReader implements AutoCloseable {
  /** The most levels of records, arrays and maps in a value. Only a recursive schema allows more than 100. */
  static final int MAX_DEPTH = 250;
  private static final int MAX_INT_BYTES = 5;
  private static final int MAX_LONG_BYTES = 10;

  private final PayloadBudget budget;
  private final Input input = new Input();
  /** The buffering decoder would allocate for each payload, and hide the position of a string. */
  private final Decoder decoder = DecoderFactory.get().directBinaryDecoder(input, null);

  /** A {@code ByteArrayInputStream} that is reusable, takes no lock, and fails at its end. */
  private static final class Input extends InputStream {
    private static final byte[] EMPTY = {};

    private byte[] bytes = EMPTY;
    private int at;
    private int end;

    @Override
    public int read() {
      return bytes[take(1)] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      System.arraycopy(bytes, take(length), target, offset, length);
      return length;
    }

    /** Skips bytes, and returns the index of the first. */
    private int take(int length) {
      if (length > end - at) {
        throw invalid("the Avro data ends too early");
      }
      at += length;
      return at - length;
    }

    private int lastByte() {
      return bytes[at - 1] & 0xFF;
    }
  }

  PayloadReader(PayloadBudget budget) {
    this.budget = budget;
  }

  /** Starts to read another payload, and returns this reader. */
  PayloadReader open(byte[] bytes, int from, int to) {
    input.bytes = bytes;
    input.at = from;
    input.end = to;
    return this;
  }

  /** Drops the reference to the payload. */
  @Override
  public void close() {
    open(Input.EMPTY, 0, 0);
  }

  /** Returns the array to which the results of {@link #takeString} and {@link #takeStoredBinary} refer. */
  byte[] bytes() {
    return input.bytes;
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
  void skip(AvroType declared, int depth) throws IOException {
    AvroType type = declared.kind == Schema.Type.UNION ? readBranch(declared) : declared;
    switch (type.kind) {
      case NULL, UNION -> {
      }
      case BOOLEAN -> readBoolean();
      case INT -> readInt();
      case LONG -> readLong();
      case FLOAT -> readFloat();
      case DOUBLE -> readDouble();
      case BYTES -> skipBytes(type, readLength());
      case FIXED -> skipBinary(type, type.fixedSize);
      case STRING -> takeString(readLength());
      case ENUM -> readSymbol(type);
      case RECORD -> skipRecord(type, deeper(depth));
      case ARRAY, MAP -> skipItems(type, deeper(depth));
    }
  }

  /** Validates and skips the content of a bytes value. */
  void skipBytes(AvroType type, int length) {
    if (type.decimal != null) {
      Decimal.requireNotEmpty(length);
    }
    skipBinary(type, length);
  }

  private void skipRecord(AvroType type, int depth) throws IOException {
    budget.spend(type.fields.length);
    for (AvroType.Field field : type.fields) {
      try {
        skip(field.type, depth);
      } catch (InvalidPayloadException e) {
        throw e.within(field.name);
      }
    }
  }

  private void skipItems(AvroType type, int depth) throws IOException {
    boolean isMap = type.kind == Schema.Type.MAP;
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
  int startBlock(long count) throws IOException {
    if (count > Integer.MAX_VALUE || count < -Integer.MAX_VALUE) {
      throw invalid("an array or map has a block of " + count + " items");
    }
    budget.spend(Math.abs(count));
    if (count > 0) {
      return -1;
    }
    int size = readLength();
    return input.at + size;
  }

  /** Rejects a wrong block size, with which a consumer that skips the block would read different values. */
  void endBlock(int blockEnd) {
    if (blockEnd >= 0 && blockEnd != input.at) {
      throw invalid("a block of an array or map does not have its declared size");
    }
  }

  /** Returns the start of a map's key, for an error. */
  String excerpt(int from, int length) {
    return new String(input.bytes, from, Math.min(length, 1_000), UTF_8);
  }

  boolean readBoolean() throws IOException {
    boolean value = decoder.readBoolean();
    if (input.lastByte() > 1) {
      throw invalid("the byte " + input.lastByte() + " is not a boolean");
    }
    return value;
  }

  /** Reads an int as a long, because the decoder drops the high bits of an int that overflows. */
  int readInt() throws IOException {
    int from = input.at;
    long value = readLong();
    if (value != (int) value || input.at - from > MAX_INT_BYTES) {
      throw invalid("the number does not fit in an int");
    }
    return (int) value;
  }

  long readLong() throws IOException {
    int from = input.at;
    long value;
    try {
      value = decoder.readLong();
    } catch (InvalidNumberEncodingException e) {
      throw longOverflow();
    }
    if (input.at - from == MAX_LONG_BYTES && input.lastByte() > 1) {
      throw longOverflow();
    }
    return value;
  }

  private static InvalidPayloadException longOverflow() {
    return invalid("the number does not fit in a long");
  }

  float readFloat() throws IOException {
    return decoder.readFloat();
  }

  double readDouble() throws IOException {
    return decoder.readDouble();
  }

  int readLength() throws IOException {
    long length = readLong();
    if (length < 0 || length > remaining()) {
      throw invalid("the length " + length + " does not fit in the remaining " + remaining() + " bytes");
    }
    return (int) length;
  }

  AvroType readBranch(AvroType union) throws IOException {
    int index = readInt();
    if (index < 0 || index >= union.children.length) {
      throw invalid("the union " + union.describe() + " has no branch " + index);
    }
    return union.children[index];
  }

  String readSymbol(AvroType type) throws IOException {
    int index = readInt();
    if (index < 0 || index >= type.symbols.size()) {
      throw invalid("the " + type.describe() + " has no symbol " + index);
    }
    return type.symbols.get(index);
  }

  /** Validates and skips the content of a string, and returns its start. */
  int takeString(int length) {
    int from = input.take(length);
    if (Utf8.invalidAt(input.bytes, from, input.at) >= 0) {
      throw invalid("the string is not UTF-8");
    }
    return from;
  }

  /** Validates and skips the content of a bytes or fixed value. */
  private void skipBinary(AvroType type, int length) {
    int from = input.take(length);
    if (type.decimal != null) {
      type.decimal.check(input.bytes, from, length, budget);
    }
  }

  /** Skips the content of a bytes or fixed value, and returns its start. A decimal may exceed its precision. */
  int takeStoredBinary(AvroType type, int length) {
    int from = input.take(length);
    if (type.decimal != null) {
      type.decimal.checkConvertible(input.bytes, from, length, budget);
    }
    return from;
  }

  int remaining() {
    return input.end - input.at;
  }

  void requireEnd() {
    if (remaining() > 0) {
      throw invalid(remaining() + (remaining() == 1 ? " byte follows" : " bytes follow") + " the Avro value");
    }
  }

  private static InvalidPayloadException invalid(String message) {
    return new InvalidPayloadException("", message);
  }
}
