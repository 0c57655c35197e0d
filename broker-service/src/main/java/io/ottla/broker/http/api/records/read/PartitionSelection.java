package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.QueryParameters;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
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

  /** Returns the sorted partitions, or an empty list for all. A value that is not a list of numbers is reported. */
  static List<Integer> of(HttpServletRequest request, HttpServletResponse response) {
    List<Integer> selected = parse(request);
    String text = QueryParameters.text(request, NAME);
    if (selected.isEmpty() && text != null && !text.isEmpty()) {
      QueryParameters.warn(response, NAME,
          "It must be at most " + MAX_PARTITIONS + " partition numbers, separated by commas.");
    }
    return selected;
  }

  /** Returns the text that continues the query of the link to the next page. */
  static String linkSuffix(HttpServletRequest request) {
    List<Integer> selected = parse(request);
    return selected.isEmpty() ? ""
        : selected.stream().map(String::valueOf).collect(Collectors.joining(",", "&" + NAME + "=", ""));
  }

  private static List<Integer> parse(HttpServletRequest request) {
    String text = QueryParameters.text(request, NAME);
    return text == null || !LIST.matcher(text).matches() ? List.of()
        : Stream.of(text.split(",", -1)).map(Integer::valueOf).sorted().distinct().toList();
  }
}
