package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.records.filter.RecordFilter;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.Parameters;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The query parameters {@code filter}, {@code text} and {@code key}, which select the records of a read or a tail. */
public final class FilterParameters {
  /** The header of a response that has only the matching records. */
  public static final String APPLIED = "Filter-Applied";
  private static final String FILTER = "filter";
  private static final String TEXT = "text";
  private static final String KEY = "key";

  /** The OpenAPI description. It comes last, because generated clients pass parameters by position. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameters({
      @Parameter(name = FILTER, in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
          description = "Returns only the records that match this filter, such as `key = \"a\" or value.amount > 10`. "
              + "The position also moves past the others. The response then has the header `Filter-Applied: true`."),
      @Parameter(name = TEXT, in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
          description = "Like `filter`, for the records that have this text in the key, the value or a header, in any "
              + "case."),
      @Parameter(name = KEY, in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
          description = "Like `filter`, for the records whose key is this text, or a JSON string with this text.")})
  public @interface Described {}

  private FilterParameters() {
  }

  /** Returns the filter that combines the parameters, or null if the request has none of them. */
  public static @Nullable RecordFilter of(HttpServletRequest request) {
    String filter = QueryParameters.text(request, FILTER);
    String text = QueryParameters.text(request, TEXT);
    String key = QueryParameters.text(request, KEY);
    return filter == null && text == null && key == null ? null
        : RecordFilter.parseStrictly(Objects.requireNonNullElse(filter, "")).andContains(text).andKey(key);
  }

  /** Returns the text that continues the query of the link to the next page. */
  static String linkSuffix(HttpServletRequest request) {
    StringBuilder suffix = new StringBuilder();
    for (String name : List.of(FILTER, TEXT, KEY)) {
      String value = QueryParameters.text(request, name);
      if (value != null) {
        suffix.append('&').append(name).append('=').append(URLEncoder.encode(value, StandardCharsets.UTF_8));
      }
    }
    return suffix.toString();
  }
}
