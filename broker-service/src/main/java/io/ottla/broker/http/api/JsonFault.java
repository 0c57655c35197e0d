package io.ottla.broker.http.api;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import io.ottla.common.error.OttlaException;
import io.ottla.formats.json.JsonLimits;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What is wrong with JSON that the parser refused, and where, in words for the person who wrote it. */
final class JsonFault {
  /** How Jackson names the character or word that it stumbled over. */
  private static final Pattern FOUND = Pattern
      .compile(
          "(?s)(?:Unexpected character \\(.*?\\(code (?<code>\\d+)|(?:Unrecognized|Non-standard) token "
              + "'(?<word>.*?)').*");

  private JsonFault() {
  }

  static String describe(JsonProcessingException e) {
    if (e instanceof JsonMappingException field) {
      return switch (e.getCause()) {
        case JsonProcessingException cause -> describe(cause);
        case OttlaException cause -> String.valueOf(cause.getMessage());
        case null, default -> FieldFault.describe(field);
      };
    }
    String message = String.valueOf(e.getOriginalMessage());
    if (e instanceof StreamConstraintsException) {
      return "The JSON body exceeds a limit (" + JsonLimits.MAX_DEPTH + " levels, numbers of "
          + JsonLimits.MAX_NUMBER_LENGTH + " characters, names of " + JsonLimits.MAX_NAME_LENGTH + ")" + at(e) + ".";
    }
    if (e instanceof InputCoercionException) {
      return "A number is out of range" + at(e) + ".";
    }
    if (message.startsWith("Duplicate field")) {
      return "A name occurs twice in one object" + at(e) + ".";
    }
    return "Malformed JSON" + at(e) + cause(message) + ".";
  }

  private static String at(JsonProcessingException e) {
    JsonLocation location = e.getLocation();
    return location == null ? "" : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
  }

  private static String cause(String message) {
    if (message.startsWith("Unexpected end-of-input")) {
      return ": it breaks off";
    }
    if (message.startsWith("Illegal unquoted character")) {
      return ": a line break or another control character stands in a string, where it must be escaped";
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
    boolean isVisible = code > ' ' && !Character.isISOControl(code) && !Character.isSpaceChar(code);
    return isVisible ? "'" + Character.toString(code) + "'" : "the invisible character U+%04X".formatted(code);
  }
}
