package io.ottla.broker.http.api.group;

import java.util.List;
import org.springframework.http.HttpHeaders;

/** Writes {@code Warning} headers with the code 299. */
final class Warnings {
  private Warnings() {
  }

  /** Formats a {@code Warning} header value. The text may hold client input, so unsafe characters become {@code ?}. */
  static String value(String text) {
    return "299 - \"" + text.replaceAll("[^ -~]|[\"\\\\]", "?") + '"';
  }

  static HttpHeaders headers(List<String> texts) {
    HttpHeaders headers = new HttpHeaders();
    texts.forEach(text -> headers.add(HttpHeaders.WARNING, value(text)));
    return headers;
  }
}
