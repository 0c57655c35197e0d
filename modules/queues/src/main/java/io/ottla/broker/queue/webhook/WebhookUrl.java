package io.ottla.broker.queue.webhook;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a subscription's URL.
 *
 * @param host a name or an address, without brackets
 * @param authority the value of the {@code Host} header
 * @param target the path and query of the request, percent-encoded
 */
public record WebhookUrl(boolean secure, String host, int port, String authority, String target) {
  private static final int MAX_LENGTH = 2048;
  /** {@link URI} rejects host names with underscores, which are common for containers. */
  private static final Pattern AUTHORITY = Pattern.compile("(\\[[\\p{XDigit}:.]+]|[\\w.-]+)(?::(\\d{1,5}))?");

  /** A host that ends in a decimal or hexadecimal number is an IPv4 address, as in the WHATWG URL Standard. */
  private static final Pattern NUMERIC_HOST = Pattern.compile("(?i)(.*\\.)?(\\d+|0x\\p{XDigit}*)\\.?");
  private static final Pattern DOTTED_DECIMAL = Pattern.compile("(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}");

  /** @throws OttlaException DESTINATION_NOT_ALLOWED unless the text is an HTTP or HTTPS URL without credentials */
  public static WebhookUrl parse(String text) {
    if (text.length() > MAX_LENGTH) {
      throw notAllowed("it has more than " + MAX_LENGTH + " characters");
    }
    URI uri;
    try {
      uri = new URI(new URI(text).toASCIIString());
    } catch (URISyntaxException e) {
      throw notAllowed("it is malformed (" + e.getReason() + ")");
    }
    boolean secure = "https".equalsIgnoreCase(uri.getScheme());
    if (!secure && !"http".equalsIgnoreCase(uri.getScheme())) {
      throw notAllowed("its scheme is neither https nor http");
    }
    String authority = Objects.requireNonNullElse(uri.getRawAuthority(), "");
    Matcher parts = AUTHORITY.matcher(authority);
    if (!parts.matches()) {
      throw notAllowed(authority.contains("@") ? "it contains a user name" : "it has no valid host");
    }
    // Resolvers disagree about the other forms: 0177.0.0.1 is a loopback address to some, and public to others.
    if (NUMERIC_HOST.matcher(parts.group(1)).matches() && !DOTTED_DECIMAL.matcher(parts.group(1)).matches()) {
      throw notAllowed("an IPv4 address must be four decimal numbers without leading zeros");
    }
    int port = parts.group(2) != null ? Integer.parseInt(parts.group(2)) : secure ? 443 : 80;
    if (port < 1 || port > 65_535) {
      throw notAllowed("its port is not from 1 to 65535");
    }
    return new WebhookUrl(secure, withoutBrackets(parts.group(1)), port, authority,
        (uri.getRawPath().isEmpty() ? "/" : uri.getRawPath())
            + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery()));
  }

  static String withoutBrackets(String host) {
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  static OttlaException notAllowed(String reason) {
    return ErrorCode.DESTINATION_NOT_ALLOWED.exception("The URL is not allowed: " + reason
        + ". The broker setting webhook.allowed.destinations lists the allowed destinations.");
  }
}
