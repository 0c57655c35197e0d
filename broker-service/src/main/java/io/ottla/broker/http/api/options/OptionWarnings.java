package io.ottla.broker.http.api.options;

import io.ottla.broker.http.api.UnknownNames;
import io.ottla.broker.http.api.Warnings;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Writes the {@code Warning} headers for the options of one request that have no effect. Only the first few options get
 * advice, which bounds the work and the headers. A warning never has an option's value, which may be a secret.
 */
final class OptionWarnings {
  static final String PARAMETER = "query parameter";
  static final String HEADER = "header";
  static final String FIELD = "field";
  private static final int MAX_ADVISED = 3;

  private final HttpServletResponse response;
  private final List<String> others = new ArrayList<>();
  private int advised;

  OptionWarnings(HttpServletResponse response) {
    this.response = response;
  }

  /** @param advice returns whole sentences */
  void add(String kind, String name, Supplier<String> advice) {
    if (advised == MAX_ADVISED) {
      others.add(name);
      return;
    }
    advised++;
    Warnings.add(response, UnknownNames.noEffect(kind, name, advice.get()));
  }

  /** Names the options that got no advice. */
  void finish() {
    if (!others.isEmpty()) {
      Warnings.add(response, "These options also have no effect: " + UnknownNames.quoted(others) + ".");
    }
  }
}
