package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Refuses query parameters that Tomcat drops without a word because it cannot decode them, or because there are too
 * many.
 */
public final class QueryInterceptor implements HandlerInterceptor {
  private static final int MAX_PARAMETERS = 1000;

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
    check(request.getQueryString());
    return true;
  }

  /** @throws OttlaException 400 when the server would drop some of these parameters */
  public static void check(@Nullable String query) {
    if (query == null) {
      return;
    }
    String[] parameters = query.split("&", -1);
    if (parameters.length > MAX_PARAMETERS) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("There are more than " + MAX_PARAMETERS + " query parameters.");
    }
    for (String parameter : parameters) {
      if (parameter.indexOf('%') >= 0 && !decodes(parameter)) {
        throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + parameter.split("=", 2)[0]
            + "' is not percent-encoded UTF-8; a percent sign itself is written %25.");
      }
    }
  }

  private static boolean decodes(String parameter) {
    try {
      // the decoder replaces what is not UTF-8
      return URLDecoder.decode(parameter, StandardCharsets.UTF_8).indexOf('\uFFFD') < 0;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
