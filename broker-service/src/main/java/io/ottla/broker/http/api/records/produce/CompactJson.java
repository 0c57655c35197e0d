package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.JsonInput;
import io.ottla.formats.text.ByteScan;
import java.util.Arrays;
import tools.jackson.core.JsonParser;

/**
 * Extracts a JSON value from a request without its white space. Nothing is re-encoded, so numbers and escapes stay as
 * the client wrote them.
 */
public final class CompactJson {
  private CompactJson() {
  }

  /** Returns the value at the current token, and leaves the parser at its last token. */
  public static byte[] take(JsonParser parser, byte[] body) {
    int from = (int) parser.currentTokenLocation().getByteOffset();
    JsonInput.skipValue(parser);
    parser.finishToken();
    return compact(body, from, (int) parser.currentLocation().getByteOffset());
  }

  /** Copies valid JSON without its insignificant white space. */
  static byte[] compact(byte[] json, int from, int to) {
    byte[] copy = Arrays.copyOfRange(json, from, to);
    int length = compactInPlace(copy, 0);
    return length == copy.length ? copy : Arrays.copyOf(copy, length);
  }

  /** Removes the white space from the valid JSON value at {@code from}, and returns its new end. */
  static int compactInPlace(byte[] json, int from) {
    int out = from;
    int depth = 0;
    for (int i = from; i < json.length; i++) {
      byte b = json[i];
      if (depth == 0 && i > from && (b <= ' ' || b == ',' || b == '}' || b == ']')) {
        break; // the end of a number or a literal (true, false, null)
      }
      if (b == '"') {
        int end = endOfString(json, i);
        if (out < i) {
          System.arraycopy(json, i, json, out, end + 1 - i);
        }
        out += end + 1 - i;
        i = end;
      } else if (b != ' ' && b != '\n' && b != '\r' && b != '\t') {
        json[out++] = b;
        depth += b == '{' || b == '[' ? 1 : b == '}' || b == ']' ? -1 : 0;
      }
      if (depth == 0 && (b == '"' || b == '}' || b == ']')) {
        break;
      }
    }
    return out;
  }

  /** Returns the index of the closing quote, or the length of the body if there is none. */
  static int endOfString(byte[] body, int quote) {
    return endOfString(body, quote, body.length);
  }

  /** Returns the index of the closing quote, or {@code limit} if there is none before it. Reads no further. */
  public static int endOfString(byte[] body, int quote, int limit) {
    int i = ByteScan.escaped(body, quote + 1, limit);
    while (i < limit && body[i] != '"') {
      i = ByteScan.escaped(body, i + (body[i] == '\\' ? 2 : 1), limit);
    }
    return Math.min(i, limit);
  }
}
