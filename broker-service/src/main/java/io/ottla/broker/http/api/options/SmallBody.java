package io.ottla.broker.http.api.options;

import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.JsonInput;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.formats.json.JsonDefaults;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads the body of a request whose route declares none. */
final class SmallBody {
  /** A long poll holds the body's memory while it waits. */
  static final int MAX_BYTES = 1024;
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final BodyReader BODIES = new BodyReader(MAX_BYTES);

  private SmallBody() {
  }

  /** Returns the body's JSON object, which is empty for a blank body or {@code null}, or nothing for any other body. */
  static Optional<JsonNode> read(HttpServletRequest request) throws IOException {
    if (request.getContentLengthLong() <= 0 && request.getHeader("Transfer-Encoding") == null) {
      return Optional.of(JSON.createObjectNode());
    }
    try {
      JsonNode body = JsonInput.<@Nullable JsonNode>read(BODIES.read(request), JSON::readTree);
      return body == null || body.isNull() ? Optional.of(JSON.createObjectNode())
          : Optional.of(body).filter(JsonNode::isObject);
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.BUSY || e.code() == ErrorCode.CLIENT_TOO_SLOW) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
