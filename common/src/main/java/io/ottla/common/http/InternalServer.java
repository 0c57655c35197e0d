package io.ottla.common.http;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.ottla.common.credential.Refusal;
import io.ottla.common.credential.RefusedCallerException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataLevel;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.catalina.Context;
import org.apache.catalina.Wrapper;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.startup.Tomcat;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.tomcat.util.net.NioEndpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server on which nodes talk to each other: a Tomcat of its own, so that client load cannot starve elections and a
 * graceful stop of the client server does not close it. Routes are exact paths; each request runs on a virtual thread.
 * Routes may be added while it runs; until a role has added its routes, callers get 404 and try again.
 */
public final class InternalServer implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(InternalServer.class);

  private final Tomcat tomcat = new Tomcat();
  private final Map<String, InternalHandler> routes = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors
      .newThreadPerTaskExecutor(Thread.ofVirtual().name("internal-", 0).factory());
  private final Connector connector;
  private final NodeCredentials credentials;
  private final CallerCheck callers;

  private InternalServer(String host, int port, NodeCredentials credentials, Path baseDirectory) {
    this.credentials = credentials;
    this.callers = new CallerCheck(credentials);
    tomcat.setBaseDir(baseDirectory.toString());
    Tls tls = credentials.tls();
    connector = new Connector(new AnyHostProtocol(endpoint(tls != null && !credentials.tlsRequired())));
    connector.setPort(port);
    connector.setThrowOnFailure(true);
    connector.setXpoweredBy(false);
    if (connector.getProtocolHandler() instanceof AbstractHttp11Protocol<?> http) {
      configure(http, host);
    }
    if (tls != null) {
      tls.secure(connector);
    }
    tomcat.setConnector(connector);
    Context context = tomcat.addContext("", null);
    if (context instanceof StandardContext standard) {
      // Nothing is ever redeployed here, so Tomcat need not look for what a redeployment would leak.
      standard.setClearReferencesRmiTargets(false);
      standard.setClearReferencesThreadLocals(false);
      // Long polls are under way at nearly every stop; waiting for them would leave callers on a server that no longer
      // reads (2 s by default). Tomcat waits a twentieth of this at a time, and for ever when that is 0.
      standard.setUnloadDelay(20);
    }
    Wrapper servlet = Tomcat.addServlet(context, "internal", new Router());
    servlet.setLoadOnStartup(1);
    servlet.addMapping("/");
  }

  private static NioEndpoint endpoint(boolean plainOrTls) {
    if (plainOrTls) {
      return new PlainOrTlsEndpoint();
    }
    NioEndpoint endpoint = new NioEndpoint();
    // Else what is written on a connection while it is closed could come out on the next one.
    endpoint.getSocketProperties().setBufferPool(0);
    return endpoint;
  }

  private void configure(AbstractHttp11Protocol<?> http, String host) {
    http.setMaxKeepAliveRequests(-1);
    http.setKeepAliveTimeout(300_000);
    http.setConnectionTimeout(20_000);
    http.setTcpNoDelay(true);
    http.setMaxConnections(10_000);
    http.setMaxSwallowSize(-1);
    http.setExecutor(threads);
    http.setAddress(new InetSocketAddress(host, 0).getAddress());
  }

  /** Binds and starts for callers of any kind. */
  public static InternalServer start(String host, int port) {
    return start(host, port, NodeCredentials.NONE);
  }

  /**
   * Binds and starts.
   *
   * @param port 0 for any free port
   * @param credentials by which callers are known
   * @throws IllegalStateException when the port is taken
   */
  public static InternalServer start(String host, int port, NodeCredentials credentials) {
    try {
      InternalServer server = new InternalServer(host, port, credentials, Files.createTempDirectory("ottla-internal"));
      server.tomcat.start();
      LOG.info("event=internal_listener_started address={}:{}", host, server.port());
      if (!credentials.required() && !InetAddress.getByName(host).isLoopbackAddress()) {
        LOG.warn(
            "event=internal_listener_open address={}:{} remedy=\"whoever reaches it can take over the cluster: {}\"",
            host, server.port(), credentials.present()
                ? "start this node again without secret.optional once all nodes have their secrets"
                : "give all nodes secrets, see docs/security.md");
      }
      return server;
    } catch (LifecycleException | IOException e) {
      throw new IllegalStateException("cannot listen on " + host + ":" + port + " (INTERNAL); is the port taken?", e);
    }
  }

  /** The bound port. */
  public int port() {
    return connector.getLocalPort();
  }

  /** By which this node's callers are known, and this node by those it calls. */
  public NodeCredentials credentials() {
    return credentials;
  }

  /** How many calls were refused for a reason. */
  public long refused(Refusal reason) {
    return callers.refused(reason);
  }

  /**
   * Registers this node's version, how many callers were refused (every reason at once), and how long the certificate
   * is good.
   */
  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("ottla.build.info", () -> 1).tag("version", MetadataLevel.VERSION)
        .tag("level", Integer.toString(MetadataLevel.SUPPORTED.max()))
        .description("1; the version of this node, and the newest metadata level that it knows").register(registry);
    for (Refusal reason : Refusal.COUNTED) {
      FunctionCounter.builder("ottla.node.auth.refused", this, from -> from.refused(reason))
          .tag("reason", reason.name().toLowerCase(Locale.ROOT))
          .description("Calls between nodes refused for want of a secret, or for another node's certificate")
          .register(registry);
    }
    Tls tls = credentials.tls();
    if (tls != null) {
      tls.bindTo(registry);
    }
  }

  /** Adds a route; the same method and path twice is a bug. */
  public InternalServer route(String method, String path, InternalHandler handler) {
    if (routes.putIfAbsent(method + " " + path, handler) != null) {
      throw new IllegalStateException("route " + method + " " + path + " exists already");
    }
    return this;
  }

  /** Method and path of each route. */
  public Set<String> routes() {
    return Set.copyOf(routes.keySet());
  }

  @Override
  public void close() {
    try {
      tomcat.stop();
      tomcat.destroy();
    } catch (LifecycleException e) {
      LOG.warn("event=internal_listener_stop_failed", e);
    }
    threads.shutdownNow();
    credentials.close();
  }

  private final class Router extends HttpServlet {
    private static final long serialVersionUID = 1L;

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
      try {
        HttpServletResponse answer = callers.admit(request, response);
        if (answer != null) {
          serve(request, answer);
        }
      } catch (RefusedCallerException e) {
        callers.refuse(request, response, e.reason());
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
        InternalExchange.refuse(response, e.code(), e.getMessage(), null);
      } catch (RuntimeException e) {
        LOG.error("event=internal_call_failed path={}", request.getRequestURI(), e);
        if (!response.isCommitted()) {
          InternalExchange.refuse(response, ErrorCode.INTERNAL, "internal error", null);
        }
      }
    }
  }
}
