package io.ottla.broker.http.api;

import io.ottla.formats.security.Digests;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The request fingerprint of the IETF draft for {@code Idempotency-Key}: a hash of everything that determines the
 * records. It does not depend on the broker, the path prefix or the content encoding. Fingerprints are stored in logs,
 * so the hash of a given request must never change.
 */
final class Fingerprint {
  private final MessageDigest hash;

  private Fingerprint() {
    hash = Digests.sha256();
  }

  /** @param body the decompressed body */
  static long of(HttpServletRequest request, ProduceRoute route, @Nullable Integer partition, byte[] body) {
    Fingerprint parts = new Fingerprint();
    parts.add(route.id());
    parts.add(partition == null ? null : partition.toString());
    parts.add(mediaType(request));
    if (route == ProduceRoute.ENVELOPE || route == ProduceRoute.ANY_BODY || route == ProduceRoute.ATOMIC_WRITE) {
      parts.add(Boolean.toString(QueryParameters.flag(request, "text_keys", false)));
    }
    if (route == ProduceRoute.ANY_BODY) {
      parts.add(QueryParameters.text(request, "split"));
      parts.add(QueryParameters.text(request, "key_field"));
      parts.addRecordHeaders(request);
      parts.addPresent(request, "skip_invalid", "dead_letter_topic", "store_headers");
    }
    parts.addPresent(request, "key_schema_id", "key_message", "value_schema_id", "value_message");
    if (route == ProduceRoute.ENVELOPE) {
      parts.addPresent(request, "encode");
    }
    parts.add(null);
    return ByteBuffer.wrap(parts.hash.digest(body)).getLong();
  }

  private static String mediaType(HttpServletRequest request) {
    String type = Objects.requireNonNullElse(request.getContentType(), "");
    int parameters = type.indexOf(';');
    return (parameters < 0 ? type : type.substring(0, parameters)).strip().toLowerCase(Locale.ROOT);
  }

  /**
   * Adds parameters only if they are present, which leaves the hash of other requests unchanged. The values of the
   * headers in {@code store_headers} are left out, because webhook providers sign each retry again.
   */
  private void addPresent(HttpServletRequest request, String... parameters) {
    for (String name : parameters) {
      if (QueryParameters.text(request, name) != null) {
        add(name);
        add(String.join(",", request.getParameterValues(name)));
      }
    }
  }

  private void addRecordHeaders(HttpServletRequest request) {
    TreeSet<String> names = new TreeSet<>();
    for (String name : Collections.list(request.getHeaderNames())) {
      String lower = name.toLowerCase(Locale.ROOT);
      if (lower.startsWith("record-") || lower.startsWith("ce-")) {
        names.add(lower);
      }
    }
    for (String name : names) {
      for (String value : Collections.list(request.getHeaders(name))) {
        add(name);
        add(value);
      }
    }
  }

  /** Adds a text with its length, so that the boundaries between the parts are unambiguous. */
  private void add(@Nullable String text) {
    hash.update((text == null ? "-" : text.length() + ":" + text).getBytes(StandardCharsets.UTF_8));
  }
}
