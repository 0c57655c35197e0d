package io.ottla.broker.queue.webhook;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.queue.Webhook;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates the custom request headers of a subscription. The values are secrets, so no error contains one. */
public final class CustomHeaders {
  static final int MAX_HEADERS = 20;
  /** The limit for all names and values of one subscription. Many servers reject larger request heads. */
  static final int MAX_CHARACTERS = 8192;

  private static final Pattern NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]{1,128}");
  /** The headers that control the connection or the framing, and those that the broker derives from the record. */
  private static final Set<String> RESERVED = Set.of("connection", "content-encoding", "content-length",
      "content-type", "delivery-count", "expect", "host", "http2-settings", "keep-alive", "te", "trailer",
      "transfer-encoding", "upgrade");
  private static final List<String> RESERVED_PREFIXES = List.of("ce-", "proxy-", "record-", "webhook-");

  private CustomHeaders() {
  }

  /** @throws OttlaException INCOMPLETE_REQUEST if a header is invalid or reserved, or a limit is exceeded */
  public static List<Webhook.Header> parse(Map<String, String> given) {
    if (given.size() > MAX_HEADERS) {
      throw invalid("has " + given.size() + " headers, and the limit is " + MAX_HEADERS);
    }
    List<Webhook.Header> headers = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    long characters = 0;
    for (Map.Entry<String, String> header : given.entrySet()) {
      String name = header.getKey();
      String value = header.getValue();
      requireValidName(name, headers.size() + 1);
      if (!seen.add(name.toLowerCase(Locale.ROOT))) {
        throw invalid("has " + name + " twice. Header names ignore case");
      }
      if (value == null || !value.equals(value.strip()) || value.chars().anyMatch(c -> c < ' ' || c > '~')) {
        throw invalid("has an invalid value for " + name + ". Use printable ASCII without a space at either end");
      }
      characters += name.length() + value.length();
      headers.add(new Webhook.Header(name, value));
    }
    if (characters > MAX_CHARACTERS) {
      throw invalid("has " + characters + " characters in names and values, and the limit is " + MAX_CHARACTERS);
    }
    return headers;
  }

  /** Returns the headers of a backup, which have no values. */
  public static List<Webhook.Header> withoutValues(List<String> names) {
    Map<String, String> blank = new LinkedHashMap<>();
    names.forEach(name -> blank.put(Objects.requireNonNullElse(name, ""), ""));
    return parse(blank).stream().map(header -> new Webhook.Header(header.name(), null)).toList();
  }

  private static void requireValidName(String name, int position) {
    if (!NAME.matcher(name).matches()) { // the text may be a whole header line, including its value
      throw invalid("has an invalid name at position " + position + ". Use an HTTP token of up to 128 characters");
    }
    String canonical = name.toLowerCase(Locale.ROOT).replace('_', '-'); // CGI and WSGI servers treat both alike
    if (RESERVED.contains(canonical) || RESERVED_PREFIXES.stream().anyMatch(canonical::startsWith)) {
      throw invalid("cannot set " + name + ", because the broker controls this header");
    }
  }

  private static OttlaException invalid(String problem) {
    return ErrorCode.INCOMPLETE_REQUEST.exception("'headers' " + problem + ".");
  }
}
