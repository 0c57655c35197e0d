package io.ottla.broker.records.filter;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the terms of one filter that are valid, but often match other records than their author expects. */
final class FilterMistakes {
  /** The characters for all names of a warning, which must fit in a response header. */
  private static final int MAX_LISTED_LENGTH = 480;

  private final Set<String> words = new LinkedHashSet<>();
  private final Set<String> lowerCaseHeaders = new LinkedHashSet<>();

  void unquotedWord(String word) {
    words.add(word);
  }

  void headerName(String name) {
    if (name.chars().anyMatch(c -> c >= 'A' && c <= 'Z')) {
      lowerCaseHeaders.add(name.toLowerCase(Locale.ROOT));
    }
  }

  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (!words.isEmpty()) {
      warnings.add("The filter searches the text of the value for each unquoted word: " + listed(words)
          + ". To test a field, compare it, as in value.urgent = true or header.type != null. To search for text, put "
          + "it in double quotes.");
    }
    if (!lowerCaseHeaders.isEmpty()) {
      warnings.add("The filter has a header name with capitals, and header names are case-sensitive. The broker stores "
          + "the names of HTTP headers in lower case, so for such records, write " + listed(lowerCaseHeaders) + ".");
    }
    return List.copyOf(warnings);
  }

  private static String listed(Set<String> names) {
    int longest = MAX_LISTED_LENGTH / names.size();
    return names.stream().map(name -> name.length() <= longest ? name : name.substring(0, longest) + "...")
        .collect(Collectors.joining("', '", "'", "'"));
  }
}
