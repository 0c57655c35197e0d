package io.ottla.broker.boot;

import com.sun.management.UnixOperatingSystemMXBean;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.ottla.broker.admission.ClientCapacity;
import io.ottla.broker.admission.ConcurrencyLimiter;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.Listener;
import io.ottla.common.config.Mechanism;
import io.ottla.common.http.Tls;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.SlowClients;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.tomcat.JsonErrorReportValve;
import io.ottla.common.tomcat.TomcatListener;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.Ssl.ClientAuth;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.SmartLifecycle;

/** Configures the HTTP listeners for clients with TLS and admission control, and drains them when the broker stops. */
final class ClientServer
    implements
      WebServerFactoryCustomizer<TomcatServletWebServerFactory>,
      SmartLifecycle,
      MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(ClientServer.class);
  private static final long DRAIN_MS = 1_000;
  private static final ScheduledExecutorService TIMER = NodeThreads.timer("ottla-request-queue");
  /** Replaces Tomcat's executor, which starts its virtual threads by reflection and creates a name for each. */
  private static final ThreadFactory REQUEST_THREADS = Thread.ofVirtual().name("tomcat-handler")
      .inheritInheritableThreadLocals(false).factory();

  private final List<Listener> listeners;
  private final ClientSecurity security;
  private final @Nullable Tls tls;
  private final ClientCapacity capacity;
  private final MemoryBudget memory;
  private final List<TomcatListener> ports = new CopyOnWriteArrayList<>();
  private volatile boolean running;
  private volatile @Nullable Future<?> slowClientCheck;

  /**
   * @param listeners the client listeners; Spring Boot's server is bound to the first
   */
  ClientServer(List<Listener> listeners, ClientSecurity security, SslBundles bundles, ClientCapacity capacity,
      MemoryBudget memory) {
    this.listeners = listeners;
    this.security = security;
    this.capacity = capacity;
    this.memory = memory;
    // A client without a certificate may use another mechanism, or gets an error that names the mechanisms.
    ClientAuth clients = security.mechanisms().contains(Mechanism.MTLS) ? ClientAuth.WANT : ClientAuth.NONE;
    String bundle = security.sslBundle();
    this.tls = bundle == null ? null : new Tls("ssl.bundle.client", bundle, bundles, clients);
    if (capacity.hasFewDescriptors()) {
      LOG.warn("event=few_file_descriptors limit={} remedy=\"raise nofile (ulimit -n); each connection needs one "
          + "descriptor, and each active log segment three\"", capacity.maxFiles());
    }
  }

  /** Returns the TLS configuration for clients, which the Kafka listeners share, or null if TLS is disabled. */
  @Nullable
  Tls tls() {
    return tls;
  }

  static long maxFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  @Override
  public void customize(TomcatServletWebServerFactory factory) {
    JsonErrorReportValve.install(factory, MediaTypes::defaultFor, ErrorResponseWriter::bodyOfStatus);
    TomcatListener.addAll(factory, listeners, (port, listener) -> {
      if (tls != null && security.isEncrypted(listener)) {
        tls.secure(port);
      }
      ConcurrencyLimiter limiter = new ConcurrencyLimiter(capacity.permitsPerListener(), memory,
          MonotonicClock.system(), request -> REQUEST_THREADS.newThread(request).start(),
          check -> TIMER.schedule(check, ConcurrencyLimiter.CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS));
      port.limit(capacity.connectionsPerListener(), capacity.permitsPerListener(), limiter::execute);
      if (!security.mechanisms().isEmpty()) {
        port.limitUnauthenticated();
      }
      memory.reserveForConnections(() -> port.connections() * ClientCapacity.BYTES_PER_CONNECTION);
      ports.add(port);
    });
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    if (tls != null) {
      tls.bindTo(registry);
    }
  }

  @Override
  public void start() {
    running = true;
    MonotonicClock clock = MonotonicClock.system();
    slowClientCheck = TIMER.scheduleWithFixedDelay(() -> memory.slowClients().check(clock.millis()),
        SlowClients.CHECK_INTERVAL_MS, SlowClients.CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
    LOG.info("event=client_limits heap={} memory_for_requests={} connections={} long_lived_requests={}",
        capacity.plan().heapBytes(), memory.limit(), capacity.connections(), capacity.longLivedRequests(memory));
  }

  /**
   * Stops accepting connections, so that a client whose connection is refused knows that its request was not sent.
   * Connected clients get a short time to act on the {@code Connection: close} header of their last response, because a
   * later request would get no response.
   */
  @Override
  public void stop() {
    running = false;
    Future<?> check = slowClientCheck;
    if (check != null) {
      check.cancel(false);
    }
    ports.forEach(TomcatListener::stopAccepting);
    ports.forEach(port -> port.awaitConnectionsClosed(DRAIN_MS));
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /** Stops after the broker, which serves clients until its controlled shutdown ends, and before the web server. */
  @Override
  public int getPhase() {
    return SmartLifecycle.DEFAULT_PHASE - 1;
  }
}
