package io.ottla.broker.http.api.options;

import io.ottla.common.text.NearestName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the option of a route that a client meant by a misspelled or misplaced name. */
final class OptionAdvice {
  private static final int MAX_NAME_LENGTH = 80;
  /** A shorter name is one edit away from unrelated names. */
  private static final int MIN_TYPO_LENGTH = 3;
  /** The {@linkplain #stem stems} of the names that this API and others have for the same option. */
  private static final List<List<String>> SYNONYMS =
      List.of(List.of("maxrecords", "maxhits", "limit", "max", "pagesize", "count", "maxmessages"),
          List.of("timeout", "wait", "maxwait"), List.of("offset", "from", "start"), List.of("q", "query", "filter"),
          List.of("lease", "visibilitytimeout"), List.of("partition", "partitionid"),
          List.of("producerseq", "producersequence"), List.of("dryrun", "validateonly"));

  private OptionAdvice() {
  }

  /**
   * Returns a sentence with the right spelling or place of an option, if the route has one that resembles the name.
   *
   * @param kind the place of the name, as in {@link IgnoredOptions}
   * @param pathParts the parts of the URL's path that replace an option, by the option's name
   */
  static Optional<String> find(String kind, String name, RouteOptions route, Map<String, String> pathParts) {
    if (name.length() > MAX_NAME_LENGTH) {
      return Optional.empty();
    }
    Map<String, String> byStem = new LinkedHashMap<>();
    route.query().keySet().forEach(one -> byStem.putIfAbsent(stem(one),
        kind.equals(IgnoredOptions.HEADER) ? "Use the query parameter '" + one + "'." : didYouMean(one)));
    route.headers().forEach(one -> {
      if (kind.equals(IgnoredOptions.HEADER)) {
        byStem.put(stem(one), didYouMean(one));
      } else {
        byStem.putIfAbsent(stem(one), "Use the header '" + one + "'.");
      }
    });
    route.fields().forEach((one, array) -> byStem.putIfAbsent(stem(one),
        "Use the field '" + one + "' " + (array.isEmpty() ? "in the body." : "in each element of '" + array + "'.")));
    pathParts.forEach((one, path) -> byStem.putIfAbsent(stem(one), "Put the " + one + " in the path: " + path));
    return nearest(stem(name), byStem.keySet()).map(byStem::get);
  }

  /** Returns the advice for a query parameter that resembles no option of the route. */
  static String listParameters(RouteOptions route) {
    return route.query().isEmpty() ? "This request takes no query parameters."
        : "This request takes " + String.join(", ", route.query().keySet()) + ".";
  }

  private static String didYouMean(String name) {
    return "Did you mean '" + name + "'?";
  }

  private static Optional<String> nearest(String stem, Set<String> known) {
    List<String> equivalent = new ArrayList<>(List.of(stem));
    SYNONYMS.stream().filter(names -> names.contains(stem)).forEach(equivalent::addAll);
    return equivalent.stream().filter(known::contains).findFirst()
        .or(() -> known.isEmpty() || stem.length() < MIN_TYPO_LENGTH ? Optional.empty() : typoOf(stem, known));
  }

  /** Two swapped letters count as two edits, which is more than {@link NearestName#ofTypo} allows in a short name. */
  private static Optional<String> typoOf(String stem, Set<String> known) {
    return NearestName.ofTypo(stem, known).or(() -> known.stream()
        .filter(one -> one.length() == stem.length() && NearestName.distance(one, stem) == 2
            && one.chars().sum() == stem.chars().sum())
        .findFirst());
  }

  /** Reduces {@code Record-Delay}, {@code X-Record-Delay-Ms}, {@code delay_ms} and {@code delayMs} to one word. */
  private static String stem(String name) {
    return name.toLowerCase(Locale.ROOT)
        .replaceFirst("^(x-)?(re[a-z]{3,5}[-_](?=(key|time|tomb|del|part))|record)?", "")
        .replaceAll("[^a-z0-9]", "").replaceFirst("(?<=.)ms$", "");
  }
}
