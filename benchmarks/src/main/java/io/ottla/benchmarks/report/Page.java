package io.ottla.benchmarks.report;

import java.util.List;
import java.util.regex.Pattern;

/** A Markdown page with generated sections, each between {@code <!-- begin NAME -->} and {@code <!-- end NAME -->}. */
public record Page(String text) {
  private static final Pattern BEGIN = Pattern.compile("(?m)^<!-- begin (\\S+) -->$");

  /** Returns the names of the sections, in the order of the page. */
  public List<String> names() {
    return BEGIN.matcher(text).results().map(match -> match.group(1)).toList();
  }

  String section(String name) {
    return text.substring(start(name), end(name));
  }

  /** Returns a copy in which one section has new content. The blank lines keep the markers out of a table. */
  Page with(String name, String content) {
    return new Page(text.substring(0, start(name)) + "\n" + content.strip() + "\n\n" + text.substring(end(name)));
  }

  private int start(String name) {
    String marker = "<!-- begin " + name + " -->\n";
    return find(marker, 0) + marker.length();
  }

  private int end(String name) {
    return find("<!-- end " + name + " -->", start(name));
  }

  private int find(String marker, int from) {
    int at = text.indexOf(marker, from);
    if (at < 0 || at != text.lastIndexOf(marker)) {
      throw new IllegalArgumentException("The page must have the marker " + marker.strip() + " exactly once.");
    }
    return at;
  }
}
