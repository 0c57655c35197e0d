package io.ottla.broker.http.api.options;

import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.docs.QueryOrBody;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;
import tools.jackson.databind.JsonNode;

/**
 * Gives a {@link QueryOrBody} route that declares no body a request whose query parameters include the body's fields.
 * A body that cannot be applied is reported like any other ignored option.
 */
public final class ParametersFromBody implements HandlerMethodArgumentResolver {
  @Override
  public boolean supportsParameter(MethodParameter parameter) {
    return parameter.getParameterType() == HttpServletRequest.class && parameter.hasMethodAnnotation(QueryOrBody.class)
        && Arrays.stream(parameter.getExecutable().getParameters())
            .noneMatch(argument -> argument.isAnnotationPresent(RequestBody.class));
  }

  @Override
  public Object resolveArgument(MethodParameter parameter, @Nullable ModelAndViewContainer container,
      NativeWebRequest web, @Nullable WebDataBinderFactory binders) throws IOException {
    HttpServletRequest request = Objects.requireNonNull(web.getNativeRequest(HttpServletRequest.class));
    if (request.getContentLengthLong() <= 0 && request.getHeader("Transfer-Encoding") == null) {
      return request;
    }
    HttpServletResponse response = Objects.requireNonNull(web.getNativeResponse(HttpServletResponse.class));
    RouteOptions route = RouteOptions.of(Objects.requireNonNull(parameter.getMethod()));
    IgnoredOptions ignored = new IgnoredOptions(route, response);
    Optional<JsonNode> body = SmallBody.read(request);
    if (body.isEmpty()) {
      ignored.addBody("It must be a JSON object of at most " + SmallBody.MAX_BYTES
          + " bytes, whose fields are named like the query parameters.");
      return request;
    }
    Map<String, String> added = new HashMap<>();
    for (Map.Entry<String, JsonNode> field : body.get().properties()) {
      String value =
          field.getValue().isNull() ? null : value(field.getKey(), field.getValue(), route, request, ignored);
      if (value != null) {
        added.put(field.getKey(), value);
      }
    }
    ignored.finish();
    return new WithParameters(request, added);
  }

  /** Returns the value of the query parameter that a field stands for, or null if the field does not apply. */
  private static @Nullable String value(String name, JsonNode field, RouteOptions route, HttpServletRequest request,
      IgnoredOptions ignored) {
    Option option = route.query().get(name);
    if (option == null) {
      ignored.add(IgnoredOptions.FIELD, name, () -> OptionAdvice.find(IgnoredOptions.FIELD, name, route, Map.of())
          .orElseGet(() -> OptionAdvice.listParameters(route)));
      return null;
    }
    Object inBody = option.parse(field.asString(""));
    String inQuery = QueryParameters.text(request, name);
    if (inBody == null) {
      ignored.add(IgnoredOptions.FIELD, name, option::requirement);
    } else if (inQuery == null) {
      return inBody.toString();
    } else if (!inBody.equals(option.parse(inQuery))) {
      ignored.add(IgnoredOptions.FIELD, name, () -> "The query has another value, which takes precedence.");
    }
    return null;
  }

  /** Overrides the methods that {@link QueryParameters} uses. */
  private static final class WithParameters extends HttpServletRequestWrapper {
    private final Map<String, String> added;

    WithParameters(HttpServletRequest request, Map<String, String> added) {
      super(request);
      this.added = added;
    }

    @Override
    public String getQueryString() {
      return Objects.requireNonNullElse(super.getQueryString(), "");
    }

    @Override
    public @Nullable String getParameter(String name) {
      return added.containsKey(name) ? added.get(name) : super.getParameter(name);
    }
  }
}
