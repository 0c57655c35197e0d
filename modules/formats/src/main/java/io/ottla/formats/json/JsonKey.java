package io.ottla.formats.json;

import io.ottla.formats.text.ByteScan;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Canonicalizes a record key that is given as JSON. All ways of producing use this form, so equal JSON values become
 * the same key in the same partition, regardless of how they are written. In the canonical form, strings use only the
 * required escapes, numbers are normalized by their exact value, object members are sorted, and there is no white space
 * between tokens.
 */
public final class JsonKey {
  private static final JsonFactory PARSERS = JsonLimits.parsers(0);
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  private JsonKey() {
  }

  /** Returns the canonical bytes of one JSON value. Throws {@link IOException} for other input or an exceeded limit. */
  public static byte[] of(byte[] json) throws IOException {
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), json)) {
      if (parser.nextToken() == null) {
        throw new IOException("no JSON value");
      }
      byte[] key = read(parser);
      if (parser.nextToken() != null) {
        throw new IOException("more than one JSON value");
      }
      return key;
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }

  /** Returns the canonical bytes of the value at the parser's current token, and advances to the value's last token. */
  public static byte[] read(JsonParser parser) {
    byte[] plain = parser.currentToken() == JsonToken.VALUE_STRING ? plainString(parser) : null;
    if (plain != null) {
      return plain;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream(64);
    if (parser.currentToken().isScalarValue()) {
      scalar(parser, out);
    } else {
      write(tree(parser), out);
    }
    return out.toByteArray();
  }

  /** Returns the canonical bytes of the JSON string with this content. */
  public static byte[] ofString(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(text.length() + 2);
    string(text, out);
    return out.toByteArray();
  }

  /**
   * Returns the UTF-8 content of the valid JSON value in a range. Returns null if the value is not a string, or has an
   * unpaired surrogate.
   */
  public static byte @Nullable [] text(byte[] json, int from, int to) {
    if (json[from] != '"') {
      return null;
    }
    if (isAsWritten(json, from, to)) {
      return Arrays.copyOfRange(json, from + 1, to - 1);
    }
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), json, from, to - from)) {
      return Utf8.encode(parser.nextStringValue());
    }
  }

  /** Returns whether a valid UTF-8 JSON string, including its quotes, has no escapes and is thus already canonical. */
  public static boolean isAsWritten(byte[] json, int from, int to) {
    return ByteScan.escaped(json, from + 1, to) == to - 1;
  }

  /** The fast path for the most common key, a short ASCII string without escapes. Returns null for any other string. */
  private static byte @Nullable [] plainString(JsonParser parser) {
    if (parser.getStringLength() > JsonLimits.SHORT_TEXT) {
      return null;
    }
    char[] text = parser.getStringCharacters();
    int from = parser.getStringOffset();
    byte[] key = new byte[parser.getStringLength() + 2];
    key[0] = '"';
    for (int i = 1; i < key.length - 1; i++) {
      char c = text[from + i - 1];
      if (c < ' ' || c > '~' || c == '"' || c == '\\') {
        return null;
      }
      key[i] = (byte) c;
    }
    key[key.length - 1] = '"';
    return key;
  }

  /**
   * Reads a value into a tree: bytes for a scalar, a list for an array, and a map sorted by the names' bytes for an
   * object. The tree is needed because members can be sorted only when all of them are known.
   */
  private static Object tree(JsonParser parser) {
    if (parser.currentToken() == JsonToken.START_ARRAY) {
      List<Object> elements = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        elements.add(tree(parser));
      }
      return elements;
    }
    if (parser.currentToken() == JsonToken.START_OBJECT) {
      Map<byte[], Object> members = new TreeMap<>(Arrays::compareUnsigned);
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        ByteArrayOutputStream name = new ByteArrayOutputStream();
        string(parser.currentName(), name);
        parser.nextToken();
        members.put(name.toByteArray(), tree(parser));
      }
      return members;
    }
    ByteArrayOutputStream scalar = new ByteArrayOutputStream();
    scalar(parser, scalar);
    return scalar.toByteArray();
  }

  private static void write(Object node, ByteArrayOutputStream out) {
    switch (node) {
      case byte[] scalar -> out.writeBytes(scalar);
      case List<?> elements -> {
        char before = '[';
        for (Object element : elements) {
          out.write(before);
          write(element, out);
          before = ',';
        }
        if (elements.isEmpty()) {
          out.write('[');
        }
        out.write(']');
      }
      case Map<?, ?> members -> {
        char before = '{';
        for (Map.Entry<?, ?> member : members.entrySet()) {
          out.write(before);
          write(member.getKey(), out);
          out.write(':');
          write(member.getValue(), out);
          before = ',';
        }
        if (members.isEmpty()) {
          out.write('{');
        }
        out.write('}');
      }
      default -> throw new IllegalStateException(node.toString());
    }
  }

  private static void scalar(JsonParser parser, ByteArrayOutputStream out) {
    switch (parser.currentToken()) {
      case VALUE_STRING -> string(parser.getString(), out);
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> out
          .writeBytes(JsonNumbers.canonical(parser.getString()).getBytes(StandardCharsets.US_ASCII));
      default -> out.writeBytes(parser.getString().getBytes(StandardCharsets.US_ASCII));
    }
  }

  private static void string(String text, ByteArrayOutputStream out) {
    out.write('"');
    int plainFrom = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isSurrogate(c) && !Utf8.isHalf(text, i)) {
        i++;
      } else if (c < ' ' || c == '"' || c == '\\' || Character.isSurrogate(c)) {
        out.writeBytes(text.substring(plainFrom, i).getBytes(StandardCharsets.UTF_8));
        escape(c, out);
        plainFrom = i + 1;
      }
    }
    out.writeBytes(text.substring(plainFrom).getBytes(StandardCharsets.UTF_8));
    out.write('"');
  }

  /** Escapes a character as most JSON writers do. An unpaired surrogate has no UTF-8 encoding and stays escaped. */
  private static void escape(char c, ByteArrayOutputStream out) {
    out.write('\\');
    switch (c) {
      case '"', '\\' -> out.write(c);
      case '\b' -> out.write('b');
      case '\t' -> out.write('t');
      case '\n' -> out.write('n');
      case '\f' -> out.write('f');
      case '\r' -> out.write('r');
      default -> {
        out.write('u');
        for (int shift = 12; shift >= 0; shift -= 4) {
          out.write(HEX[c >> shift & 0xf]);
        }
      }
    }
  }
}
