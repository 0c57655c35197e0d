package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.QueryParameters;
import io.ottla.common.error.ErrorCode;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The query parameter {@code partition}, which limits a read or a tail of a topic to some partitions. */
public final class PartitionSelection {
  private static final String NAME = "partition";
  /** The list must fit into the header {@code Link}. */
  private static final int MAX_PARTITIONS = 100;
  private static final Pattern LIST = Pattern.compile("\\d{1,9}(,\\d{1,9}){0," + (MAX_PARTITIONS - 1) + "}");

  /** The OpenAPI description of the parameter. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = NAME, in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "Only these partitions, separated by commas. `offset` may then also be a number or `-N`.")
  public @interface Described {}

  private PartitionSelection() {
  }

  /** Returns the sorted partitions, or an empty list for all. */
  static List<Integer> of(HttpServletRequest request) {
    String text = QueryParameters.text(request, NAME);
    if (text == null || text.isEmpty()) {
      return List.of();
    }
    if (!LIST.matcher(text).matches()) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'partition' must be at most " + MAX_PARTITIONS
          + " partition numbers, separated by commas. Omit it to read all partitions.");
    }
    return Stream.of(text.split(",", -1)).map(Integer::valueOf).sorted().distinct().toList();
  }

  /** Returns the text that continues the query of the link to the next page. */
  static String linkSuffix(HttpServletRequest request) {
    List<Integer> selected = of(request);
    return selected.isEmpty() ? ""
        : selected.stream().map(String::valueOf).collect(Collectors.joining(",", "&" + NAME + "=", ""));
  }
}
