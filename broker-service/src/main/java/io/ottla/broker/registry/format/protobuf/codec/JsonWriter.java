package io.ottla.broker.registry.format.protobuf.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.PayloadOutput;
import java.nio.ByteBuffer;
import java.util.Base64;

/** Writes compact JSON. The strings of a payload are already UTF-8, so they are copied without being decoded. */
final class JsonWriter {
  /** A multiple of 3, so that only the last chunk has padding. */
  private static final int BASE64_CHUNK = 3 * 1024;

  private final PayloadOutput out;

  JsonWriter(PayloadOutput out) {
    this.out = out;
  }

  void raw(char c) {
    out.write(c);
  }

  void raw(String ascii) {
    out.write(ascii.getBytes(UTF_8));
  }

  /** Writes a comma, unless the next element or member is the first of its array or object. */
  void separate() {
    byte last = out.array()[out.size() - 1];
    if (last != '{' && last != '[') {
      out.write(',');
    }
  }

  void name(String name) {
    separate();
    string(name);
    out.write(':');
  }

  void string(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    string(bytes, 0, bytes.length);
  }

  void string(byte[] utf8, int start, int end) {
    out.write('"');
    int copied = start;
    for (int i = start; i < end; i++) {
      byte next = utf8[i];
      if ((next >= 0 && next < ' ') || next == '"' || next == '\\') {
        out.write(utf8, copied, i - copied);
        copied = i + 1;
        escape(next);
      }
    }
    out.write(utf8, copied, end - copied);
    out.write('"');
  }

  private void escape(byte character) {
    out.write('\\');
    switch (character) {
      case '"', '\\' -> out.write(character);
      case '\n' -> out.write('n');
      case '\r' -> out.write('r');
      case '\t' -> out.write('t');
      default -> raw((character < 16 ? "u000" : "u00") + Integer.toHexString(character));
    }
  }

  void base64(byte[] data, int start, int end) {
    out.write('"');
    for (int i = start; i < end; i += BASE64_CHUNK) {
      out.write(Base64.getEncoder().encode(ByteBuffer.wrap(data, i, Math.min(BASE64_CHUNK, end - i))));
    }
    out.write('"');
  }
}
