package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.common.memory.HeldMemory;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates the defaults of a schema's fields, and converts them to Avro's binary encoding. A default uses Avro's JSON
 * encoding, except that a union takes the bare value of its first fitting branch. The default of a record may omit the
 * fields that have their own defaults, so its size can be exponential, or infinite if the record is recursive.
 */
final class Defaults {
  private static final int MAX_STEPS = 1_000_000;
  private static final int MAX_BYTES = 2 * SchemaText.MAX_BYTES;
  private static final int ARRAY_HEADER_BYTES = 24;

  private record Declaration(AvroType owner, AvroType.Field field, JsonNode value, boolean mustBeValid) {}

  private final Map<AvroType.Field, Declaration> declarations = new LinkedHashMap<>();
  private final PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), Integer.MAX_VALUE);
  private long steps;
  private long totalBytes;

  void add(AvroType owner, AvroType.Field field, JsonNode value, boolean mustBeValid) {
    declarations.put(field, new Declaration(owner, field, value, mustBeValid));
  }

  /** Stores each valid default in its field, and returns their heap size. The type graph must be complete. */
  long encodeAll() {
    for (Declaration declaration : declarations.values()) {
      AvroType.Field field = declaration.field();
      out.reset();
      if (write(field.type, declaration.value(), 0)) {
        field.defaultValue = out.toByteArray();
        totalBytes += out.size();
      } else if (declaration.mustBeValid()) {
        throw new InvalidSchemaException("The Avro schema is invalid: the default "
            + SchemaText.shorten(declaration.value().toString(), 100) + " of the field " + declaration.owner().name
            + "." + field.name + " is not a value of " + field.type.describe() + ".");
      }
    }
    return totalBytes + (long) ARRAY_HEADER_BYTES * declarations.size();
  }

  /** Returns false if the value does not fit the type. */
  private boolean write(AvroType type, JsonNode value, int depth) {
    spend(value.isTextual() ? value.textValue().length() : 0);
    return depth <= SchemaText.MAX_DEPTH && switch (type.kind) {
      case NULL -> value.isNull();
      case BOOLEAN -> value.isBoolean() && writeLittleEndian(value.booleanValue() ? 1 : 0, 1);
      case INT -> value.isIntegralNumber() && value.canConvertToInt() && writeLong(value.longValue());
      case LONG -> value.isIntegralNumber() && value.canConvertToLong() && writeLong(value.longValue());
      case FLOAT -> isFloatingPoint(value) && writeLittleEndian(Float.floatToIntBits((float) value.asDouble()), 4);
      case DOUBLE -> isFloatingPoint(value) && writeLittleEndian(Double.doubleToLongBits(value.asDouble()), 8);
      case STRING -> value.isTextual() && writeBytes(value.textValue().getBytes(UTF_8));
      case BYTES -> value.isTextual() && writeBytes(JsonText.latin1(value.textValue()));
      case FIXED -> value.isTextual() && writeFixed(JsonText.latin1(value.textValue()), type.fixedSize);
      case ENUM -> value.isTextual() && writeSymbol(type.indexes.get(value.textValue()));
      case ARRAY -> value.isArray() && writeArray(type, value, depth + 1);
      case MAP -> value.isObject() && writeMap(type, value, depth + 1);
      case RECORD -> value.isObject() && writeRecord(type, value, depth + 1);
      case UNION -> writeUnion(type, value, depth);
    };
  }

  private void spend(long bytes) {
    steps += 1 + bytes / 64;
    if (steps > MAX_STEPS || totalBytes + out.size() + bytes > MAX_BYTES) {
      throw InvalidSchemaException.tooLarge("The defaults of the schema's fields are too large when expanded.");
    }
  }

  private static boolean isFloatingPoint(JsonNode value) {
    return value.isNumber() || (value.isTextual() && ScalarEncoder.nonFinite(value.textValue()) != null);
  }

  private boolean writeLong(long value) {
    out.writeZigZag(value);
    return true;
  }

  private boolean writeSymbol(@Nullable Integer index) {
    return index != null && writeLong(index);
  }

  private boolean writeLittleEndian(long value, int size) {
    for (int i = 0; i < size; i++) {
      out.write((int) (value >>> (i * Byte.SIZE)));
    }
    return true;
  }

  private boolean writeBytes(byte @Nullable [] bytes) {
    return bytes != null && writeLong(bytes.length) && writeFixed(bytes, bytes.length);
  }

  /** Pads or truncates the bytes as Avro's Java reader does, because published schemas rely on it. */
  private boolean writeFixed(byte @Nullable [] bytes, int size) {
    if (bytes == null) {
      return false;
    }
    spend(size);
    out.write(Arrays.copyOf(bytes, size));
    return true;
  }

  private boolean writeArray(AvroType type, JsonNode items, int depth) {
    out.writeZigZag(items.size());
    for (JsonNode item : items) {
      if (!write(type.element(), item, depth)) {
        return false;
      }
    }
    return items.isEmpty() || writeLong(0);
  }

  private boolean writeMap(AvroType type, JsonNode members, int depth) {
    out.writeZigZag(members.size());
    for (Map.Entry<String, JsonNode> member : members.properties()) {
      if (!writeBytes(member.getKey().getBytes(UTF_8)) || !write(type.element(), member.getValue(), depth)) {
        return false;
      }
    }
    return members.isEmpty() || writeLong(0);
  }

  private boolean writeRecord(AvroType type, JsonNode members, int depth) {
    for (AvroType.Field field : type.fields) {
      Declaration own = declarations.get(field);
      JsonNode value = members.has(field.name) || own == null ? members.get(field.name) : own.value();
      if (value == null || !write(field.type, value, depth)) {
        return false;
      }
    }
    return true;
  }

  private boolean writeUnion(AvroType union, JsonNode value, int depth) {
    int start = out.size();
    for (int i = 0; i < union.children.length; i++) {
      out.writeZigZag(i);
      if (write(union.children[i], value, depth)) {
        return true;
      }
      out.truncate(start);
    }
    return false;
  }
}
