package io.ottla.broker.records.fetch;

import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.json.JsonSyntax;
import io.ottla.formats.text.Utf8;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Recognizes JSON in stored records. */
public final class StoredJson {
  /** Parses stored record values, with relaxed limits so that any valid JSON can be returned as JSON. */
  private static final JsonFactory LENIENT = JsonDefaults.factory()
      .streamReadConstraints(JsonDefaults.readLimits().maxNestingDepth(10_000)
          .maxNumberLength(Integer.MAX_VALUE).maxNameLength(Integer.MAX_VALUE).maxStringLength(Integer.MAX_VALUE)
          .build())
      .disable(JsonFactory.Feature.CHARSET_DETECTION).build();

  private StoredJson() {
  }

  /** Returns whether a range of stored bytes is exactly one JSON value in UTF-8. */
  public static boolean isJson(byte[] stored, int from, int to) {
    JsonSyntax syntax = Utf8.invalidAt(stored, from, to) < 0 ? JsonSyntax.of(stored, from, to) : JsonSyntax.OTHER;
    if (syntax != JsonSyntax.DEEP) {
      return syntax == JsonSyntax.VALUE;
    }
    try (JsonParser parser = LENIENT.createParser(ObjectReadContext.empty(), stored, from, to - from)) {
      if (parser.nextToken() == null) {
        return false;
      }
      parser.skipChildren();
      parser.finishToken();
      return parser.nextToken() == null;
    } catch (JacksonException | IllegalStateException e) {
      return false;
    }
  }
}
