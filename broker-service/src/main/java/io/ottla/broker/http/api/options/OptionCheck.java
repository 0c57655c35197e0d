package io.ottla.broker.http.api.options;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.TailType;
import io.ottla.broker.http.api.Warnings;
import io.swagger.v3.oas.annotations.Hidden;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import org.springframework.web.util.UriTemplate;

/**
 * Adds a {@code Warning} header for each query parameter, option header or body that the request's route ignores. It
 * never rejects a request. It runs before the handler, so error responses and streams also have the warnings.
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
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
    if (request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE) instanceof String path) {
      check(path, hasBody(request), request, response);
    }
    return true;
  }

  /**
   * Checks a request that bypasses Spring MVC. Such a route takes a body unless it is a read.
   *
   * @param path the route's path as it is declared, such as {@code /topics/{topic}}
   */
  public void check(String path, HttpServletRequest request, HttpServletResponse response) {
    check(path, request.getMethod().equals("GET") && hasBody(request), request, response);
  }

  private void check(String path, boolean hasBody, HttpServletRequest request, HttpServletResponse response) {
    boolean hasHeaders = OptionHeaders.mayBePresent(request);
    if (!hasBody && !hasHeaders && request.getQueryString() == null) {
      return;
    }
    String method = request.getMethod().equals("HEAD") ? "GET" : request.getMethod();
    RouteOptions plain = options(method, path);
    if (plain == null) {
      return;
    }
    RouteOptions tail = options(method, path + "/"); // see TailsController
    Target target = tail != null && Accept.preferredTail(request, path.contains("{partition}")) != null
        ? new Target(method, path, tail, plain, "It does not apply to a live tail.")
        : new Target(method, path, plain, tail,
            "It applies only to a live tail, which needs Accept: " + TailType.SSE + " or " + TailType.LINES + ".");
    OptionWarnings warnings = new OptionWarnings(response);
    if (hasHeaders) {
      checkHeaders(target, request, warnings);
    }
    if (request.getQueryString() != null) {
      request.getParameterMap().forEach((name, values) -> checkParameter(target, name, values, warnings));
    }
    warnings.finish();
    if (hasBody && !target.options().takesBody()) {
      Warnings.add(response, "The request body has no effect. " + (target.options().query().isEmpty()
          ? "This request takes no body."
          : "Use the query parameters " + String.join(", ", target.options().query().keySet()) + "."));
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

  private void checkHeaders(Target target, HttpServletRequest request, OptionWarnings warnings) {
    RouteOptions twin = target.twin();
    for (String name : Collections.list(request.getHeaderNames())) {
      if (OptionHeaders.isIgnored(name, target.options(), request)) {
        warnings.add(OptionWarnings.HEADER, capitalized(name), () -> twin != null && twin.headers().contains(name)
            ? target.twinAdvice()
            : OptionAdvice.find(OptionWarnings.HEADER, name, target.options(), pathParts(target))
                .orElseGet(() -> OptionHeaders.advice(name, target.options())));
      }
    }
  }

  private void checkParameter(Target target, String name, String[] values, OptionWarnings warnings) {
    RouteOptions options = target.options();
    RouteOptions twin = target.twin();
    Option foreign = options.foreign(name);
    if (options.query().containsKey(name)) {
      if (values.length > 1 && !options.isRepeatable(name) && Arrays.stream(values).distinct().count() > 1) {
        warnings.add("repeated " + OptionWarnings.PARAMETER, name, () -> "Only the first value counts.");
      }
    } else if (foreign == null) {
      warnings.add(OptionWarnings.PARAMETER, name, () -> twin != null && twin.query().containsKey(name)
          ? target.twinAdvice()
          : OptionAdvice.find(OptionWarnings.PARAMETER, name, options, pathParts(target))
              .orElseGet(() -> OptionAdvice.listParameters(options)));
    } else if (foreign.parse(values[0]) == null) {
      warnings.add(OptionWarnings.PARAMETER, name,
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

  /** Some clients send every empty body in chunks, but without a type. */
  private static boolean hasBody(HttpServletRequest request) {
    long length = request.getContentLengthLong();
    return length < 0 ? request.getContentType() != null && request.getHeader("Transfer-Encoding") != null
        : length > EMPTY_JSON_BYTES;
  }

  /** Restores the usual spelling of a header's name, which the server may have converted to lower case. */
  private static String capitalized(String name) {
    char[] letters = name.toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (i == 0 || letters[i - 1] == '-') {
        letters[i] = Character.toUpperCase(letters[i]);
      }
    }
    return new String(letters);
  }
}
