package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.formats.json.JsonLimits;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/** Translates Jackson's exceptions to messages that state what is wrong, where, and what to send instead. */
public final class JsonErrors {
  /** Matches the unexpected character or token in Jackson's message. */
  private static final Pattern FOUND = Pattern
      .compile(
          "(?s)(?:Unexpected character \\(.*?\\(code (?<code>\\d+)|(?:Unrecognized|Non-standard) token "
              + "'(?<word>.*?)').*");

  /** For error messages: the expected form of each array or object field, by field name. */
  private static final Map<String, String> COMPOSED = Map.of("configs", "an array of objects with 'name' and 'value'",
      "data", "an array of objects with 'name' and 'value'", "reassignments", "an array", "offsets", "an array",
      "receipts", "an array of strings", "retry_ms", "an array of whole numbers", "positions",
      "an array of whole numbers",
      "replicas_assignments",
      "an object of broker ids by partition");
  public static final String NO_BROKERS =
      "The brokers of a partition must be an array of their ids, such as [101, 102].";

  public static final String NO_BROKER_ID = "A broker id must be a whole number, without quotation marks.";

  private JsonErrors() {
  }

  static String describe(JacksonException e) {
    if (e instanceof DatabindException field) {
      return switch (e.getCause()) {
        case JacksonException cause -> describe(cause);
        case OttlaException cause -> String.valueOf(cause.getMessage());
        case null, default -> describeField(field);
      };
    }
    TokenStreamLocation location = e.getLocation();
    return describeSyntax(e, location == null ? "" : at(location.getLineNr(), location.getColumnNr()));
  }

  /** Describes a parser's error at this position, for a parser that has read only a part of the body. */
  public static String describe(JacksonException e, int line, int column) {
    return describeSyntax(e, at(line, column));
  }

  private static String describeSyntax(JacksonException e, String at) {
    String message = String.valueOf(e.getOriginalMessage());
    if (e instanceof StreamConstraintsException) {
      return "The JSON body exceeds a limit (" + JsonLimits.MAX_DEPTH + " levels, numbers of "
          + JsonLimits.MAX_NUMBER_LENGTH + " characters, names of " + JsonLimits.MAX_NAME_LENGTH + ")" + at + ".";
    }
    if (e instanceof InputCoercionException) {
      return "A number is out of range" + at + ".";
    }
    if (message.startsWith("Duplicate Object property")) {
      return "A name occurs twice in one object" + at + ".";
    }
    return "Malformed JSON" + at + cause(message) + ".";
  }

  private static String at(int line, int column) {
    return " at line " + line + ", column " + column;
  }

  private static String cause(String message) {
    if (message.startsWith("Unexpected end-of-input")) {
      return ": unexpected end of input";
    }
    if (message.startsWith("Illegal unquoted character")) {
      return ": a string contains an unescaped line break or other control character";
    }
    Matcher found = FOUND.matcher(message);
    if (!found.matches()) {
      return "";
    }
    return ": " + (found.group("code") == null
        ? "'" + found.group("word") + "'"
        : character(Integer.parseInt(found.group("code")))) + " is not expected";
  }

  private static String character(int code) {
    if (code == 0xFEFF) {
      return "a byte order mark (U+FEFF)";
    }
    boolean isVisible = code > ' ' && !Character.isISOControl(code) && !Character.isSpaceChar(code);
    return isVisible ? "'" + Character.toString(code) + "'" : "the invisible character U+%04X".formatted(code);
  }

  /** Rejects an explicit null for the top-level fields that do not allow it. */
  static void rejectNull(@Nullable String field) {
    switch (field) {
      case "data", "reassignments" ->
          throw ErrorCode.MALFORMED_BODY.exception("'" + field + "' must be " + COMPOSED.get(field) + ".");
      case "replicas" -> throw ErrorCode.MALFORMED_BODY.exception(NO_BROKERS);
      case "election_type" -> throw ErrorCode.MALFORMED_BODY.exception("'election_type' must be PREFERRED or UNCLEAN.");
      case null, default -> {
        // null is treated as an absent field
      }
    }
  }

  private static String describeField(DatabindException fault) {
    if (fault instanceof UnrecognizedPropertyException unknown) {
      return "Unknown field '" + unknown.getPropertyName() + "'; there " + fields(unknown.getReferringClass());
    }
    List<JacksonException.Reference> path = fault.getPath();
    if (path.isEmpty()) {
      return "The request body must be an object.";
    }
    JacksonException.Reference last = path.getLast();
    Class<?> wanted = fault instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : Object.class;
    if (last.getPropertyName() == null) {
      String list = path.get(path.size() - 2).getPropertyName();
      if (COMPOSED.getOrDefault(list, "").matches(".*(strings|numbers)")) {
        return "'" + list + "' must be " + COMPOSED.get(list) + ".";
      }
      return wanted == Integer.class
          ? NO_BROKER_ID
          : "An element of '" + list + "' must be an object"
              + (COMPOSED.getOrDefault(list, "").endsWith("'value'") ? " with 'name' and 'value'." : ".");
    }
    String field = last.getPropertyName();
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
    List<String> names = Arrays.stream(body.getRecordComponents()).map(ApiJson::fieldName).toList();
    return names.size() == 1
        ? "is only '" + names.getFirst() + "'."
        : names.stream().collect(Collectors.joining("', '", "are '", "'."));
  }
}
