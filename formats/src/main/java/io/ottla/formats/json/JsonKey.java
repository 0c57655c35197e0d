package io.ottla.formats.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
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

/**
 * The bytes of a key that is given as JSON, on every way into the system: equal values are one key, in one partition,
 * whatever their spelling. Strings escape only what they must, numbers are exact by value, members are sorted, nothing
 * stands between tokens.
 */
public final class JsonKey {
  private static final JsonFactory PARSERS = JsonLimits.parsers(0);
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  private JsonKey() {
  }

  /**
   * The bytes for one JSON value.
   *
   * @throws IOException when it is not exactly one, or breaks a limit
   */
  public static byte[] of(byte[] json) throws IOException {
    try (JsonParser parser = PARSERS.createParser(json)) {
      if (parser.nextToken() == null) {
        throw new IOException("no JSON value");
      }
      byte[] key = read(parser);
      if (parser.nextToken() != null) {
        throw new IOException("more than one JSON value");
      }
      return key;
    }
  }

  /** The bytes for the value whose first token the parser stands on; afterwards it stands on the last. */
  public static byte[] read(JsonParser parser) throws IOException {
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

  /**
   * Whether a valid JSON string in UTF-8, quotes included, is its key's bytes as it stands: one without any escape is.
   */
  public static boolean isAsWritten(byte[] json, int from, int to) {
    return ByteScan.escaped(json, from + 1, to) == to - 1;
  }

  /** A short string of which nothing is escaped, as most keys are; null for any other. */
  private static byte @Nullable [] plainString(JsonParser parser) throws IOException {
    if (parser.getTextLength() > JsonLimits.SHORT_TEXT) {
      return null;
    }
    char[] text = parser.getTextCharacters();
    int from = parser.getTextOffset();
    byte[] key = new byte[parser.getTextLength() + 2];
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
   * A scalar's bytes, a list, or a map in the order of its names' bytes: members can be sorted only when all are known.
   */
  private static Object tree(JsonParser parser) throws IOException {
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

  private static void scalar(JsonParser parser, ByteArrayOutputStream out) throws IOException {
    switch (parser.currentToken()) {
      case VALUE_STRING -> string(parser.getText(), out);
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> out
          .writeBytes(JsonNumbers.canonical(parser.getText()).getBytes(StandardCharsets.US_ASCII));
      default -> out.writeBytes(parser.getText().getBytes(StandardCharsets.US_ASCII));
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

  /** As most writers of JSON escape it. Half a surrogate pair has no UTF-8 and stays an escape. */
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
