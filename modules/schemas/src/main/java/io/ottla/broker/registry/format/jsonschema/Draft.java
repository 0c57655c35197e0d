package io.ottla.broker.registry.format.jsonschema;

import tools.jackson.databind.JsonNode;

/** The versions of JSON Schema, oldest first. */
enum Draft {
  V4,
  V6,
  V7,
  V2019,
  V2020;

  /** Accepts the common misspellings of a meta-schema's URI. Any other URI means the fallback. */
  static Draft of(JsonNode schema, Draft fallback) {
    String uri = schema.path("$schema").asString("");
    if (uri.contains("/draft-04/")) {
      return V4;
    } else if (uri.contains("/draft-06/")) {
      return V6;
    } else if (uri.contains("/draft-07/")) {
      return V7;
    } else if (uri.contains("/2019-09/")) {
      return V2019;
    }
    return uri.contains("/2020-12/") || uri.contains("//json-schema.org/schema") || uri.contains("/oas/3.1/") ? V2020
        : fallback;
  }

  boolean isAtLeast(Draft other) {
    return compareTo(other) >= 0;
  }
}
