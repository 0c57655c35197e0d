package io.ottla.broker.http.api.v2;

import java.util.List;
import org.springframework.http.HttpHeaders;

/** Writes {@code Warning} headers with the code 299. */
final class Warnings {
  private Warnings() {
  }

  /**
   * Returns the value of a header. The text may contain a client's input: characters that a quoted string cannot hold
   * unescaped become {@code ?}.
   */
  static String value(String text) {
    return "299 - \"" + text.replaceAll("[^ -~]|[\"\\\\]", "?") + '"';
  }

  static HttpHeaders headers(List<String> texts) {
    HttpHeaders headers = new HttpHeaders();
    texts.forEach(text -> headers.add(HttpHeaders.WARNING, value(text)));
    return headers;
  }
}
