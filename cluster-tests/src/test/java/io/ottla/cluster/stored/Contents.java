package io.ottla.cluster.stored;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The expected contents of a stored cluster. The README of the samples describes the fields.
 *
 * @param level the metadata level at which the cluster was killed
 */
record Contents(int level, Map<String, String> records, Map<String, String> passwords, List<Exchange> reads,
    List<Exchange> writes, Map<String, List<String>> deliveries) {
  /**
   * A request to the REST API, and the fields that its response must have.
   *
   * @param request the method and the path, separated by a space
   * @param atSource whether the request goes to the source of the cluster's mirrors
   * @param body is sent unchanged, because an idempotency key belongs to the exact bytes
   */
  record Exchange(String request, boolean atSource, @Nullable Map<String, String> headers, @Nullable String body,
      int status, @Nullable JsonNode response) {
    String method() {
      return request.substring(0, request.indexOf(' '));
    }

    String path() {
      return request.substring(request.indexOf(' ') + 1);
    }
  }
}
