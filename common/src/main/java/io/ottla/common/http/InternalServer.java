package io.ottla.common.http;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.security.node.NodeAuthFailure;
import io.ottla.common.security.node.NodeAuthException;
import io.ottla.common.tomcat.EmbeddedTomcat;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server for requests between nodes. It is a separate Tomcat instance, so that client load cannot starve
 * elections and a graceful shutdown of the client server does not close it. Routes match exact paths, and each request
 * runs on a virtual thread. Routes may be added while the server runs; until a role has added its routes, callers
 * receive 404 and retry.
 */
public final class InternalServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(InternalServer.class);

  private final EmbeddedTomcat tomcat;
  private final Map<String, InternalHandler> routes = new ConcurrentHashMap<>();
  private final NodeCredentials credentials;
  private final CallerCheck callers;

  private InternalServer(String host, int port, NodeCredentials credentials) throws IOException {
    this.credentials = credentials;
    this.callers = new CallerCheck(credentials);
    Tls tls = credentials.tls();
    tomcat = new EmbeddedTomcat(host, port, tls != null && !credentials.tlsRequired(), new Router());
    if (tls != null) {
      tls.secure(tomcat.listener());
    }
  }

  /** Starts a server that does not authenticate its callers. */
  public static InternalServer start(String host, int port) {
    return start(host, port, NodeCredentials.NONE);
  }

  /**
   * Binds the port (0 for any free port) and starts a server that authenticates callers with the credentials.
   *
   * @throws IllegalStateException if the port is in use
   */
  public static InternalServer start(String host, int port, NodeCredentials credentials) {
    try {
      InternalServer server = new InternalServer(host, port, credentials);
      server.tomcat.start();
      LOG.info("event=internal_listener_started address={}:{}", host, server.port());
      if (!credentials.required() && !InetAddress.getByName(host).isLoopbackAddress()) {
        LOG.warn(
            "event=internal_listener_open address={}:{} remedy=\"any client that can reach this listener can take "
                + "over the cluster: {}\"",
            host, server.port(), credentials.present()
                ? "restart this node without secret.optional once all nodes have their secrets"
                : "give all nodes secrets, see docs/reference/security.md");
      }
      return server;
    } catch (IOException e) {
      throw new IllegalStateException("cannot listen on " + host + ":" + port + " (INTERNAL); is the port taken?", e);
    }
  }

  public int port() {
    return tomcat.listener().port();
  }

  /** Returns the credentials with which this node authenticates its callers, and itself to other nodes. */
  public NodeCredentials credentials() {
    return credentials;
  }

  /** Returns the number of requests that failed authentication for the given reason. */
  public long refused(NodeAuthFailure reason) {
    return callers.refused(reason);
  }

  /**
   * Registers the metrics for this node's version, rejected peers and certificate expiry. The server is not a
   * {@code MeterBinder}, because Spring would then create it, and open its port, before the controller has started.
   */
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("ottla.build.info", () -> 1).tag("version", MetadataLevel.VERSION)
        .tag("level", Integer.toString(MetadataLevel.SUPPORTED.max()))
        .description("Always 1; the tags give this node's version and the highest metadata level that it "
            + "supports")
        .register(registry);
    for (NodeAuthFailure reason : NodeAuthFailure.COUNTED) {
      FunctionCounter.builder("ottla.node.auth.refused", this, from -> from.refused(reason))
          .tag("reason", reason.name().toLowerCase(Locale.ROOT))
          .description("Requests between nodes that were rejected because of a missing or wrong secret, or an expired "
              + "or another node's certificate")
          .register(registry);
    }
    Tls tls = credentials.tls();
    if (tls != null) {
      tls.bindTo(registry);
    }
  }

  /** Adds a route. Each combination of method and path may be added only once. */
  public InternalServer route(String method, String path, InternalHandler handler) {
    if (routes.putIfAbsent(method + " " + path, handler) != null) {
      throw new IllegalStateException("route " + method + " " + path + " exists already");
    }
    return this;
  }

  /** Returns the method and path of each route. */
  public Set<String> routes() {
    return Set.copyOf(routes.keySet());
  }

  @Override
  public void close() {
    try {
      tomcat.stop();
    } catch (IOException e) {
      LOG.warn("event=internal_listener_stop_failed", e);
    }
    credentials.close();
  }

  private final class Router extends HttpServlet {
    private static final long serialVersionUID = 1L;

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
      try {
        HttpServletResponse admittedResponse = callers.admit(request, response);
        if (admittedResponse != null) {
          serve(request, admittedResponse);
        }
      } catch (NodeAuthException e) {
        callers.reject(request, response, e.reason());
      }
    }

    private void serve(HttpServletRequest request, HttpServletResponse response) throws IOException {
      InternalHandler handler = routes.get(request.getMethod() + " " + request.getRequestURI());
      if (handler == null) {
        response.setStatus(404);
        response.setContentLength(0);
        CallerCheck.sign(response, new byte[0]);
        return;
      }
      try {
        handler.handle(request, response);
      } catch (OttlaException e) {
        InternalExchange.reject(response, e.code(), e.getMessage(), null);
      } catch (RuntimeException e) {
        LOG.error("event=internal_call_failed path={}", request.getRequestURI(), e);
        if (!response.isCommitted()) {
          InternalExchange.reject(response, ErrorCode.INTERNAL, "internal error", null);
        }
      }
    }
  }
}
