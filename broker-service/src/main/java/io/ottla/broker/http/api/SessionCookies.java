package io.ottla.broker.http.api;

import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.Sessions;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.admin.EndSessionsRequest;
import io.ottla.formats.security.Hmac;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseCookie;

/**
 * Carries the console's {@link Sessions} in cookies. Browsers attach cookies to the requests of other pages too, so a
 * request that changes state must repeat the value of a second cookie in a header (the double-submit pattern).
 */
public final class SessionCookies {
  /** The console sends this header with every request. */
  static final String CSRF_HEADER = "X-Ottla-Csrf";
  private static final String SESSION = "ottla_session";
  private static final String CSRF = "ottla_csrf";
  /** Request attribute that is set if the session cookie is the request's credential. */
  private static final String USED = "io.ottla.session";

  private final Sessions sessions;
  private final boolean enabled;

  /** @param enabled false if the console or authentication is disabled, in which case cookies are ignored */
  public SessionCookies(Sessions sessions, boolean enabled) {
    this.sessions = sessions;
    this.enabled = enabled;
  }

  /** Starts a session with the credentials in the {@code Authorization} header. */
  public void signIn(HttpServletRequest request, HttpServletResponse response) {
    if (!enabled) {
      return;
    }
    String authorization = request.getHeader("Authorization");
    if (authorization == null) {
      throw ErrorCode.AUTHENTICATION_FAILED.exception("Signing in requires an Authorization header.");
    }
    set(request, response, SESSION, sessions.start(AuthenticationFilter.parse(authorization), request.getRemoteAddr(),
        request.getServletConnection()));
    set(request, response, CSRF, UUID.randomUUID().toString());
  }

  /** Makes the browser discard its session. Returns the request that ends copies of the cookie, if it is valid. */
  public Optional<EndSessionsRequest> signOut(HttpServletRequest request, HttpServletResponse response) {
    clear(request, response);
    return Optional.ofNullable(enabled ? get(request, SESSION) : null).flatMap(sessions::signOut);
  }

  private static void clear(HttpServletRequest request, HttpServletResponse response) {
    set(request, response, SESSION, "");
    set(request, response, CSRF, "");
  }

  /**
   * Returns the authentication of the request's session, or null if the request has none or has other credentials.
   *
   * @throws OttlaException AUTHENTICATION_FAILED if the session has ended; NOT_AUTHORIZED for another page's request
   */
  @Nullable
  Authentication authenticate(HttpServletRequest request, HttpServletResponse response) {
    String token = enabled && request.getHeader("Authorization") == null ? get(request, SESSION) : null;
    if (token == null) {
      return null;
    }
    if (!ApiFilter.isRead(request)) {
      requireOwnPage(request);
    }
    request.setAttribute(USED, true);
    Sessions.Resumed resumed;
    try {
      resumed = sessions.resume(token, request.getRemoteAddr());
    } catch (OttlaException e) {
      clear(request, response);
      throw e;
    }
    if (resumed.renewal() != null) {
      set(request, response, SESSION, resumed.renewal());
    }
    return resumed.authentication();
  }

  /** Checks a GET request that changes state, which is known only after routing. */
  static void requireOwnPageIfUsed(HttpServletRequest request) {
    if (request.getAttribute(USED) != null) {
      requireOwnPage(request);
    }
  }

  /** Browsers send {@code Sec-Fetch-Site} only to HTTPS and loopback addresses. Elsewhere, {@code Origin} decides. */
  private static void requireOwnPage(HttpServletRequest request) {
    String site = request.getHeader("Sec-Fetch-Site");
    String origin = request.getHeader("Origin");
    if ((site != null && !site.equals("same-origin")) || (origin != null && !OwnOrigin.matches(request, origin))) {
      throw ErrorCode.NOT_AUTHORIZED.exception("Pages of another origin may not use the console's session.");
    }
    String expected = get(request, CSRF);
    if (expected == null || !Hmac.equal(String.valueOf(request.getHeader(CSRF_HEADER)), expected)) {
      throw ErrorCode.NOT_AUTHORIZED.exception("This request has the console's session cookie, so it needs the header "
          + CSRF_HEADER + " with the value of the cookie " + CSRF + ". Alternatively, send an Authorization header.");
    }
  }

  private static @Nullable String get(HttpServletRequest request, String name) {
    Cookie cookie = request.getHeader("Cookie") == null ? null
        : org.springframework.web.util.WebUtils.getCookie(request, (isHttps(request) ? "__Host-" : "") + name);
    return cookie == null || cookie.getValue().isEmpty() ? null : cookie.getValue();
  }

  private static void set(HttpServletRequest request, HttpServletResponse response, String name, String value) {
    boolean https = isHttps(request);
    response.addHeader("Set-Cookie",
        ResponseCookie.from((https ? "__Host-" : "") + name, value).path("/").sameSite("Strict").secure(https)
            .httpOnly(name.equals(SESSION)).maxAge(Duration.ofMillis(value.isEmpty() ? 0 : Sessions.MAX_AGE_MS)).build()
            .toString());
  }

  private static boolean isHttps(HttpServletRequest request) {
    return BaseUrl.of(request).root().startsWith("https:");
  }
}
