package io.ottla.common.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes names of users from the names in certificates, by Kafka's rules: {@code RULE:pattern/replacement/} with an
 * {@code L} or {@code U} behind it for small or capital letters, or {@code DEFAULT} for the name as it is. The first
 * rule whose pattern matches the whole name counts.
 */
public final class CertificateNames {
  private static final String PART = "((?:\\\\.|[^/\\\\])*)/";
  private static final Pattern RULE = Pattern.compile("\\s*(?:DEFAULT|RULE:" + PART + PART + "([LU]?))\\s*(?:,|$)");

  private final List<Rule> rules = new ArrayList<>();

  private record Rule(Pattern pattern, String replacement, String letters) {}

  /**
   * Reads rules that are separated by commas.
   *
   * @throws IllegalArgumentException when they cannot be understood
   */
  public CertificateNames(String text) {
    Matcher rule = RULE.matcher(text);
    int end = 0;
    while (end < text.length()) {
      if (!rule.find(end) || rule.start() != end) {
        throw new IllegalArgumentException(
            "'" + text.substring(end) + "' is neither DEFAULT nor RULE:pattern/replacement/");
      }
      rules.add(rule.group(1) == null
          ? new Rule(Pattern.compile("(.*)"), "$1", "")
          : new Rule(Pattern.compile(rule.group(1)), rule.group(2), rule.group(3)));
      end = rule.end();
    }
  }

  /** The user whose certificate has this name (RFC 2253), if a rule knows it. */
  public Optional<String> user(String name) {
    for (Rule rule : rules) {
      Matcher match = rule.pattern.matcher(name);
      if (match.matches()) {
        StringBuilder user = new StringBuilder();
        match.appendReplacement(user, rule.replacement);
        return Optional.of(switch (rule.letters) {
          case "L" -> user.toString().toLowerCase(Locale.ROOT);
          case "U" -> user.toString().toUpperCase(Locale.ROOT);
          default -> user.toString();
        });
      }
    }
    return Optional.empty();
  }
}
