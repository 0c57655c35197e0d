package io.ottla.cli.bench;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;

/** The embedded format of keys and values in a request or response. */
public enum RecordFormat {
  BINARY,
  JSON;

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  String mediaType() {
    return "application/vnd.kafka." + word() + ".v2+json";
  }

  /** Encodes JSON text as a key or value of a request: unchanged for JSON, and as a Base64 string for BINARY. */
  String embed(String json) {
    return this == JSON ? json
        : "\"" + Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8)) + "\"";
  }
}
