package io.ottla.broker.boot;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ottla.broker.http.api.RequestGate;
import io.ottla.broker.http.api.RequestQueue;
import io.ottla.common.config.Listener;
import io.ottla.common.http.AnyHostProtocol;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.ProtocolHandler;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.embedded.tomcat.TomcatProtocolHandlerCustomizer;
import org.springframework.boot.web.embedded.tomcat.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.SmartLifecycle;

/**
 * The connections of the client API, and the memory that clients can take: both fit the heap, and connections also fit
 * the file descriptors this process may have. When the broker stops, clients have a moment to leave their connections
 * before these are closed.
 */
final class ClientServer implements WebServerFactoryCustomizer<TomcatServletWebServerFactory>, SmartLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(ClientServer.class);
  /** Tomcat's buffers and objects for a connection without a request. */
  private static final long BYTES_PER_CONNECTION = 24 * 1024;
  private static final int MAX_CONNECTIONS = 20_000;
  private static final int MIN_CONNECTIONS = 100;
  private static final int MIN_PRODUCES = 160;
  private static final long LEAVE_MS = 1_000;
  private static final long QUEUE_LOOK_MS = 20;
  private static final ScheduledExecutorService TIMER = NodeThreads.timer("ottla-request-queue");
  /** Tomcat's own executor starts its virtual threads by reflection, and makes a name for each. */
  private static final ThreadFactory REQUEST_THREADS = Thread.ofVirtual().name("tomcat-handler")
      .inheritInheritableThreadLocals(false).factory();
  /** Behind the broker, which clients reach until it has handed over, and before the web server. */
  private static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 1;

  private final long heapBytes;
  private final int maxConnections;
  private final MemoryBudget memory;
  private final List<Listener> listeners;
  private final ClientTls tls;
  private final List<AbstractHttp11Protocol<?>> protocols = new CopyOnWriteArrayList<>();
  private volatile boolean running;

  /** @param listeners first the one whose address the web server is told */
  ClientServer(List<Listener> listeners, ClientTls tls) {
    this(Runtime.getRuntime().maxMemory(), maxFiles(), listeners, tls);
  }

  ClientServer(long heapBytes, long maxFiles, List<Listener> listeners, ClientTls tls) {
    this.listeners = listeners;
    this.tls = tls;
    this.heapBytes = heapBytes;
    this.maxConnections = maxConnections(heapBytes, maxFiles);
    // With more, the collector of a small heap would take most of the processor.
    this.memory = new MemoryBudget(heapBytes / 5 * 2, () -> open() * BYTES_PER_CONNECTION);
    if (maxFiles / 2 < MIN_CONNECTIONS) {
      LOG.warn(
          "event=few_file_descriptors limit={} remedy=\"raise nofile (ulimit -n); each connection needs one "
              + "descriptor, and each active log segment three\"",
          maxFiles);
    }
  }

  /** Half of the descriptors are for logs and other nodes, five sixths of the heap for everything but connections. */
  static int maxConnections(long heapBytes, long maxFiles) {
    long fit = Math.min(heapBytes / 6 / BYTES_PER_CONNECTION, maxFiles / 2);
    return Math.clamp(fit, MIN_CONNECTIONS, MAX_CONNECTIONS);
  }

  /** How many requests may begin at a time, of which the budget does not know yet. */
  static int beginning(long heapBytes) {
    return Math.clamp(heapBytes / 5 / MemoryBudget.REQUEST_BYTES, MIN_CONNECTIONS, MAX_CONNECTIONS);
  }

  static long maxFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  MemoryBudget memory() {
    return memory;
  }

  int connectionsPerListener() {
    return maxConnections / listeners.size();
  }

  /** Returns how many waiting requests fit into the request memory together with their connections. */
  int longLivedRequests() {
    return (int) Math.min(maxConnections,
        memory.largestHolding() / (MemoryBudget.REQUEST_BYTES + BYTES_PER_CONNECTION));
  }

  private long open() {
    long open = 0;
    for (AbstractHttp11Protocol<?> http : protocols) {
      open += Math.max(0, http.getConnectionCount());
    }
    return open;
  }

  /** Spring Boot prepares only the main connector; whatever it does there is done to the others as well. */
  @Override
  public void customize(TomcatServletWebServerFactory factory) {
    for (Listener listener : listeners.subList(1, listeners.size())) {
      Connector connector = new Connector(AnyHostProtocol.class.getName());
      connector.setThrowOnFailure(true);
      connector.setPort(listener.port());
      connector.setProperty("address", listener.host());
      factory.getTomcatProtocolHandlerCustomizers().forEach(one -> customize(one, connector.getProtocolHandler()));
      factory.getTomcatConnectorCustomizers().forEach(one -> one.customize(connector));
      customize(connector, listener);
      factory.addAdditionalTomcatConnectors(connector);
    }
    factory.addConnectorCustomizers(connector -> customize(connector, listeners.getFirst()));
  }

  @SuppressWarnings("unchecked") // all of them are made for Tomcat's HTTP protocols, as this one is
  private static <T extends ProtocolHandler> void customize(TomcatProtocolHandlerCustomizer<T> customizer,
      ProtocolHandler protocol) {
    customizer.customize((T) protocol);
  }

  private void customize(Connector connector, Listener listener) {
    tls.secure(connector, listener);
    // names of consumers and their groups may have slashes; the API's first filter refuses them elsewhere
    connector.setEncodedSolidusHandling("passthrough");
    connector.setEncodedReverseSolidusHandling("passthrough");
    if (connector.getProtocolHandler() instanceof AbstractHttp11Protocol<?> http) {
      http.setMaxConnections(connectionsPerListener());
      int produces = Math.max(MIN_PRODUCES, beginning(heapBytes) / 3 / listeners.size());
      http.setProcessorCache(produces + produces / 4); // also for other calls
      http.setExecutor(new RequestGate(new RequestQueue(request -> REQUEST_THREADS.newThread(request).start(), produces,
          MonotonicClock.system()::millis, look -> TIMER.schedule(look, QUEUE_LOOK_MS, TimeUnit.MILLISECONDS),
          () -> (double) memory.used(MemoryUse.PRODUCE) / Math.max(1, memory.limit() - memory.standing())),
          beginning(heapBytes) / listeners.size()));
      // A client that asks before it sends a body gets a refusal at once, instead of the permission.
      http.setContinueResponseTiming("onRead");
      protocols.add(http);
    }
  }

  @Override
  public void start() {
    running = true;
    LOG.info("event=client_limits heap={} memory_for_requests={} connections={} long_lived_requests={}", heapBytes,
        memory.limit(),
        maxConnections, longLivedRequests());
  }

  /**
   * New connections are refused from now on, which tells clients for certain that nothing was sent; the others have a
   * moment to follow the answers, which have asked them to leave since the stop began. A request that comes later would
   * have no answer.
   */
  @Override
  public void stop() {
    running = false;
    protocols.forEach(AbstractHttp11Protocol::closeServerSocketGraceful);
    protocols.forEach(http -> http.awaitConnectionsClose(LEAVE_MS));
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
