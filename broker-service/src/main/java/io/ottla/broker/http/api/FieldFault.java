package io.ottla.broker.http.api;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What is wrong with a field of a request body, and what to write instead. */
public final class FieldFault {
  private static final SnakeCaseStrategy NAMES = new SnakeCaseStrategy();
  /** Fields that hold more than one value. */
  private static final Map<String, String> COMPOSED = Map.of("configs", "an array of objects with 'name' and 'value'",
      "data", "an array of objects with 'name' and 'value'", "reassignments", "an array", "offsets", "an array",
      "replicas_assignments",
      "an object of broker ids by partition");
  /** Said of what should be a list of brokers. */
  public static final String NO_BROKERS =
      "The brokers of a partition must be an array of their ids, such as [101, 102].";

  /** Said of what should be a broker in such a list. */
  public static final String NO_BROKER_ID = "A broker id must be a whole number, without quotation marks.";

  private FieldFault() {
  }

  /** @throws OttlaException if null means nothing for a field of the body itself */
  static void refuseNull(@Nullable String field) {
    switch (field) {
      case "data", "reassignments" ->
          throw ErrorCode.MALFORMED_BODY.exception("'" + field + "' must be " + COMPOSED.get(field) + ".");
      case "replicas" -> throw ErrorCode.MALFORMED_BODY.exception(NO_BROKERS);
      case "election_type" -> throw ErrorCode.MALFORMED_BODY.exception("'election_type' must be PREFERRED or UNCLEAN.");
      case null, default -> {
        // as if it were absent
      }
    }
  }

  static String describe(JsonMappingException fault) {
    if (fault instanceof UnrecognizedPropertyException unknown) {
      return "Unknown field '" + unknown.getPropertyName() + "'; there " + fields(unknown.getReferringClass());
    }
    List<JsonMappingException.Reference> path = fault.getPath();
    if (path.isEmpty()) {
      return "The request body must be an object.";
    }
    JsonMappingException.Reference last = path.getLast();
    Class<?> wanted = fault instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : Object.class;
    if (last.getFieldName() == null) {
      String list = path.get(path.size() - 2).getFieldName();
      return wanted == Integer.class
          ? NO_BROKER_ID
          : "An element of '" + list + "' must be an object"
              + (COMPOSED.getOrDefault(list, "").endsWith("'value'") ? " with 'name' and 'value'." : ".");
    }
    String field = last.getFieldName();
    if (COMPOSED.containsKey(field)) {
      return "'" + field + "' must be " + COMPOSED.get(field) + ".";
    }
    return List.class.isAssignableFrom(wanted)
        ? NO_BROKERS
        : "'" + field + "' must be " + (wanted == Integer.class || wanted == Long.class
            ? "a whole number, without quotation marks."
            : wanted == Boolean.class ? "true or false, without quotation marks." : "a string.");
  }

  private static String fields(Class<?> body) {
    List<String> names = Arrays.stream(body.getRecordComponents()).map(one -> NAMES.translate(one.getName())).toList();
    return names.size() == 1
        ? "is only '" + names.getFirst() + "'."
        : names.stream().collect(Collectors.joining("', '", "are '", "'."));
  }
}
