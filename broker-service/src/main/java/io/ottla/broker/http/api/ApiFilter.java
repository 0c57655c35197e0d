package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The servlet filter that is the entry point of the client API. It adds the common response headers, applies admission
 * control, normalizes the path, and invokes authentication.
 */
public final class ApiFilter implements Filter {
  /** The header with a client-chosen request id. The response echoes a short id that has only safe characters. */
  public static final String REQUEST_ID = "X-Request-Id";

  /** Request attribute with the prefix that preceded {@code /v3} in the original path: empty or {@code /kafka}. */
  static final String MOUNT = "io.ottla.v3.mount";

  /** Request attribute with the callback that counts the error codes returned to the client. */
  private static final String ERRORS = "io.ottla.errors";
  /** Request attribute that is set when the request has passed all checks and goes to a handler. */
  static final String DISPATCHED = "io.ottla.dispatched";
  /**
   * The paths of Swagger UI and the OpenAPI documents. They need no authentication, because a browser must load them
   * before the user can enter credentials.
   */
  private static final Pattern DOCUMENTATION = Pattern
      .compile("/swagger-ui\\.html|/swagger-ui/\\w[\\w.-]*|/openapi(\\.yaml|/[a-z-]+)?");
  private static final Set<String> PROBES = Set.of("/livez", "/readyz");

  private static final Pattern SAFE_REQUEST_ID = Pattern.compile("[A-Za-z0-9._~:+/=-]{1,128}");
  private static final String CSP = "default-src 'self'; img-src 'self' data:; style-src 'self' 'unsafe-inline'; "
      + "frame-ancestors 'none'";

  private final AdmissionFilter admission;
  private final DirectHandler pages;
  private final Supplier<RequestFilter> authenticationFilter;
  private final Supplier<DirectHandler> direct;
  private final IntFunction<ClientListener> listeners;
  private final IntConsumer errors;
  private volatile boolean stopping;

  /**
   * @param pages serves the static pages that need no authentication
   * @param authenticationFilter authenticates all requests except health probes and reads of the API documentation
   * @param direct the fast path, which is offered each authenticated request before the rest of the filter chain
   * @param listeners returns the listener on a port
   * @param errors counts each {@code error_code} that is returned to a client
   */
  public ApiFilter(AdmissionFilter admission, DirectHandler pages, Supplier<RequestFilter> authenticationFilter,
      Supplier<DirectHandler> direct,
      IntFunction<ClientListener> listeners, IntConsumer errors) {
    this.listeners = listeners;
    this.errors = errors;
    this.admission = admission;
    this.pages = pages;
    this.authenticationFilter = authenticationFilter;
    this.direct = direct;
  }

  /**
   * Adds {@code Connection: close} to all further responses, so that clients reconnect to another broker. A request
   * that arrives on a connection while the server is closing it would get no response.
   */
  public void stopping() {
    stopping = true;
  }

  /** Returns the request's share of the memory budget, which is released after the response has been written. */
  public static HeldMemory memory(HttpServletRequest request) {
    return request.getAttribute(AdmissionFilter.MEMORY) instanceof HeldMemory memory ? memory : HeldMemory.unlimited();
  }

  /** Records in the error metrics that this code was returned to a client. */
  public static void countError(HttpServletRequest request, int errorCode) {
    errorCounter(request).accept(errorCode);
  }

  /** Returns the callback of {@link #countError}, which stays valid after the request has ended. */
  static IntConsumer errorCounter(HttpServletRequest request) {
    return request.getAttribute(ERRORS) instanceof IntConsumer errors ? errors : _ -> {};
  }

  @Override
  public void doFilter(ServletRequest plainRequest, ServletResponse plainResponse, FilterChain chain)
      throws IOException, ServletException {
    HttpServletRequest request = (HttpServletRequest) plainRequest;
    HttpServletResponse response = (HttpServletResponse) plainResponse;
    String path = request.getRequestURI();
    addHeaders(request, response, path);
    request.setAttribute(ERRORS, errors);
    request.setAttribute(ClientListener.ATTRIBUTE, listeners.apply(request.getLocalPort()));
    admission.doFilter(request, response, (_, _) -> dispatch(request, response, path, chain));
  }

  static boolean isRead(HttpServletRequest request) {
    return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
  }

  static boolean isProbe(HttpServletRequest request) {
    return PROBES.contains(ApiPath.normalise(request.getRequestURI()));
  }

  private void dispatch(HttpServletRequest request, HttpServletResponse response, String path, FilterChain chain)
      throws IOException, ServletException {
    if (pages.handle(request, response)) {
      request.setAttribute(DISPATCHED, true);
      return;
    }
    if (ApiPath.hasForbiddenSlash(path)) {
      ErrorResponseWriter.write(request, response, ErrorCode.INVALID_REQUEST.exception("Only consumer names, consumer "
          + "and share group names, transactional ids and subjects may contain a slash (%2F)."));
      return;
    }
    String normal = ApiPath.normalise(path);
    boolean rewritten = !normal.equals(path);
    if (rewritten) {
      request.setAttribute(MOUNT, ApiPath.mount(path));
    }
    HttpServletRequest served = rewritten ? new NormalizedRequest(request, normal) : request;
    if (PROBES.contains(normal) || (isRead(request) && DOCUMENTATION.matcher(normal).matches())) {
      request.setAttribute(DISPATCHED, true);
      if (acceptsQuery(served, response)) {
        chain.doFilter(served, response);
      }
      return;
    }
    authenticationFilter.get().enter(served, response, () -> {
      request.setAttribute(DISPATCHED, true);
      if (acceptsQuery(served, response) && !direct.get().handle(served, response)) {
        chain.doFilter(served, response);
      }
    });
  }

  /** Responds with an error and returns false if the query string is invalid. */
  private static boolean acceptsQuery(HttpServletRequest request, HttpServletResponse response) throws IOException {
    try {
      QueryParameters.requireDecodable(request);
      return true;
    } catch (OttlaException e) {
      ErrorResponseWriter.write(request, response, e);
      return false;
    }
  }

  private void addHeaders(HttpServletRequest request, HttpServletResponse response, String path) {
    response.setHeader("X-Content-Type-Options", "nosniff");
    response.setHeader("Cache-Control", "no-store");
    if (request.isSecure()) {
      response.setHeader("Strict-Transport-Security", "max-age=31536000");
    }
    if (stopping) {
      response.setHeader("Connection", "close");
    }
    if (path.startsWith("/swagger-ui")) {
      response.setHeader("Content-Security-Policy", CSP);
    }
    String requestId = request.getHeader(REQUEST_ID);
    if (requestId != null && SAFE_REQUEST_ID.matcher(requestId).matches()) {
      response.setHeader(REQUEST_ID, requestId);
    }
  }

  private static final class NormalizedRequest extends HttpServletRequestWrapper {
    private final String path;

    NormalizedRequest(HttpServletRequest request, String path) {
      super(request);
      this.path = path;
    }

    @Override
    public String getRequestURI() {
      return path;
    }

    @Override
    public String getServletPath() {
      return path;
    }

    @Override
    public StringBuffer getRequestURL() {
      StringBuffer original = super.getRequestURL();
      int authority = original.indexOf("//") + 2;
      int slash = original.indexOf("/", authority);
      return slash < 0 ? original.append(path) : original.replace(slash, original.length(), path);
    }
  }
}
