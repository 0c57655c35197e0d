package io.ottla.common.http;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Handles one request on the internal server. It runs on its own virtual thread and may block. */
@FunctionalInterface
public interface InternalHandler {
  /**
   * Reads the request and writes the whole response. The server converts an
   * {@link io.ottla.common.error.OttlaException} into an {@link io.ottla.common.wire.ErrorReply} with the matching HTTP
   * status.
   */
  void handle(HttpServletRequest request, HttpServletResponse response) throws IOException;
}
