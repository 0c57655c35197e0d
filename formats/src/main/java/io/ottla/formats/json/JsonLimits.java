package io.ottla.formats.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;

/**
 * How far JSON may go in a key or a value, the same over REST and on the command line. Far above what people send; the
 * parsers reject duplicate names in an object, which the REST API allows only inside values.
 */
public final class JsonLimits {
  /** Deepest nesting of a value. */
  public static final int MAX_DEPTH = 1000;
  /** Longest number, in characters. */
  public static final int MAX_NUMBER_LENGTH = 1000;
  /** Longest name of a member, in bytes. */
  public static final int MAX_NAME_LENGTH = 50_000;

  /** Up to this many characters a parser has a text in one piece, and gives it without a copy. */
  public static final int SHORT_TEXT = 4_000;

  private JsonLimits() {
  }

  /**
   * Parsers that enforce the limits on UTF-8.
   *
   * @param envelope levels of nesting around the value
   */
  public static JsonFactory parsers(int envelope) {
    return JsonFactory.builder()
        .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH + envelope)
            .maxNumberLength(MAX_NUMBER_LENGTH).maxNameLength(MAX_NAME_LENGTH).maxStringLength(Integer.MAX_VALUE)
            .build())
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).disable(JsonFactory.Feature.CHARSET_DETECTION).build();
  }
}
