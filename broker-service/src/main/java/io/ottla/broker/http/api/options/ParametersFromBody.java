package io.ottla.broker.http.api.options;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.JsonInput;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.QueryOrBody;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;

/**
 * Gives a {@link QueryOrBody} route that declares no body a request whose query parameters include the body's fields.
 * The route accepts any body, so a body that cannot be applied is reported instead of rejected.
 */
public final class ParametersFromBody implements HandlerMethodArgumentResolver {
  /** A long poll holds the body's memory while it waits. */
  private static final int MAX_BYTES = 1024;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final BodyReader bodies = new BodyReader(MAX_BYTES);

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
    OptionWarnings warnings = new OptionWarnings(response);
    Map<String, String> added = new HashMap<>();
    for (Map.Entry<String, JsonNode> field : read(request, response).properties()) {
      String value =
          field.getValue().isNull() ? null : value(field.getKey(), field.getValue(), route, request, warnings);
      if (value != null) {
        added.put(field.getKey(), value);
      }
    }
    warnings.finish();
    return new WithParameters(request, added);
  }

  /** Returns the body's object, or an empty object if the body is empty or something else. */
  private JsonNode read(HttpServletRequest request, HttpServletResponse response) throws IOException {
    try {
      JsonNode body = JsonInput.<@Nullable JsonNode>read(bodies.read(request), JSON::readTree);
      if (body == null || body.isObject()) {
        return Objects.requireNonNullElseGet(body, JSON::createObjectNode);
      }
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.BUSY || e.code() == ErrorCode.CLIENT_TOO_SLOW) {
        throw e;
      }
    }
    Warnings.add(response, "The request body has no effect. It must be a JSON object of at most " + MAX_BYTES
        + " bytes, whose fields are named like the query parameters.");
    return JSON.createObjectNode();
  }

  /** Returns the value of the query parameter that a field stands for, or null if the field does not apply. */
  private static @Nullable String value(String name, JsonNode field, RouteOptions route, HttpServletRequest request,
      OptionWarnings warnings) {
    Option option = route.query().get(name);
    if (option == null) {
      warnings.add(OptionWarnings.FIELD, name, () -> OptionAdvice.find(OptionWarnings.FIELD, name, route, Map.of())
          .orElseGet(() -> OptionAdvice.listParameters(route)));
      return null;
    }
    Object inBody = option.parse(field.asText());
    String inQuery = QueryParameters.text(request, name);
    if (inBody == null) {
      warnings.add(OptionWarnings.FIELD, name, option::requirement);
    } else if (inQuery == null) {
      return inBody.toString();
    } else if (!inBody.equals(option.parse(inQuery))) {
      warnings.add(OptionWarnings.FIELD, name, () -> "The query has another value, which takes precedence.");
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
