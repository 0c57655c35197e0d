package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.records.decode.DecodeMode;
import io.ottla.broker.records.decode.DecodedPage;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.decode.Decodings;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.jspecify.annotations.Nullable;

/** The query parameter {@code decode}, which every route that returns records accepts. */
public final class DecodeParameter {
  public static final String NAME = "decode";

  /** The OpenAPI description of the parameter. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = NAME, in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "Whether keys and values with a schema id are decoded to JSON. By default, the format `auto` "
          + "decodes the records of a typed topic.")
  public @interface Described {}

  private DecodeParameter() {
  }

  /** Returns the parameter, or null if it is absent. */
  public static @Nullable Boolean of(HttpServletRequest request) {
    return QueryParameters.text(request, NAME) == null ? null : QueryParameters.flag(request, NAME, false);
  }

  /** Returns the mode that the parameter selects in this format. */
  public static DecodeMode mode(HttpServletRequest request, EmbeddedFormat format) {
    Boolean decode = of(request);
    boolean requested = Boolean.TRUE.equals(decode);
    return switch (format) {
      case AUTO -> DecodeMode.of(decode);
      case JSON, TEXT -> requested ? DecodeMode.ALWAYS : DecodeMode.NEVER;
      case BINARY -> requested ? DecodeMode.DETECT : DecodeMode.NEVER;
      case AVRO -> DecodeMode.AVRO;
      case PROTOBUF -> DecodeMode.PROTOBUF;
      case JSONSCHEMA -> DecodeMode.JSON_SCHEMA;
    };
  }

  /** Returns the mode in which a filter tests records. A format that shows the stored bytes does not affect it. */
  public static DecodeMode forFilter(HttpServletRequest request, EmbeddedFormat format) {
    DecodeMode shown = mode(request, format);
    return shown == DecodeMode.NEVER ? DecodeMode.of(of(request)) : shown;
  }

  /** Starts the page of a read, which the user's quota also limits. Returns null if the topic is not decoded. */
  static @Nullable DecodedPage page(Decoding decoding, String topic, int maxBytes, HttpServletRequest request) {
    if (!decoding.appliesTo(topic)) {
      return null;
    }
    return decoding.page(AuthenticationFilter.context(request).usage().limitRead(maxBytes), ApiFilter.memory(request));
  }

  /** Returns the decoding of a request, with the ACLs of its client. */
  public static Decoding decoding(Decodings decodings, HttpServletRequest request, EmbeddedFormat format) {
    return decodings.forReader(AuthenticationFilter.context(request).caller(), mode(request, format));
  }
}
