package io.ottla.common.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps a certificate's distinguished name to a user name, using Kafka's principal mapping rules. A rule is either
 * {@code RULE:pattern/replacement/}, optionally followed by {@code L} (lower case) or {@code U} (upper case), or
 * {@code DEFAULT}, which keeps the name unchanged. The first rule whose pattern matches the whole name applies.
 */
public final class CertificateNames {
  private static final String PART = "((?:\\\\.|[^/\\\\])*)/";
  private static final Pattern RULE = Pattern.compile("\\s*(?:DEFAULT|RULE:" + PART + PART + "([LU]?))\\s*(?:,|$)");

  private final List<Rule> rules = new ArrayList<>();

  private record Rule(Pattern pattern, String replacement, String letters) {}

  /** Parses a comma-separated list of rules. Throws {@link IllegalArgumentException} if a rule is malformed. */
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

  /** Returns the user name for a distinguished name (RFC 2253), or an empty value if no rule matches. */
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
