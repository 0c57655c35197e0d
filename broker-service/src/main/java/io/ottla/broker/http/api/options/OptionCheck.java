package io.ottla.broker.http.api.options;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.TailType;
import io.ottla.common.error.ErrorCode;
import io.swagger.v3.oas.annotations.Hidden;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import org.springframework.web.util.UriTemplate;
import tools.jackson.databind.JsonNode;

/**
 * Finds the query parameters, option headers and bodies that a request's route ignores. A route that deletes or
 * administers rejects such a request (see {@link Strictness}), and the others add a {@code Warning} header. The check
 * runs before the handler, so a rejected request changes nothing, and errors and streams also have the warnings.
 */
public final class OptionCheck implements HandlerInterceptor {
  private static final String TOPIC = "/topics/{topic}";
  /** The length of {@code {}}, which many clients send with every request. */
  private static final int EMPTY_JSON_BYTES = 2;

  private final SingletonSupplier<Map<Route, Method>> handlers;

  private record Route(String method, String path) {}

  /** @param mapping is resolved by the first request that has options */
  public OptionCheck(Supplier<RequestMappingHandlerMapping> mapping) {
    handlers = SingletonSupplier.of(() -> handlers(mapping.get()));
  }

  private static Map<Route, Method> handlers(RequestMappingHandlerMapping mapping) {
    Map<Route, Method> handlers = new HashMap<>();
    mapping.getHandlerMethods().forEach((info, handler) -> {
      if (!handler.getMethod().isAnnotationPresent(Hidden.class)) {
        info.getMethodsCondition().getMethods().forEach(method -> info.getPatternValues()
            .forEach(path -> handlers.put(new Route(method.name(), path), handler.getMethod())));
      }
    });
    return handlers;
  }

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
      throws IOException {
    if (request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE) instanceof String path) {
      check(path, true, request, response);
    }
    return true;
  }

  /**
   * Checks a request that bypasses Spring MVC. Such a route takes a body unless it is a read.
   *
   * @param path the route's path as it is declared, such as {@code /topics/{topic}}
   */
  public void check(String path, HttpServletRequest request, HttpServletResponse response) throws IOException {
    check(path, request.getMethod().equals("GET"), request, response);
  }

  private void check(String path, boolean checksBody, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    boolean hasBody = checksBody
        && (request.getContentLengthLong() > EMPTY_JSON_BYTES || request.getHeader("Transfer-Encoding") != null);
    boolean hasSemicolon = request.getRequestURI().indexOf(';') >= 0;
    boolean hasHeaders = OptionHeaders.mayBePresent(request);
    if (!hasBody && !hasHeaders && !hasSemicolon && request.getQueryString() == null) {
      return;
    }
    String method = request.getMethod().equals("HEAD") ? "GET" : request.getMethod();
    RouteOptions plain = options(method, path);
    if (plain == null) {
      return;
    }
    if (hasSemicolon && plain.isStrict()) {
      // Spring drops the rest of the segment as a path parameter, which would select another resource.
      throw ErrorCode.INVALID_REQUEST.exception("A semicolon in the path must be encoded as %3B.");
    }
    RouteOptions tail = options(method, path + "/"); // see TailsController
    Target target = tail != null && Accept.preferredTail(request, path.contains("{partition}")) != null
        ? new Target(method, path, tail, plain, "It does not apply to a live tail.")
        : new Target(method, path, plain, tail,
            "It applies only to a live tail, which needs Accept: " + TailType.SSE + " or " + TailType.LINES + ".");
    IgnoredOptions ignored = new IgnoredOptions(target.options(), response);
    if (hasHeaders) {
      checkHeaders(target, request, ignored);
    }
    if (request.getQueryString() != null) {
      request.getParameterMap().forEach((name, values) -> checkParameter(target, name, values, ignored));
    }
    ignored.finish();
    if (hasBody && !target.options().takesBody() && hasContent(request, target.options())) {
      ignored.addBody(target.options().query().isEmpty()
          ? "This request takes no body."
          : "Use the query parameters " + String.join(", ", target.options().query().keySet()) + ".");
    }
  }

  /**
   * The route of a request.
   *
   * @param twin the options of the route that another {@code Accept} header selects at the same URL, or null
   * @param twinAdvice the advice for an option that only the twin has
   */
  private record Target(String method, String path, RouteOptions options, @Nullable RouteOptions twin,
      String twinAdvice) {}

  private @Nullable RouteOptions options(String method, String path) {
    Method handler = handlers.obtain().get(new Route(method, path));
    return handler == null ? null : RouteOptions.of(handler);
  }

  private void checkHeaders(Target target, HttpServletRequest request, IgnoredOptions ignored) {
    RouteOptions twin = target.twin();
    for (String name : Collections.list(request.getHeaderNames())) {
      if (OptionHeaders.isIgnored(name, target.options(), request)) {
        Supplier<String> advice = () -> twin != null && twin.headers().contains(name)
            ? target.twinAdvice()
            : OptionAdvice.find(IgnoredOptions.HEADER, name, target.options(), pathParts(target))
                .orElseGet(() -> OptionHeaders.advice(name, target.options()));
        if (OptionHeaders.isSafeguard(name)) {
          ignored.add(IgnoredOptions.HEADER, capitalized(name), advice);
        } else {
          ignored.warn(IgnoredOptions.HEADER, capitalized(name), advice);
        }
      }
    }
  }

  private void checkParameter(Target target, String name, String[] values, IgnoredOptions ignored) {
    RouteOptions options = target.options();
    RouteOptions twin = target.twin();
    Option foreign = options.foreign(name);
    if (options.query().containsKey(name)) {
      if (values.length > 1 && !options.isRepeatable(name) && Arrays.stream(values).distinct().count() > 1) {
        ignored.add("repeated " + IgnoredOptions.PARAMETER, name, () -> "Only the first value counts.");
      }
    } else if (foreign == null) {
      ignored.add(IgnoredOptions.PARAMETER, name, () -> twin != null && twin.query().containsKey(name)
          ? target.twinAdvice()
          : OptionAdvice.find(IgnoredOptions.PARAMETER, name, options, pathParts(target))
              .orElseGet(() -> OptionAdvice.listParameters(options)));
    } else if (foreign.parse(values[0]) == null) {
      ignored.warn(IgnoredOptions.PARAMETER, name,
          () -> "Ottla supports only the value " + String.join(" or ", foreign.allowed()) + ".");
    }
  }

  /** Maps each variable of the route's path, and of the same route for one partition, to the path that has it. */
  private Map<String, String> pathParts(Target target) {
    Map<String, String> parts = new HashMap<>();
    new UriTemplate(target.path()).getVariableNames().forEach(name -> parts.put(name, target.path()));
    String narrower = target.path().replace(TOPIC, TOPIC + "/partitions/{partition}");
    if (target.path().contains(TOPIC) && options(target.method(), narrower) != null) {
      parts.put("partition", narrower);
    }
    return parts;
  }

  /** Only a strict route reads the body to find out. Some clients send every empty body in chunks, without a type. */
  private static boolean hasContent(HttpServletRequest request, RouteOptions route) throws IOException {
    return route.isStrict() ? SmallBody.read(request).filter(JsonNode::isEmpty).isEmpty()
        : request.getContentLengthLong() > 0 || request.getContentType() != null;
  }

  /** Restores the usual spelling of a header's name, which the server may have converted to lower case. */
  private static String capitalized(String name) {
    char[] letters = name.toLowerCase(Locale.ROOT).toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (i == 0 || letters[i - 1] == '-') {
        letters[i] = Character.toUpperCase(letters[i]);
      }
    }
    return new String(letters);
  }
}
