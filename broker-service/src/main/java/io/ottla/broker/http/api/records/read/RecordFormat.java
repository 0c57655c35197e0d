package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.records.decode.Decodings;
import jakarta.servlet.http.HttpServletRequest;
import java.util.function.Predicate;

/**
 * How a response represents keys and values. A request that names a REST proxy's media type gets that proxy's
 * representation on every topic. Other requests follow each topic's {@code key.format}.
 *
 * @param textKeys returns whether the keys of a topic are text
 */
public record RecordFormat(EmbeddedFormat embedded, boolean forProxyClient, Predicate<String> textKeys) {
  public static RecordFormat of(HttpServletRequest request, EmbeddedFormat embedded, Decodings decodings) {
    return new RecordFormat(embedded, Accept.namesProxyType(request), decodings::hasTextKeys);
  }

  /** Returns the format that can represent every record. */
  public RecordFormat auto() {
    return new RecordFormat(EmbeddedFormat.AUTO, forProxyClient, textKeys);
  }

  /** Returns whether a key of the topic is a string even if its bytes are valid JSON. */
  boolean hasStringKeys(String topic) {
    return (embedded == EmbeddedFormat.AUTO || (embedded == EmbeddedFormat.JSON && !forProxyClient))
        && textKeys.test(topic);
  }

  /** Returns whether each record declares its base64, which a produce request in JSON would otherwise take as text. */
  boolean declaresBase64() {
    return embedded == EmbeddedFormat.BINARY && !forProxyClient;
  }
}
