package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.common.memory.HeldMemory;
import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.text.ByteScan;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Converts between JSON strings and the bytes of a payload. */
final class JsonStrings {
  private static final JsonFactory GENERATORS = JsonDefaults.factory().characterEscapes(new Escapes())
      .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

  /** Writes backspace and form feed as Unicode escapes. Clients and filters see these bytes, so they must not vary. */
  private static final class Escapes extends CharacterEscapes {
    private static final long serialVersionUID = 1L;
    private final int[] codes = standardAsciiEscapesForJSON();

    Escapes() {
      codes['\b'] = codes['\f'] = ESCAPE_STANDARD;
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return codes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
      return null;
    }
  }

  private JsonStrings() {
  }

  static byte[] quoted(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    if (ByteScan.escaped(bytes, 0, bytes.length) == bytes.length) {
      return ('"' + text + '"').getBytes(UTF_8);
    }
    PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), Integer.MAX_VALUE);
    writeUtf8(bytes, 0, bytes.length, out);
    return out.toByteArray();
  }

  /** Quotes user input in a message. */
  static String excerpt(String text) {
    return '"' + SchemaText.shorten(text, 60) + '"';
  }

  static void writeUtf8(byte[] bytes, int from, int to, PayloadOutput out) {
    if (ByteScan.escaped(bytes, from, to) == to) {
      out.write('"');
      out.write(bytes, from, to - from);
      out.write('"');
      return;
    }
    try (JsonGenerator json = GENERATORS.createGenerator(ObjectWriteContext.empty(), out)) {
      json.writeUTF8String(bytes, from, to - from);
    }
  }

  /** Writes each byte as the character with the same number, as Avro's JSON encoding does. */
  static void writeLatin1(byte[] bytes, int from, int to, PayloadOutput out) {
    try (JsonGenerator json = GENERATORS.createGenerator(ObjectWriteContext.empty(), out)) {
      json.writeString(new String(bytes, from, to - from, ISO_8859_1));
    }
  }

  /** Returns the bytes that a string stands for in Avro's JSON encoding, or null if a character is above U+00FF. */
  static byte @Nullable [] latin1(String text) {
    return text.chars().allMatch(character -> character <= 0xFF) ? text.getBytes(ISO_8859_1) : null;
  }

  static void writeAscii(String text, PayloadOutput out) {
    out.write(text.getBytes(ISO_8859_1));
  }
}
