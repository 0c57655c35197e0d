package io.ottla.broker.http.api.records.tail;

import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.TailType;
import io.ottla.broker.http.api.records.read.DecodeParameter;
import io.ottla.broker.http.api.records.read.FilterParameters;
import io.ottla.broker.records.decode.DecodeMode;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.broker.records.tail.TailOptions;
import io.ottla.common.error.ErrorCode;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.Parameters;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The query parameters that all live tails share.
 *
 * @param control whether an NDJSON tail also has ids and events other than records
 * @param filter null to send every record
 * @param tested how the filter decodes records, which does not depend on the format
 */
record TailParameters(TailType type, EmbeddedFormat format, DecodeMode decode, boolean control, TailOptions options,
    @Nullable RecordFilter filter, DecodeMode tested) {
  /** The OpenAPI description of the parameters and the response of every tail. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameters({
      @Parameter(name = "follow", in = ParameterIn.QUERY, example = "false", description = "If false, the tail ends at "
          + "the end offsets that the partitions have when it starts.",
          schema = @Schema(implementation = Boolean.class, defaultValue = "true")),
      @Parameter(name = "max_records", in = ParameterIn.QUERY, description = "The tail ends after this many records.",
          schema = @Schema(implementation = Integer.class, minimum = "1")),
      @Parameter(name = "format", in = ParameterIn.QUERY, description = "The encoding of keys and values: `auto`, "
          + "`json`, `text` or `binary`.", schema = @Schema(implementation = String.class, defaultValue = "auto")),
      @Parameter(name = "keepalive", in = ParameterIn.QUERY, description = "After this many milliseconds without "
          + "data, the broker sends a comment or an empty line.",
          schema = @Schema(implementation = Integer.class, minimum = "1000", defaultValue = "15000")),
      @Parameter(name = "control", in = ParameterIn.QUERY, description = "For NDJSON: whether to also send ids and "
          + "the events other than records.",
          schema = @Schema(implementation = Boolean.class, defaultValue = "false"))})
  @ApiResponse(responseCode = "200", description = "The stream. For server-sent events, an error with status 429 or "
      + "503 is also returned with this status, as one `failure` event.",
      content = {
          @Content(mediaType = TailType.SSE, schema = @Schema(type = "string", description = "Records are events "
              + "without a name. The other events are `position`, `member`, `gap`, `skipped`, `end` and "
              + "`failure`.")),
          @Content(mediaType = TailType.LINES, schema = @Schema(type = "string", description = "One record per line. "
              + "After a failure, the last line is the error."))})
  @interface Described {}

  /** The OpenAPI description of the start parameters that the tails of a partition and of a topic share. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameters({
      @Parameter(name = "timestamp", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
          description = "Instead of `offset`: milliseconds since 1970, or an ISO-8601 time."),
      @Parameter(name = "topic_id", in = ParameterIn.QUERY, schema = @Schema(implementation = UUID.class),
          description = "The expected ID of the topic, from the header `Topic-Id`."),
      @Parameter(name = "Last-Event-ID", in = ParameterIn.HEADER, schema = @Schema(implementation = String.class),
          description = "Resumes after the event with this id. It overrides the start in the URL."),
      @Parameter(name = "last_event_id", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
          description = "Like the header `Last-Event-ID`, which takes precedence.")})
  @interface Resumable {}

  /** The OpenAPI description of the parameter with which polyfills of EventSource resume a stream. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "lastEventId", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "Like `last_event_id`, over which it takes precedence. Polyfills of `EventSource` send it.")
  @interface Polyfilled {}

  static TailParameters of(TailType type, HttpServletRequest request) {
    int maxRecords = QueryParameters.number(request, "max_records", Integer.MAX_VALUE, 1, Integer.MAX_VALUE);
    EmbeddedFormat format = format(request);
    return new TailParameters(type, format, DecodeParameter.mode(request, format),
        QueryParameters.flag(request, "control", false),
        new TailOptions(QueryParameters.flag(request, "follow", true),
            maxRecords == Integer.MAX_VALUE ? TailOptions.UNLIMITED : maxRecords,
            QueryParameters.number(request, "keepalive", 15_000, 1_000, 60_000), QueryParameters.isolation(request),
            QueryParameters.replica(request)),
        FilterParameters.of(request), DecodeParameter.forFilter(request, format));
  }

  /** Returns whether the client receives events other than records. */
  boolean hasEvents() {
    return type == TailType.EVENT_STREAM || control;
  }

  private static EmbeddedFormat format(HttpServletRequest request) {
    String name = Objects.requireNonNullElse(QueryParameters.text(request, "format"), "auto");
    return Optional.ofNullable(EmbeddedFormat.ofShortName(name))
        .orElseThrow(() -> ErrorCode.INVALID_QUERY_PARAMETER
            .exception("Query parameter 'format' must be auto, json, text or binary."));
  }
}
