package io.ottla.broker.http.api.registry;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.web.servlet.HandlerInterceptor;

/** Negotiates the media type of the registry's responses, and rejects a path that Spring would misread. */
public final class RegistryInterceptor implements HandlerInterceptor {
  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
    String type = Accept.registry(request);
    request.setAttribute(ErrorResponseWriter.RESPONSE_TYPE, type);
    response.setContentType(type);
    if (request.getRequestURI().indexOf(';') >= 0) {
      // Spring drops the rest of the segment as a path parameter, which would select another subject.
      throw ErrorCode.INVALID_SUBJECT.exception("A semicolon in a subject must be encoded as %3B.");
    }
    return true;
  }
}
