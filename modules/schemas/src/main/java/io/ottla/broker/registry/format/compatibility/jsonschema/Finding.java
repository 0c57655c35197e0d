package io.ottla.broker.registry.format.compatibility.jsonschema;

import io.ottla.broker.registry.format.Incompatibility;
import java.util.List;
import java.util.stream.Stream;

/** One reason why the reader may reject a value of the writer, at a location in the reader. */
record Finding(Location at, String rule, String message) {
  static List<Finding> of(Location at, String rule, String message) {
    return List.of(new Finding(at, rule, message));
  }

  static List<Finding> undecided(Location owner, String keyword) {
    return of(owner.child(keyword), "UNDECIDED", "the keyword '" + keyword + "' or a keyword that it depends on has "
        + "changed, and the registry cannot determine whether the reader accepts all values of the writer");
  }

  /** Concatenates two lists, up to the number of findings that are reported. */
  static List<Finding> concat(List<Finding> first, List<Finding> second) {
    if (second.isEmpty() || first.size() >= Incompatibility.MAX_REPORTED) {
      return first;
    }
    return first.isEmpty() ? second
        : Stream.concat(first.stream(), second.stream()).limit(Incompatibility.MAX_REPORTED).toList();
  }
}
