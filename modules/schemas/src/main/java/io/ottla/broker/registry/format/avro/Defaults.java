package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.common.memory.HeldMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Validates the defaults of a schema's fields, and converts them to Avro's binary encoding. A default uses Avro's JSON
 * encoding, except that a union takes the bare value of its first fitting branch. The default of a record may omit the
 * fields that have their own defaults, so its size can be exponential, or infinite if the record is recursive.
 */
final class Defaults {
  private static final int MAX_STEPS = 1_000_000;
  private static final int MAX_BYTES = 2 * SchemaText.MAX_BYTES;
  private static final int ARRAY_HEADER_BYTES = 24;
  private static final int MAX_SHOWN_BYTES = 64;

  private record Declaration(AvroType owner, AvroType.Field field, JsonNode value, boolean mustBeValid) {}

  /** The default of a decimal that is written as a number instead of as bytes. */
  private record SpelledDecimal(AvroType type, String text) {
    String problem() {
      return "the field is missing, and its default '" + SchemaText.shorten(text, MAX_SHOWN_BYTES) + "' means "
          + meaning() + ", because Avro reads each character as one byte; send the field, or register a version with "
          + "a default in bytes, such as \"\\u0000\" for zero";
    }

    private String meaning() {
      int size = type.kind == Schema.Type.FIXED ? type.fixedSize : text.length();
      return type.decimal == null || size == 0 || size > MAX_SHOWN_BYTES ? "another value"
          : new BigDecimal(new BigInteger(Arrays.copyOf(text.getBytes(ISO_8859_1), size)), type.decimal.scale())
              .toString();
    }
  }

  private final Map<AvroType.Field, Declaration> declarations = new LinkedHashMap<>();
  private final PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), Integer.MAX_VALUE);
  private final Encoder encoder = EncoderFactory.get().directBinaryEncoder(out, null);
  private long steps;
  private long totalBytes;
  /** The first such decimal in the current default. */
  private @Nullable SpelledDecimal spelled;

  void add(AvroType owner, AvroType.Field field, JsonNode value, boolean mustBeValid) {
    declarations.put(field, new Declaration(owner, field, value, mustBeValid));
  }

  /** Stores each valid default in its field, and returns their heap size. The type graph must be complete. */
  long encodeAll() {
    long problemBytes = 0;
    for (Declaration declaration : declarations.values()) {
      AvroType.Field field = declaration.field();
      if (encode(field.type, declaration.value())) {
        field.defaultValue = out.toByteArray();
        totalBytes += out.size();
        if (spelled != null) {
          field.defaultProblem = spelled.problem();
          problemBytes += 2L * (ARRAY_HEADER_BYTES + field.defaultProblem.length());
        }
      } else if (declaration.mustBeValid()) {
        // A default can be nested more deeply than toString allows.
        String text = SchemaPrecheck.JSON.writeValueAsString(declaration.value());
        throw new InvalidSchemaException(
            "The Avro schema is invalid: the default " + SchemaText.shorten(text, 100) + " of the field "
                + declaration.owner().name + "." + field.name + " is not a value of " + field.type.describe() + ".");
      }
    }
    return totalBytes + problemBytes + (long) ARRAY_HEADER_BYTES * declarations.size();
  }

  private boolean encode(AvroType type, JsonNode value) {
    out.reset();
    spelled = null;
    try {
      return write(type, value, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns false if the value does not fit the type. */
  private boolean write(AvroType type, JsonNode value, int depth) throws IOException {
    spend(value.isString() ? value.stringValue().length() : 0);
    if (depth > SchemaText.MAX_DEPTH || !hasFormOf(type, value)) {
      return false;
    }
    if (spelled == null && (type.decimal != null || type.ignoredDecimal)
        && Decimal.looksLikeNumber(value.stringValue())) {
      spelled = new SpelledDecimal(type, value.stringValue());
    }
    switch (type.kind) {
      case NULL -> encoder.writeNull();
      case BOOLEAN -> encoder.writeBoolean(value.booleanValue());
      case INT, LONG -> encoder.writeLong(value.longValue());
      case FLOAT -> encoder.writeFloat((float) floatingPoint(value));
      case DOUBLE -> encoder.writeDouble(floatingPoint(value));
      case STRING -> encoder.writeString(value.stringValue());
      case BYTES -> {
        byte[] bytes = value.stringValue().getBytes(ISO_8859_1);
        // Schemas use "" for a decimal's zero, but Avro's Java library cannot read a decimal without bytes.
        encoder.writeBytes(type.decimal != null && bytes.length == 0 ? new byte[1] : bytes);
      }
      case FIXED -> {
        spend(type.fixedSize);
        // Avro's Java reader pads or truncates the bytes, and published schemas rely on it.
        encoder.writeFixed(Arrays.copyOf(value.stringValue().getBytes(ISO_8859_1), type.fixedSize));
      }
      case ENUM -> encoder.writeEnum(type.indexes.getOrDefault(value.stringValue(), 0));
      case ARRAY, MAP -> {
        return writeItems(type, value, depth + 1);
      }
      case RECORD -> {
        return writeRecord(type, value, depth + 1);
      }
      case UNION -> {
        return writeUnion(type, value, depth);
      }
    }
    return true;
  }

  /** An integer beyond the range of a double is infinite. */
  private static double floatingPoint(JsonNode value) {
    return value.isNumber() ? value.numberValue().doubleValue() : Double.parseDouble(value.stringValue());
  }

  /** Checks a scalar completely, and a container without its content. */
  private static boolean hasFormOf(AvroType type, JsonNode value) {
    return switch (type.kind) {
      case NULL -> value.isNull();
      case BOOLEAN -> value.isBoolean();
      case INT -> value.isIntegralNumber() && value.canConvertToInt();
      case LONG -> value.isIntegralNumber() && value.canConvertToLong();
      case FLOAT, DOUBLE -> value.isNumber() || ScalarEncoder.nonFinite(value.stringValue("")) != null;
      case STRING -> value.isString();
      case BYTES, FIXED -> value.isString() && JsonStrings.latin1(value.stringValue()) != null;
      case ENUM -> value.isString() && type.indexes.containsKey(value.stringValue());
      case ARRAY -> value.isArray();
      case MAP, RECORD -> value.isObject();
      case UNION -> true;
    };
  }

  private void spend(long bytes) {
    steps += 1 + bytes / 64;
    if (steps > MAX_STEPS || totalBytes + out.size() + bytes > MAX_BYTES) {
      throw InvalidSchemaException.tooLarge("The defaults of the schema's fields are too large when expanded.");
    }
  }

  private boolean writeItems(AvroType type, JsonNode items, int depth) throws IOException {
    encoder.setItemCount(items.size());
    Iterator<String> keys = items.propertyNames().iterator();
    for (JsonNode item : items) {
      if (keys.hasNext()) {
        String key = keys.next();
        spend(key.length());
        encoder.writeString(key);
      }
      if (!write(type.element(), item, depth)) {
        return false;
      }
    }
    encoder.writeArrayEnd();
    return true;
  }

  private boolean writeRecord(AvroType type, JsonNode members, int depth) throws IOException {
    for (AvroType.Field field : type.fields) {
      Declaration own = declarations.get(field);
      JsonNode value = members.has(field.name) || own == null ? members.get(field.name) : own.value();
      if (value == null || !write(field.type, value, depth)) {
        return false;
      }
    }
    return true;
  }

  private boolean writeUnion(AvroType union, JsonNode value, int depth) throws IOException {
    int start = out.size();
    SpelledDecimal before = spelled;
    for (int i = 0; i < union.children.length; i++) {
      encoder.writeIndex(i);
      if (write(union.children[i], value, depth)) {
        return true;
      }
      out.truncate(start);
      spelled = before;
    }
    return false;
  }
}
