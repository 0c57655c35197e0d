package io.ottla.broker.http.api.options;

import io.ottla.broker.http.api.UnknownNames;
import io.ottla.broker.http.api.Warnings;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reports the options of one request that its route does not apply, with an error or with {@code Warning} headers. Only
 * the first few warnings have advice, which bounds the work and the headers. A report never has an option's value,
 * which may be a secret.
 */
final class IgnoredOptions {
  static final String PARAMETER = "query parameter";
  static final String HEADER = "header";
  static final String FIELD = "field";
  private static final int MAX_ADVISED = 3;

  private final RouteOptions route;
  private final HttpServletResponse response;
  private final List<String> others = new ArrayList<>();
  private int advised;

  IgnoredOptions(RouteOptions route, HttpServletResponse response) {
    this.route = route;
    this.response = response;
  }

  /**
   * Rejects the request if its route is {@linkplain RouteOptions#isStrict strict} or the option would select records,
   * and otherwise adds a warning.
   *
   * @param advice returns whole sentences
   */
  void add(String kind, String name, Supplier<String> advice) {
    if (route.isStrict() || route.isSelector(name)) {
      throw (kind.endsWith(PARAMETER) ? ErrorCode.INVALID_QUERY_PARAMETER : ErrorCode.INVALID_REQUEST)
          .exception(rejection("the " + kind + " " + UnknownNames.quoted(List.of(name)), advice.get()));
    }
    warn(kind, name, advice);
  }

  /** Adds a warning on any route, for an option that cannot have been meant to prevent or limit a change. */
  void warn(String kind, String name, Supplier<String> advice) {
    if (advised == MAX_ADVISED) {
      others.add(name);
      return;
    }
    advised++;
    Warnings.add(response, UnknownNames.noEffect(kind, name, advice.get()));
  }

  /** Reports the request's body, like {@link #add}. */
  void addBody(String advice) {
    if (route.isStrict()) {
      throw ErrorCode.INVALID_REQUEST.exception(rejection("its body", advice));
    }
    Warnings.add(response, "The request body has no effect. " + advice);
  }

  /** Names the options that got no advice. */
  void finish() {
    if (!others.isEmpty()) {
      Warnings.add(response, "These options also have no effect: " + UnknownNames.quoted(others) + ".");
    }
  }

  private static String rejection(String option, String advice) {
    return "The request was rejected, because " + option + " would have no effect. " + advice;
  }
}
