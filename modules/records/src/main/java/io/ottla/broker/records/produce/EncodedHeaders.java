package io.ottla.broker.records.produce;

import io.ottla.broker.registry.format.WireFormat;
import io.ottla.common.record.Header;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Removes the headers that no longer describe a record after its key or value has been encoded: a media type of the
 * input, and a schema id, which consumers would prefer to the new prefix. Not thread-safe.
 */
final class EncodedHeaders {
  private static final Pattern INPUT_TYPE = Pattern
      .compile("(?is)\\s*(application/json|[^;]*\\+json|text/plain|application/x-www-form-urlencoded)\\s*(;.*)?");

  /** The previous call and its result. The records of a request without an envelope share one list of headers. */
  private List<Header> sent = List.of();
  private boolean keyEncoded;
  private boolean valueEncoded;
  private List<Header> stored = List.of();

  @SuppressWarnings("ReferenceEquality") // only a shared list is worth remembering
  List<Header> of(List<Header> headers, boolean key, boolean value) {
    if (headers.isEmpty() || !(key || value)) {
      return headers;
    }
    if (headers != sent || key != keyEncoded || value != valueEncoded) {
      sent = headers;
      keyEncoded = key;
      valueEncoded = value;
      stored = headers.stream().anyMatch(this::isOutdated)
          ? headers.stream().filter(header -> !isOutdated(header)).toList()
          : headers;
    }
    return stored;
  }

  private boolean isOutdated(Header header) {
    byte[] value = header.value();
    if (header.key().equalsIgnoreCase("content-type")) {
      return valueEncoded && value != null
          && INPUT_TYPE.matcher(new String(value, StandardCharsets.ISO_8859_1)).matches();
    }
    return (keyEncoded && header.key().equals(WireFormat.KEY_HEADER))
        || (valueEncoded && header.key().equals(WireFormat.VALUE_HEADER));
  }
}
