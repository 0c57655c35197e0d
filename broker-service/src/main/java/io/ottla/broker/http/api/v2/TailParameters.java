package io.ottla.broker.http.api.v2;

import io.ottla.broker.gateway.tail.TailOptions;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.TailType;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Arrays;
import java.util.Objects;

/**
 * The query parameters that all live tails share.
 *
 * @param control whether an NDJSON tail also has ids and events other than records
 */
record TailParameters(TailType type, EmbeddedFormat format, boolean control, TailOptions options) {
  static TailParameters of(TailType type, HttpServletRequest request) {
    int maxRecords = QueryParameters.number(request, "max_records", Integer.MAX_VALUE, 1, Integer.MAX_VALUE);
    return new TailParameters(type, format(request), QueryParameters.flag(request, "control", false),
        new TailOptions(QueryParameters.flag(request, "follow", true),
            maxRecords == Integer.MAX_VALUE ? TailOptions.UNLIMITED : maxRecords,
            QueryParameters.number(request, "keepalive", 15_000, 1_000, 60_000)));
  }

  private static EmbeddedFormat format(HttpServletRequest request) {
    String name = Objects.requireNonNullElse(QueryParameters.text(request, "format"), "auto");
    return Arrays.stream(EmbeddedFormat.values()).filter(format -> format.shortName().equals(name)).findFirst()
        .orElseThrow(() -> ErrorCode.INVALID_QUERY_PARAMETER
            .exception("Query parameter 'format' must be auto, json, text or binary."));
  }
}
