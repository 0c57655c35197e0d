package io.ottla.cli.bench;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;

/** How keys and values are written in a request or an answer. */
public enum RecordFormat {
  BINARY,
  JSON;

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  String mediaType() {
    return "application/vnd.kafka." + word() + ".v2+json";
  }

  /** A JSON text as this format embeds it. */
  String embed(String json) {
    return this == JSON ? json
        : "\"" + Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8)) + "\"";
  }
}
