package io.ottla.common.text;

import java.util.Collection;
import java.util.Optional;

/** Suggests the known name that is closest to a mistyped name, by Levenshtein distance. */
public final class NearestName {
  private NearestName() {
  }

  /** Returns the name with the smallest edit distance to {@code wrong}. On a tie, returns the first such name. */
  public static String of(String wrong, Collection<String> names) {
    String best = names.iterator().next();
    int bestDistance = Integer.MAX_VALUE;
    for (String name : names) {
      int distance = distance(wrong, name);
      if (distance < bestDistance) {
        best = name;
        bestDistance = distance;
      }
    }
    return best;
  }

  /**
   * Returns the nearest name if the difference is small enough to be a typo: at most three edits, or fewer for a short
   * name.
   */
  public static Optional<String> ofTypo(String wrong, Collection<String> names) {
    String nearest = of(wrong, names);
    return distance(wrong, nearest) <= Math.clamp(wrong.length() / 4, 1, 3) ? Optional.of(nearest) : Optional.empty();
  }

  public static int distance(String left, String right) {
    int[] row = new int[right.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 1; i <= left.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= right.length(); j++) {
        int substitute = diagonal + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substitute, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[right.length()];
  }
}
