package io.ottla.broker.http.api.v2;

import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.HttpHeaders;

/** Writes {@code Warning} headers with the code 299. */
final class Warnings {
  private Warnings() {
  }

  /**
   * Adds a warning. The text may contain a client's input: characters that a quoted string cannot hold unescaped become
   * {@code ?}.
   */
  static void add(HttpServletResponse response, String text) {
    response.addHeader(HttpHeaders.WARNING, "299 - \"" + text.replaceAll("[^ -~]|[\"\\\\]", "?") + '"');
  }
}
