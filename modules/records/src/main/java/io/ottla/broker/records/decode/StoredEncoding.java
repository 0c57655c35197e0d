package io.ottla.broker.records.decode;

import io.ottla.broker.records.filter.Operand;
import io.ottla.broker.registry.format.WireFormat;
import io.ottla.common.record.Header;
import io.ottla.formats.json.JsonSyntax;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntPredicate;

/** Content sniffing: recognizes the encodings of a key or value that hide its content from a filter. */
enum StoredEncoding {
  PLAIN(Operand.STORED, ""),
  SCHEMA(Operand.ENCODED, "has a schema id, but is not decoded. Make the topic typed, and do not disable 'decode'."),
  /** Text that starts like a JSON object, for example one that is truncated or contains {@code NaN}. */
  MALFORMED_JSON(Operand.ENCODED, "is malformed JSON."),
  BYTE_ORDER_MARK(Operand.ENCODED, "is JSON with a byte order mark. Produce it without the mark.", "efbbbf7b",
      "efbbbf5b"),
  /** An object or an array, with or without a byte order mark. */
  UTF_16(Operand.OPAQUE, "is JSON in UTF-16. Produce it in UTF-8.", "fffe7b00", "fffe5b00", "feff007b", "feff005b",
      "7b002200", "5b007b00", "007b0022", "005b007b"),
  /** The magic numbers of gzip, Zstandard, LZ4 and Snappy's two stream formats. */
  COMPRESSED(Operand.OPAQUE, "is compressed. Use the producer's batch compression instead.", "1f8b08", "28b52ffd",
      "04224d18", "82534e41505059", "ff060000734e61507059");

  private static final List<StoredEncoding> ALL = List.of(values());
  /** A registry numbers its schemas from 1, so an unknown id above this one is most likely other binary data. */
  private static final int MAX_FOREIGN_ID = (1 << 24) - 1;

  @SuppressWarnings("ImmutableEnumChecker") // an operand is immutable
  final Operand operand;
  /** The rest of a sentence that starts with "The key" or "The value". */
  final String problem;
  @SuppressWarnings("ImmutableEnumChecker") // never modified
  private final byte[][] prefixes;

  StoredEncoding(Operand operand, String problem, String... hexPrefixes) {
    this.operand = operand;
    this.problem = problem;
    this.prefixes = Arrays.stream(hexPrefixes).map(HexFormat.of()::parseHex).toArray(byte[][]::new);
  }

  /** @param size the size of the key or value, or -1 if it is null */
  static StoredEncoding of(byte[] bytes, int at, int size, List<Header> headers, boolean isKey,
      IntPredicate isRegistered) {
    if (size <= 0) {
      return PLAIN;
    }
    for (StoredEncoding encoding : ALL) {
      for (byte[] prefix : encoding.prefixes) {
        if (bytes[at] == prefix[0]
            && Arrays.equals(prefix, 0, prefix.length, bytes, at, at + Math.min(size, prefix.length))) {
          return encoding;
        }
      }
    }
    if (startsLikeObject(bytes, at, at + size)) {
      return JsonSyntax.of(bytes, at, at + size) == JsonSyntax.OTHER ? MALFORMED_JSON : PLAIN;
    }
    if (WireFormat.hasHeader(headers, isKey)) { // with a JSON Schema, the payload is plain JSON
      return JsonSyntax.of(bytes, at, at + size) == JsonSyntax.OTHER ? SCHEMA : PLAIN;
    }
    int id = bytes[at] == 0 && size >= WireFormat.PREFIX_BYTES ? ByteBuffer.wrap(bytes).getInt(at + 1) : 0;
    return id > 0 && (id <= MAX_FOREIGN_ID || isRegistered.test(id)) ? SCHEMA : PLAIN;
  }

  private static boolean startsLikeObject(byte[] bytes, int from, int end) {
    int at = from;
    for (char expected : new char[] {'{', '"'}) {
      while (at < end && Character.isWhitespace(bytes[at])) {
        at++;
      }
      if (at == end || bytes[at++] != expected) {
        return false;
      }
    }
    return true;
  }
}
