package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.common.memory.HeldMemory;
import io.ottla.formats.text.ByteScan;
import org.jspecify.annotations.Nullable;

/** Writes JSON strings directly from the bytes of a payload. */
final class JsonText {
  private JsonText() {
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
    out.write('"');
    for (int at = from; at < to;) {
      int special = ByteScan.escaped(bytes, at, to);
      out.write(bytes, at, special - at);
      if (special < to) {
        writeEscaped(bytes[special], out);
      }
      at = special + 1;
    }
    out.write('"');
  }

  /** Writes each byte as the character with the same number, as Avro's JSON encoding does. */
  static void writeLatin1(byte[] bytes, int from, int to, PayloadOutput out) {
    out.write('"');
    for (int at = from; at < to; at++) {
      int next = bytes[at] & 0xFF;
      if (next >= 0x80) {
        out.write(0xC0 | (next >> 6));
        out.write(0x80 | (next & 0x3F));
      } else if (next < ' ' || next == '"' || next == '\\') {
        writeEscaped(next, out);
      } else {
        out.write(next);
      }
    }
    out.write('"');
  }

  /** Returns the bytes that a string stands for in Avro's JSON encoding, or null if a character is above U+00FF. */
  static byte @Nullable [] latin1(String text) {
    return text.chars().allMatch(character -> character <= 0xFF) ? text.getBytes(ISO_8859_1) : null;
  }

  private static void writeEscaped(int character, PayloadOutput out) {
    out.write('\\');
    switch (character) {
      case '"', '\\' -> out.write(character);
      case '\n' -> out.write('n');
      case '\r' -> out.write('r');
      case '\t' -> out.write('t');
      default -> {
        writeAscii("u00", out);
        out.write(Character.forDigit(character >> 4, 16));
        out.write(Character.forDigit(character & 0xF, 16));
      }
    }
  }

  static void writeAscii(String text, PayloadOutput out) {
    out.write(text.getBytes(ISO_8859_1));
  }
}
