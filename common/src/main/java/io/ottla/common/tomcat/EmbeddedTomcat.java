package io.ottla.common.tomcat;

import jakarta.servlet.Servlet;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Wrapper;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.startup.Tomcat;
import org.apache.tomcat.util.net.NioEndpoint;

/** A Tomcat without Spring for the internal listener: one port, one servlet, and a virtual thread for each request. */
public final class EmbeddedTomcat {
  private final Tomcat tomcat = new Tomcat();
  private final ExecutorService threads = Executors
      .newThreadPerTaskExecutor(Thread.ofVirtual().name("internal-", 0).factory());

  /** @param optionalTls whether the port also accepts plain HTTP when TLS is enabled */
  public EmbeddedTomcat(String host, int port, boolean optionalTls, Servlet servlet) throws IOException {
    tomcat.setBaseDir(Files.createTempDirectory("ottla-internal").toString());
    NioEndpoint endpoint = optionalTls ? new PlainOrTlsEndpoint() : new NioEndpoint();
    // With pooled buffers, bytes that are written to a closing connection could be sent on the next connection.
    endpoint.getSocketProperties().setBufferPool(0);
    AnyHostProtocol http = new AnyHostProtocol(endpoint);
    http.setMaxKeepAliveRequests(-1);
    http.setKeepAliveTimeout(300_000);
    http.setConnectionTimeout(20_000);
    http.setTcpNoDelay(true);
    http.setMaxConnections(10_000);
    http.setMaxSwallowSize(-1);
    http.setExecutor(threads);
    http.setAddress(new InetSocketAddress(host, 0).getAddress());
    Connector connector = new Connector(http);
    connector.setPort(port);
    connector.setThrowOnFailure(true);
    tomcat.setConnector(connector);

    StandardContext context = (StandardContext) tomcat.addContext("", null);
    // The context is never redeployed, so Tomcat need not search for leaks.
    context.setClearReferencesRmiTargets(false);
    context.setClearReferencesThreadLocals(false);
    // Long polls are in flight at nearly every stop. Waiting for them (2 s by default) would leave callers on a server
    // that no longer reads. Tomcat waits in steps of a twentieth of this value, and forever if a step is 0.
    context.setUnloadDelay(20);
    Wrapper wrapper = Tomcat.addServlet(context, "internal", servlet);
    wrapper.setLoadOnStartup(1);
    wrapper.addMapping("/");
  }

  public TomcatListener listener() {
    return new TomcatListener(tomcat.getConnector());
  }

  public void start() throws IOException {
    try {
      tomcat.start();
    } catch (LifecycleException e) {
      throw new IOException(e);
    }
  }

  /** Closes the port and interrupts the running requests. */
  public void stop() throws IOException {
    try {
      tomcat.stop();
      tomcat.destroy();
    } catch (LifecycleException e) {
      throw new IOException(e);
    } finally {
      threads.shutdownNow();
    }
  }
}
