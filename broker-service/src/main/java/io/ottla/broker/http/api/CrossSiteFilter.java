package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.AllowedHosts;
import io.ottla.common.error.OttlaException;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.web.cors.CorsConfiguration;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Prevents cross-site request forgery with the {@code Origin} and {@code Sec-Fetch-Site} headers. A browser sends forms
 * and GET requests to any address without a preflight request, and attaches the visitor's certificate and cookies.
 *
 * <p>As a servlet filter, it checks every request with an unsafe method before routing. As an interceptor, it checks
 * the GET requests that Spring has routed to a {@link ChangesState} handler, however their path is spelled.
 */
public final class CrossSiteFilter extends HttpFilter implements HandlerInterceptor {
  /** The routes whose errors have the type {@code application/json}, unlike the other routes below /topics. */
  private static final Pattern PLAIN_JSON = Pattern.compile("/topics/.+/(records|schema)/?");

  private final IntFunction<List<String>> origins;
  private final IntFunction<ClientListener> listeners;

  /**
   * @param origins returns the allowed origins of the listener on a port
   * @param listeners returns the listener on a port
   */
  public CrossSiteFilter(IntFunction<List<String>> origins, IntFunction<ClientListener> listeners) {
    this.origins = origins;
    this.listeners = listeners;
  }

  @Override
  protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (!ApiFilter.isRead(request) && !request.getMethod().equals("OPTIONS")) {
      request.setAttribute(ClientListener.ATTRIBUTE, listeners.apply(request.getLocalPort()));
      if (isForeign(request)) {
        if (PLAIN_JSON.matcher(request.getRequestURI()).matches()) {
          request.setAttribute(ErrorResponseWriter.RESPONSE_TYPE, MediaTypes.JSON);
        }
        ErrorResponseWriter.write(request, response, rejection(request));
        return;
      }
    }
    chain.doFilter(request, response);
  }

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
    if (handler instanceof HandlerMethod operation && operation.hasMethodAnnotation(ChangesState.class)) {
      if (isForeign(request) || hidesItsPage(request)) {
        throw rejection(request);
      }
      SessionCookies.requireOwnPageIfUsed(request);
    }
    return true;
  }

  private boolean isForeign(HttpServletRequest request) {
    String origin = request.getHeader("Origin");
    if (origin == null) {
      String site = request.getHeader("Sec-Fetch-Site");
      return "cross-site".equals(site) || "same-site".equals(site);
    }
    CorsConfiguration allowed = CrossOriginFilter.configuration(origins.apply(request.getLocalPort()));
    return (allowed == null || allowed.checkOrigin(origin) == null) && !OwnOrigin.matches(request, origin);
  }

  /**
   * Returns whether a browser's GET request does not show that it comes from the broker's own origin. Over plain HTTP,
   * the request for an image has neither header that {@link #isForeign} reads. A page can omit its {@code Referer} but
   * not forge it, and cannot add the console's header without revealing its origin.
   *
   * <p>Programs that borrow a browser's {@code User-Agent} differ from it: they send no {@code Accept-Language}, or
   * like Node.js a {@code Sec-Fetch-Mode} without a {@code Sec-Fetch-Site}.
   */
  private static boolean hidesItsPage(HttpServletRequest request) {
    if (request.getHeader("Origin") != null || request.getHeader("Sec-Fetch-Site") != null) {
      return false;
    }
    String mode = request.getHeader("Sec-Fetch-Mode");
    if (mode != null) {
      return mode.equals("no-cors");
    }
    return AllowedHosts.isBrowser(request) && request.getHeader("Accept-Language") != null
        && request.getHeader(SessionCookies.CSRF_HEADER) == null
        && !OwnOrigin.matches(request, originOf(request.getHeader("Referer")));
  }

  private static String originOf(@Nullable String url) {
    return Objects.requireNonNullElse(url, "").replaceFirst("(://[^/]*)/.*", "$1");
  }

  private static OttlaException rejection(HttpServletRequest request) {
    String origin = request.getHeader("Origin");
    return ErrorCode.NOT_AUTHORIZED.exception(origin == null
        ? "This request changes state, so a browser must send it from the broker's own pages, or with CORS from an "
            + "origin in the setting http.cors.allowed.origins."
        : "Web pages of the origin '" + origin + "' may not send this request. Add the origin to the setting "
            + "http.cors.allowed.origins. If it is the address of a proxy for this broker, the proxy must pass the "
            + "browser's Host header with its port, or send X-Forwarded-Host.");
  }
}
