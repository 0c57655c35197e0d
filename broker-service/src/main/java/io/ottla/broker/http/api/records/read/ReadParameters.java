package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.Parameters;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The query parameters that partition reads and whole-topic reads share.
 *
 * @param offset the unparsed {@code offset} parameter, or null
 * @param time the parsed {@code timestamp} parameter, or null
 */
public record ReadParameters(@Nullable String offset, @Nullable OffsetSpec time, int timeoutMs, int maxBytes,
    int minBytes,
    int maxRecords, @Nullable UUID topicId, Isolation isolation) {
  public static final int DEFAULT_MAX_BYTES = 1024 * 1024;
  public static final String MAX_BYTES =
      "The limit for the bytes of keys and values. A response has at least one record if "
          + "one is available.";

  /** The OpenAPI description of the query parameters that mean the same for partition reads and whole-topic reads. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameters({@Parameter(name = "timeout", in = ParameterIn.QUERY, description = "The milliseconds to wait if no "
      + "record is available.",
      schema = @Schema(implementation = Integer.class, minimum = "0", defaultValue = "0")),
      @Parameter(name = "max_bytes", in = ParameterIn.QUERY, description = MAX_BYTES,
          schema = @Schema(implementation = Integer.class, minimum = "1", defaultValue = "1048576")),
      @Parameter(name = "min_bytes", in = ParameterIn.QUERY, description = "Return as soon as this many bytes are "
          + "available.",
          schema = @Schema(implementation = Integer.class, minimum = "1", defaultValue = "1")),
      @Parameter(name = "max_records", in = ParameterIn.QUERY, description = "The limit for the number of records.",
          schema = @Schema(implementation = Integer.class, minimum = "1")),
      @Parameter(name = "topic_id", in = ParameterIn.QUERY, schema = @Schema(implementation = UUID.class),
          description = "The expected ID of the topic, from the header `Topic-Id`. A cursor also contains it. If the "
              + "name now belongs to another topic, the response is 404 (40403).")})
  @interface Described {}

  /** The OpenAPI description of the parameter {@code isolation}. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "isolation", in = ParameterIn.QUERY, description = "With `read_uncommitted`, the response also has "
      + "the records of open and aborted transactions.",
      schema = @Schema(implementation = String.class, defaultValue = "read_committed",
          allowableValues = {"read_committed", "read_uncommitted"}))
  public @interface Isolated {}

  /** The OpenAPI description of the parameter {@code replica}. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "replica", in = ParameterIn.QUERY, description = "With `nearest`, the broker that receives the "
      + "request reads its own replica if that is in sync. The newest records can then be missing for a moment.",
      schema = @Schema(implementation = String.class, defaultValue = "leader", allowableValues = {"leader", "nearest"}))
  public @interface ReplicaChosen {}

  /** The OpenAPI description of the parameter {@code format} in a read that returns an array of records. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "format", in = ParameterIn.QUERY, description = "The encoding of keys and values, unless `Accept` "
      + "excludes it: `auto`, `json`, `text` or `binary`.", schema = @Schema(implementation = String.class))
  public @interface Formatted {}

  /**
   * Returns the format that the parameter {@code format} selects, or else the header {@code Accept}. The default is
   * binary, unless the client requests decoded records.
   */
  static EmbeddedFormat format(HttpServletRequest request, HttpServletResponse response) {
    EmbeddedFormat named = QueryParameters.acceptedFormat(request, response);
    boolean decode = Boolean.TRUE.equals(DecodeParameter.of(request));
    return named == null ? Accept.embedded(request, decode ? EmbeddedFormat.AUTO : EmbeddedFormat.BINARY) : named;
  }

  static ReadParameters of(HttpServletRequest request, HttpLimits limits) {
    String timestamp = request.getParameter("timestamp");
    return new ReadParameters(request.getParameter("offset"),
        timestamp == null ? null : new OffsetSpec.AtTime(QueryParameters.timestamp(timestamp)),
        QueryParameters.number(request, "timeout", 0, 0, limits.maxPollWaitMs()),
        QueryParameters.number(request, "max_bytes", DEFAULT_MAX_BYTES, 1, limits.maxBodyBytes()),
        QueryParameters.number(request, "min_bytes", 1, 1, limits.maxBodyBytes()),
        QueryParameters.number(request, "max_records", Integer.MAX_VALUE, 1, Integer.MAX_VALUE),
        QueryParameters.uuid(request, "topic_id"), QueryParameters.isolation(request));
  }
}
