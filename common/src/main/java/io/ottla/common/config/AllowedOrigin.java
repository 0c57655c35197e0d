package io.ottla.common.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A CORS origin whose web pages may call a broker.
 *
 * @param listener the name of the listener to which the entry applies, or null for all listeners
 * @param origin the scheme, the host and, unless it is the scheme's default, the port; {@code *} for any origin
 */
public record AllowedOrigin(@Nullable String listener, String origin) {
  private static final Pattern FORM = Pattern.compile("(?:([A-Z]+)=)?(\\*|https?://[^/\\s]+)");

  /** Parses one element of {@code http.cors.allowed.origins}. */
  public static AllowedOrigin valueOf(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("'" + text + "' is not scheme://host, NAME=scheme://host or *");
    }
    return new AllowedOrigin(parts.group(1), parts.group(2));
  }

  boolean appliesTo(Listener at) {
    return listener == null || listener.equals(at.name());
  }
}
