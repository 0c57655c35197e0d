package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.records.produce.Handling;
import jakarta.servlet.http.HttpServletRequest;

/** Selects the {@link Handling} of a body with {@code records}. */
public final class RequestHandling {
  private RequestHandling() {
  }

  /**
   * Ottla's own media type is strict. The CLI and the console also use the media types of the REST proxies, and select
   * their handling with the preference of RFC 7240, which a broker of release 0.4.0 ignores.
   */
  public static Handling of(HttpServletRequest request) {
    if (MediaTypes.essence(request.getContentType()).equals(MediaTypes.JSON)) {
      return Handling.STRICT;
    }
    return switch (request.getHeader("Prefer")) {
      case "handling=strict" -> Handling.STRICT;
      case "handling=lenient" -> Handling.LENIENT;
      case null, default -> Handling.STANDARD;
    };
  }
}
