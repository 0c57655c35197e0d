package io.ottla.formats.json;

import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * The limits for JSON in a key or value, shared by the REST API and the CLI. They are far above typical input. The
 * parsers reject duplicate member names, which the REST API allows only inside values.
 */
public final class JsonLimits {
  /** The maximum nesting depth of a value. */
  public static final int MAX_DEPTH = 1000;
  /** The maximum length of a number, in characters. */
  public static final int MAX_NUMBER_LENGTH = 1000;
  /** The maximum length of a member name, in bytes. */
  public static final int MAX_NAME_LENGTH = 50_000;

  /** Up to this many characters, a parser holds a string in one buffer and can return it without a copy. */
  public static final int SHORT_TEXT = 4_000;

  private JsonLimits() {
  }

  /** Returns a factory of UTF-8 parsers that enforce the limits on a value nested {@code envelope} levels deep. */
  public static JsonFactory parsers(int envelope) {
    return JsonDefaults.factory()
        .streamReadConstraints(
            JsonDefaults.readLimits().maxNestingDepth(MAX_DEPTH + envelope).maxStringLength(Integer.MAX_VALUE).build())
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).disable(JsonFactory.Feature.CHARSET_DETECTION).build();
  }
}
