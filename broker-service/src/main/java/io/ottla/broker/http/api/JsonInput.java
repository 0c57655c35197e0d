package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.formats.json.JsonLimits;
import io.ottla.formats.text.Utf8;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.DupDetector;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadContext;

/** Parses JSON from clients strictly, in UTF-8 and within {@link JsonLimits}. */
public final class JsonInput {
  /** The number of JSON levels that enclose a record's value in a produce request: object, array, object. */
  private static final int ENVELOPE = 3;
  private static final JsonFactory STRICT = JsonLimits.parsers(ENVELOPE);

  private JsonInput() {
  }

  @FunctionalInterface
  public interface Reading<T extends @Nullable Object> {
    /** Reads the body. The parser is positioned before the first token. */
    T read(JsonParser parser);
  }

  /** Reads a request body, and throws MALFORMED_BODY if it is not JSON or exceeds a limit. */
  public static <T extends @Nullable Object> T read(byte[] body, Reading<T> reading) {
    if (!Utf8.isValid(body)) {
      throw ErrorCode.MALFORMED_BODY.exception("The body is not valid UTF-8.");
    }
    try (JsonParser parser = STRICT.createParser(ObjectReadContext.empty(), body)) {
      T result = reading.read(parser);
      if (parser.nextToken() != null) {
        throw ErrorCode.MALFORMED_BODY.exception("The body has unexpected content after the end of the JSON value.");
      }
      return result;
    } catch (JacksonException e) {
      throw ErrorCode.MALFORMED_BODY.exception(JsonErrors.describe(e));
    } catch (IllegalStateException e) {
      // The parser reads from an array, so the only remaining cause is its guard against hash collisions of names.
      throw ErrorCode.MALFORMED_BODY.exception("Malformed JSON.");
    }
  }

  /**
   * Skips a value like {@link JsonParser#skipChildren}, but allows duplicate names in it. A record's value is stored as
   * the client wrote it, so only its consumers have to decide what a duplicate name means.
   */
  public static void skipValue(JsonParser parser) {
    if (!parser.currentToken().isStructStart()) {
      return;
    }
    JsonReadContext level = (JsonReadContext) parser.streamReadContext();
    DupDetector detector = level.getDupDetector();
    level.withDupDetector(null);
    while (!parser.nextToken().isStructEnd()) {
      skipValue(parser); // the parser limits the depth
    }
    // Restore duplicate detection, because the parser reuses this context, possibly for a record's key. A context that
    // was created inside a skipped value has no detector yet.
    level.withDupDetector(detector == null ? DupDetector.rootDetector(parser) : detector);
  }
}
