package io.ottla.formats.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * A dotted path to a field of a JSON value. A dot separates the names of nested objects, or is part of a name such as
 * {@code service.name}. If several fields match, the most deeply nested one wins, and among those the last.
 */
public record FieldPath(String dotted) {
  /** Converts the value at the parser's current token, and leaves the parser at that value's last token. */
  @FunctionalInterface
  public interface KeyReader {
    byte[] read(JsonParser json);
  }

  /** A field that matches the path. */
  public static final class Match {
    private final int depth;
    private final byte @Nullable [] key;

    private Match(int depth, byte @Nullable [] key) {
      this.depth = depth;
      this.key = key;
    }

    /** Returns the field's value as a key, or null if the field is null. */
    public byte @Nullable [] key() {
      return key;
    }
  }

  /** Searches the value at the current token and advances to its last token. Returns null if no field matches. */
  public @Nullable Match find(JsonParser json, KeyReader reader) {
    return find(json, reader, 0, 0);
  }

  /** @param at the index of the first character of the path that remains to be matched */
  private @Nullable Match find(JsonParser json, KeyReader reader, int at, int depth) {
    if (at > dotted.length()) {
      return new Match(depth, json.currentToken() == JsonToken.VALUE_NULL ? null : reader.read(json));
    }
    if (json.currentToken() != JsonToken.START_OBJECT) {
      json.skipChildren();
      return null;
    }
    Match best = null;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      json.nextToken();
      int end = at + name.length();
      if (dotted.startsWith(name, at) && (end == dotted.length() || dotted.charAt(end) == '.')) {
        Match match = find(json, reader, end + 1, depth + 1);
        best = match != null && (best == null || match.depth >= best.depth) ? match : best;
      } else {
        json.skipChildren();
      }
    }
    return best;
  }
}
