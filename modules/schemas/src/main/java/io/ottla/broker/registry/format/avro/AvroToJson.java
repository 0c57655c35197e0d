package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.apache.avro.Schema;

/** Converts one Avro payload to JSON in a single pass. */
final class AvroToJson {
  private static final int BASE64_CHUNK = 3 * 1024;
  private static final int TIME_STEPS = 5;

  private final PayloadReader in;
  private final boolean plain;
  private final PayloadOutput out;
  private final PayloadBudget budget;

  AvroToJson(PayloadReader in, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    this.in = in;
    this.plain = mapping != JsonMapping.PROXY;
    this.out = out;
    this.budget = budget;
  }

  void convert(AvroType root) throws IOException {
    if (root.kind == Schema.Type.BYTES) {
      writeBinary(root, in.remaining());
    } else {
      write(root, 0);
    }
    in.requireEnd();
  }

  private void write(AvroType type, int depth) throws IOException {
    switch (type.kind) {
      case NULL -> JsonStrings.writeAscii("null", out);
      case BOOLEAN -> JsonStrings.writeAscii(Boolean.toString(in.readBoolean()), out);
      case INT -> writeInteger(type, in.readInt());
      case LONG -> writeInteger(type, in.readLong());
      case FLOAT -> {
        float value = in.readFloat();
        writeAscii(Float.toString(value), !Float.isFinite(value));
      }
      case DOUBLE -> {
        double value = in.readDouble();
        writeAscii(Double.toString(value), !Double.isFinite(value));
      }
      case BYTES -> writeBinary(type, in.readLength());
      case FIXED -> writeBinary(type, type.fixedSize);
      case STRING -> writeString(in.readLength());
      case ENUM -> writeName(JsonStrings.quoted(in.readSymbol(type)));
      case RECORD -> writeRecord(type, PayloadReader.deeper(depth));
      case ARRAY, MAP -> writeItems(type, PayloadReader.deeper(depth));
      case UNION -> writeUnion(type, depth);
    }
  }

  private void writeInteger(AvroType type, long value) {
    String time = null;
    if (plain && type.time != null) {
      budget.spend(TIME_STEPS);
      time = type.time.format(value);
    }
    writeAscii(time != null ? time : Long.toString(value), time != null);
  }

  private void writeAscii(String text, boolean quoted) {
    JsonStrings.writeAscii(quoted ? '"' + text + '"' : text, out);
  }

  private void writeName(byte[] quoted) {
    budget.spend(quoted.length / 64);
    out.write(quoted);
  }

  private int writeString(int length) {
    int from = in.takeString(length);
    JsonStrings.writeUtf8(in.bytes(), from, from + length, out);
    return from;
  }

  private void writeBinary(AvroType type, int length) {
    int from = in.takeStoredBinary(type, length);
    int to = from + length;
    if (!plain) {
      JsonStrings.writeLatin1(in.bytes(), from, to, out);
    } else if (type.decimal != null) {
      writeAscii(type.decimal.format(in.bytes(), from, length, budget), true);
    } else {
      out.write('"');
      for (int at = from; at < to; at += BASE64_CHUNK) {
        out.write(Base64.getEncoder().encode(ByteBuffer.wrap(in.bytes(), at, Math.min(BASE64_CHUNK, to - at))));
      }
      out.write('"');
    }
  }

  private void writeRecord(AvroType type, int depth) throws IOException {
    budget.spend(type.fields.length);
    out.write('{');
    for (int i = 0; i < type.fields.length; i++) {
      AvroType.Field field = type.fields[i];
      if (i > 0) {
        out.write(',');
      }
      writeName(field.quotedName);
      out.write(':');
      try {
        write(field.type, depth);
      } catch (InvalidPayloadException e) {
        throw e.within(field.name);
      }
    }
    out.write('}');
  }

  private void writeItems(AvroType type, int depth) throws IOException {
    boolean isMap = type.kind == Schema.Type.MAP;
    out.write(isMap ? '{' : '[');
    int index = 0;
    for (long count = in.readLong(); count != 0; count = in.readLong()) {
      int blockEnd = in.startBlock(count);
      for (long left = Math.abs(count); left > 0; left--, index++) {
        if (index > 0) {
          out.write(',');
        }
        int keyLength = isMap ? in.readLength() : 0;
        int key = 0;
        if (isMap) {
          key = writeString(keyLength);
          out.write(':');
        }
        try {
          write(type.element(), depth);
        } catch (InvalidPayloadException e) {
          throw isMap ? e.within(in.excerpt(key, keyLength)) : e.within(index);
        }
      }
      in.endBlock(blockEnd);
    }
    out.write(isMap ? '}' : ']');
  }

  private void writeUnion(AvroType union, int depth) throws IOException {
    AvroType branch = in.readBranch(union);
    int start = out.size();
    write(branch, depth);
    if (branch.kind != Schema.Type.NULL && (!plain || isAmbiguous(union, branch, start, depth))) {
      budget.spend(branch.name.length() / 16 + (out.size() - start) / 256);
      byte[] name = JsonStrings.quoted(branch.name);
      byte[] opening = new byte[name.length + 2];
      opening[0] = '{';
      System.arraycopy(name, 0, opening, 1, name.length);
      opening[name.length + 1] = ':';
      out.insertBranchName(start, opening);
      out.write('}');
    }
  }

  /** Returns whether the strict mapping would not select the same branch for the bare value just written. */
  private boolean isAmbiguous(AvroType union, AvroType branch, int start, int depth) {
    if ((branch.jsonKinds & union.contestedKinds) == 0) {
      return false;
    }
    JsonTape written = new JsonTape(out.array(), start, out.size(), budget);
    boolean selected = JsonToAvro.selectsBareValue(written, union, branch, depth, budget);
    written.release();
    return !selected;
  }
}
