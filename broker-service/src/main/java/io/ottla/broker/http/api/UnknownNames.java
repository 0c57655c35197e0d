package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.text.NearestName;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Detects misspelled field names, and quotes names from a request for messages and headers. */
public final class UnknownNames {
  private static final int MAX_EDITS = 2;
  private static final int MAX_LENGTH = 80;
  private static final int MAX_LISTED = 10;

  private UnknownNames() {
  }

  /** Returns the known name that differs from {@code name} only in case, separators and at most two letters. */
  public static Optional<String> misspellingOf(String name, List<String> known) {
    return name.length() > MAX_LENGTH
        ? Optional.empty()
        : known.stream().filter(one -> NearestName.distance(letters(name), letters(one)) <= MAX_EDITS).findFirst();
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[._\\-\\s]", "");
  }

  /** Returns the 400 error for an unknown field, and suggests the intended name if the field looks misspelled. */
  public static OttlaException rejected(String name, List<String> known, String advice) {
    return ErrorCode.MALFORMED_BODY.exception("Unknown field " + quoted(List.of(name)) + ". "
        + misspellingOf(name, known).map(meant -> "Did you mean '" + meant + "'?").orElse(advice));
  }

  /**
   * Returns the warning for an option that a request ignores.
   *
   * @param kind such as {@code query parameter}
   */
  public static String noEffect(String kind, String name, String advice) {
    return "The " + kind + " " + quoted(List.of(name)) + " has no effect. " + advice;
  }

  /** Lists names in quotes. The result has a bounded length, however many and however long the names are. */
  public static String quoted(Collection<String> names) {
    String listed = names.stream().limit(MAX_LISTED)
        .map(name -> "'" + (name.length() > MAX_LENGTH ? name.substring(0, MAX_LENGTH) + "..." : name) + "'")
        .collect(Collectors.joining(", "));
    return names.size() > MAX_LISTED ? listed + " and " + (names.size() - MAX_LISTED) + " more" : listed;
  }
}
