package io.ottla.broker.http.api;

import io.ottla.broker.access.Authentication;
import io.ottla.broker.access.Logins;
import io.ottla.broker.access.RequestContext;
import io.ottla.broker.access.Throttle;
import io.ottla.broker.access.ThrottledException;
import io.ottla.common.security.Caller;
import io.ottla.broker.security.Quotas;
import io.ottla.common.config.Mechanism;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.AnyHostProtocol;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Lets in clients that say who they are and have something left of their quotas, before anything of their requests is read but the head. */
public final class ClientEntrance implements Entrance {
  /** Request attribute with the {@link Visit}. */
  private static final String VISIT = "io.ottla.visit";
  /** Request attribute with the {@link RequestContext}. */
  private static final String CONTEXT = "io.ottla.context";

  private final Set<Mechanism> mechanisms;
  private final Logins logins;
  private final Throttle throttle;
  private final IntFunction<String> listeners;

  /**
   * @param mechanisms the enabled authentication mechanisms
   * @param listeners returns the name of the listener on a port
   */
  public ClientEntrance(Set<Mechanism> mechanisms, Logins logins, Throttle throttle, IntFunction<String> listeners) {
    this.listeners = listeners;
    this.mechanisms = mechanisms;
    this.logins = logins;
    this.throttle = throttle;
  }

  @Override
  public void enter(HttpServletRequest request, HttpServletResponse response, Way way)
      throws IOException, ServletException {
    Authentication authentication;
    Caller caller;
    String quota = quota(request);
    try {
      authentication = logins.authenticate(credentials(request), request.getRemoteAddr(), certificate(request),
          request.getServletConnection());
      caller = authentication.caller();
      throttle.use(caller, Quotas.REQUESTS, 1);
      if (quota != null) {
        throttle.use(caller, quota, Math.max(0, request.getContentLengthLong()));
      }
    } catch (ApiException e) {
      ErrorAnswer.write(request, response, e);
      return;
    } catch (OttlaException e) {
      refuse(request, response, e);
      return;
    }
    Visit visit = new Visit(request, authentication, quota);
    request.setAttribute(VISIT, visit);
    request.setAttribute(CONTEXT, new RequestContext(caller, listeners.apply(request.getLocalPort())));
    try {
      way.go();
    } finally {
      try {
        if (Quotas.CONSUME.equals(quota) && throttle.isOn()) {
          response.flushBuffer(); // what the server still has counts as well
        }
      } finally {
        visit.charge(); // also a client that has left before the end
      }
    }
  }

  /** Returns the context of an authenticated request. */
  public static RequestContext context(HttpServletRequest request) {
    if (request.getAttribute(CONTEXT) instanceof RequestContext context) {
      return context;
    }
    throw new IllegalStateException("the request for " + request.getRequestURI() + " was not authenticated");
  }

  /**
   * For requests that go on for long: their client must still be let in, and waits when it has used up its quota.
   *
   * @throws OttlaException AUTHENTICATION_FAILED when the login does not hold any more
   */
  public static void stay(HttpServletRequest request) throws InterruptedException {
    if (request.getAttribute(VISIT) instanceof Visit visit) {
      visit.stay();
    }
  }

  /** One request that was let in. */
  private final class Visit {
    private final HttpServletRequest request;
    private final Caller caller;
    private final @Nullable String quota;
    private final Authentication authentication;
    private long charged;

    Visit(HttpServletRequest request, Authentication authentication, @Nullable String quota) {
      this.request = request;
      this.caller = authentication.caller();
      this.quota = quota;
      this.authentication = authentication;
      this.charged = Math.max(0, request.getContentLengthLong());
    }

    void stay() throws InterruptedException {
      authentication.revalidate();
      Thread.sleep(charge());
    }

    /** Counts the bytes that nobody knew of before. */
    synchronized long charge() {
      if (quota == null) {
        return 0;
      }
      if (quota.equals(Quotas.CONSUME)) {
        return throttle.used(caller, quota, AnyHostProtocol.bytesWritten(request));
      }
      long more = Math.max(0, AnyHostProtocol.bytesRead(request) - charged);
      charged += more;
      return throttle.used(caller, quota, more);
    }
  }

  private @Nullable String credentials(HttpServletRequest request) {
    String credentials = request.getHeader("Authorization");
    if (credentials != null && !mechanisms.isEmpty()
        && Collections.list(request.getHeaders("Authorization")).size() > 1) {
      throw new ApiException(400, 400, "There is more than one header Authorization.");
    }
    return credentials;
  }

  private @Nullable X509Certificate certificate(HttpServletRequest request) {
    return mechanisms.contains(Mechanism.MTLS)
        && request.getAttribute("jakarta.servlet.request.X509Certificate") instanceof X509Certificate[] chain
            ? chain[0]
            : null;
  }

  /** Which bytes count: those of records that are written, and those of answers with records. */
  private static @Nullable String quota(HttpServletRequest request) {
    String path = request.getRequestURI();
    if (request.getMethod().equals("GET")) {
      return path.endsWith("/records") ? Quotas.CONSUME : null;
    }
    return request.getMethod().equals("POST") && (path.startsWith("/topics/") || path.contains("/records"))
        ? Quotas.PRODUCE
        : null;
  }

  private void refuse(HttpServletRequest request, HttpServletResponse response, OttlaException refusal)
      throws IOException {
    if (refusal.code() == ErrorCode.AUTHENTICATION_FAILED) {
      mechanisms.stream().filter(mechanism -> mechanism != Mechanism.MTLS).forEach(mechanism -> response
          .addHeader("WWW-Authenticate", challenge(mechanism, request.getHeader("Authorization"))));
    }
    if (refusal instanceof ThrottledException throttled) {
      response.setHeader("Retry-After", Long.toString(throttled.waitSeconds()));
    }
    ErrorCode code = refusal.code();
    ErrorAnswer.write(request, response, code.httpStatus(), code.number(), refusal.getMessage(), code.outcome(),
        Map.of());
  }

  private static String challenge(Mechanism mechanism, @Nullable String given) {
    if (mechanism == Mechanism.BASIC) {
      return "Basic realm=\"ottla\", charset=\"UTF-8\"";
    }
    return given != null && given.toLowerCase(Locale.ROOT).startsWith("bearer ")
        ? "Bearer realm=\"ottla\", error=\"invalid_token\""
        : "Bearer realm=\"ottla\"";
  }
}
