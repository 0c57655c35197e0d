package io.ottla.broker.http.api;

import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import org.springframework.http.HttpHeaders;

/** Writes {@code Warning} headers with the code 299. */
public final class Warnings {
  /** Proxies reject a response whose headers exceed a few kilobytes. */
  private static final int MAX_LENGTH = 1_000;

  private Warnings() {
  }

  public static void add(HttpServletResponse response, String text) {
    response.addHeader(HttpHeaders.WARNING, value(text));
  }

  public static HttpHeaders headers(List<String> texts) {
    HttpHeaders headers = new HttpHeaders();
    texts.forEach(text -> headers.add(HttpHeaders.WARNING, value(text)));
    return headers;
  }

  /** Formats a header value. The text may hold client input, so unsafe characters become {@code ?}. */
  private static String value(String text) {
    String bounded = text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "...";
    return "299 - \"" + bounded.replaceAll("[^ -~]|[\"\\\\]", "?") + '"';
  }
}
