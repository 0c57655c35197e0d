package io.ottla.broker.records.fetch;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import io.ottla.formats.json.JsonSyntax;
import io.ottla.formats.text.Utf8;
import java.io.IOException;

/** Recognizes JSON in stored records. */
public final class StoredJson {
  /** Parses stored record values, with relaxed limits so that any valid JSON can be returned as JSON. */
  private static final JsonFactory LENIENT = JsonFactory.builder()
      .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(10_000)
          .maxNumberLength(Integer.MAX_VALUE).maxNameLength(Integer.MAX_VALUE).maxStringLength(Integer.MAX_VALUE)
          .build())
      .streamWriteConstraints(StreamWriteConstraints.defaults()).disable(JsonFactory.Feature.CHARSET_DETECTION).build();

  private StoredJson() {
  }

  /** Returns whether a range of stored bytes is exactly one JSON value in UTF-8. */
  public static boolean isJson(byte[] stored, int from, int to) {
    JsonSyntax syntax = Utf8.invalidAt(stored, from, to) < 0 ? JsonSyntax.of(stored, from, to) : JsonSyntax.OTHER;
    if (syntax != JsonSyntax.DEEP) {
      return syntax == JsonSyntax.VALUE;
    }
    try (JsonParser parser = LENIENT.createParser(stored, from, to - from)) {
      if (parser.nextToken() == null) {
        return false;
      }
      parser.skipChildren();
      parser.finishToken();
      return parser.nextToken() == null;
    } catch (IOException | IllegalStateException e) {
      return false;
    }
  }
}
