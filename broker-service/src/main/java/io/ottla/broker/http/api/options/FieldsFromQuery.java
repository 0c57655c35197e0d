package io.ottla.broker.http.api.options;

import io.ottla.broker.http.api.JsonBodyResolver;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.docs.QueryOrBody;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;

/** Binds the body of a {@link QueryOrBody} route, and fills its absent fields from the query. */
public final class FieldsFromQuery implements HandlerMethodArgumentResolver {
  private final JsonBodyResolver bodies;

  public FieldsFromQuery(JsonBodyResolver bodies) {
    this.bodies = bodies;
  }

  @Override
  public boolean supportsParameter(MethodParameter parameter) {
    return parameter.hasMethodAnnotation(QueryOrBody.class) && bodies.supportsParameter(parameter);
  }

  @Override
  public @Nullable Object resolveArgument(MethodParameter parameter, @Nullable ModelAndViewContainer container,
      NativeWebRequest web, @Nullable WebDataBinderFactory binders) throws Exception {
    Object body = bodies.resolveArgument(parameter, container, web, binders);
    HttpServletRequest request = Objects.requireNonNull(web.getNativeRequest(HttpServletRequest.class));
    if (request.getQueryString() == null) {
      return body;
    }
    RouteOptions route = RouteOptions.of(Objects.requireNonNull(parameter.getMethod()));
    IgnoredOptions ignored =
        new IgnoredOptions(route, Objects.requireNonNull(web.getNativeResponse(HttpServletResponse.class)));
    RecordComponent[] fields = parameter.getParameterType().getRecordComponents();
    @Nullable
    Object[] values = new Object[fields.length];
    for (int i = 0; i < fields.length; i++) {
      Method accessor = fields[i].getAccessor();
      accessor.setAccessible(true);
      values[i] = body == null ? null : accessor.invoke(body);
      String name = RouteOptions.fieldName(fields[i]);
      Option option = route.query().get(name);
      String text = QueryParameters.text(request, name);
      if (option != null && text != null) {
        values[i] = merge(name, values[i], option, text, ignored);
      }
    }
    ignored.finish();
    return BeanUtils.instantiateClass(BeanUtils.getResolvableConstructor(parameter.getParameterType()), values);
  }

  private static @Nullable Object merge(String name, @Nullable Object inBody, Option option, String text,
      IgnoredOptions ignored) {
    Object inQuery = option.parse(text);
    if (inQuery == null) {
      ignored.add(IgnoredOptions.PARAMETER, name, option::requirement);
    } else if (inBody != null && !inBody.equals(inQuery)) {
      ignored.add(IgnoredOptions.PARAMETER, name, () -> "The body has another value, which takes precedence.");
    }
    return inBody == null ? inQuery : inBody;
  }
}
