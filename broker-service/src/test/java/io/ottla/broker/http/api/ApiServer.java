package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.monitor.ChangeLog;
import io.ottla.broker.admin.monitor.NodeQueries;
import io.ottla.broker.boot.BrokerAutoConfiguration;
import io.ottla.broker.boot.BrokerHealthWiring;
import io.ottla.broker.boot.ClientApiWiring;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.lifecycle.BrokerState;
import io.ottla.broker.lifecycle.BrokerStatus;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.lifecycle.ProducerCounts;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.broker.queue.QueueFacade;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.RequestUsage;
import io.ottla.broker.transaction.AtomicWriteGateway;
import io.ottla.broker.transaction.BackupPoint;
import io.ottla.broker.transaction.BackupPointGateway;
import io.ottla.broker.transaction.TransactionGateway;
import io.ottla.common.config.Dialect;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.process.EventLoop;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.tomcat.AnyHostProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.mockito.Mockito;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.servlet.context.ServletWebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/**
 * The client API as a broker serves it, on a port of its own, above a {@link FakeCluster}. Started once for all tests.
 */
final class ApiServer {
  static final int MAX_BODY_BYTES = 200_000;
  static final int MAX_RECORDS = 1000;

  /** What health checks see; set by tests. */
  static final FakeHealth HEALTH = new FakeHealth();

  private static final FakeCluster CLUSTER = new FakeCluster();
  /** Of the listeners beside the usual one. */
  private static final Map<Dialect, Integer> PORTS = Map.of(Dialect.STRIMZI, freePort(), Dialect.REDPANDA, freePort());
  /** Port of the listener that names the {@code confluent} dialect; the main listener names none. */
  static final int CONFLUENT_PORT = freePort();
  private static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final ConfigurableApplicationContext CONTEXT = run(CLUSTER, Map.of("http.max.body.bytes",
      "" + MAX_BODY_BYTES, "http.max.records", "" + MAX_RECORDS, "message.max.bytes", "10000", "listeners",
      "CLIENT://127.0.0.1:8081,INTERNAL://127.0.0.1:19081,STRIMZI://127.0.0.1:" + PORTS.get(Dialect.STRIMZI)
          + ",REDPANDA://127.0.0.1:" + PORTS.get(Dialect.REDPANDA) + ",CONFLUENT://127.0.0.1:" + CONFLUENT_PORT,
      "http.cors.allowed.origins", "STRIMZI=https://shop.example", "webhook.allowed.destinations", "127.0.0.1:8000"));

  private static @Nullable ApiDocument document;

  private ApiServer() {
  }

  /** What a broker brings, by hand. */
  @Configuration(proxyBeanMethods = false)
  @BrokerAutoConfiguration
  @Import({ClientApiWiring.class, BrokerHealthWiring.class})
  static class Application {
    @Bean
    HealthSource health() {
      return HEALTH;
    }

    @Bean
    HeapLedger heap() {
      return new HeapLedger(new HeapPlan(Runtime.getRuntime().maxMemory()));
    }

    @Bean
    QueueFacade queues(FakeCluster cluster, AdminFacade admin, Access access) {
      return new QueueFacade(_ -> cluster.queues.router(), cluster, () -> false, MonotonicClock.system(),
          new SecureRandomSource(), admin, access);
    }

    /** A proxy, because each reset of the cluster replaces its transaction coordinator. */
    @Bean
    @Scope(scopeName = "prototype", proxyMode = ScopedProxyMode.INTERFACES)
    TransactionGateway transactions(FakeCluster cluster) {
      return cluster.transactions;
    }

    @Bean
    BackupPointGateway backupPoints(FakeCluster cluster) {
      return (topics, groups, _) -> new BackupPoint(
          cluster.image().topics().stream().filter(topic -> topics.test(topic.name()))
              .map(topic -> new BackupPoint.Topic(topic.name(), topic.id(),
                  List.of(new BackupPoint.LogEnd(0, 2, List.of(new BackupPoint.OpenTransaction(7, 1))))))
              .toList(),
          groups.test("billing") ? List.of(new BackupPoint.Group("billing", List.of())) : List.of());
    }

    @Bean
    DirectGateway direct(FakeCluster cluster) {
      return new DirectGateway(cluster, _ -> {
        throw new UnsupportedOperationException("the REST API does not use this gateway");
      }, OptionalLong::empty, MonotonicClock.system(), EventLoop.NONE, RecordValidator.withoutMetrics(cluster));
    }

    @Bean
    AtomicWriteGateway atomicWrites(FakeCluster cluster) {
      return (command, caller, groups, memory) -> {
        AtomicWriteGateway real = cluster.atomicWriter;
        return real == null ? cluster.write(command) : real.write(command, caller, groups, memory);
      };
    }

    /** Also passes the cluster's metadata changes to the event streams. */
    @Bean
    NodeQueries nodes(FakeCluster cluster, ChangeLog changes) {
      cluster.listener = changes;
      return cluster.nodes;
    }

    @Bean
    MonotonicClock clock() {
      return MonotonicClock.system();
    }
  }

  static NodeConfig config(Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "listeners",
        "CLIENT://127.0.0.1:8081,INTERNAL://127.0.0.1:19081"));
    all.putAll(settings);
    return NodeSettings.read(all);
  }

  /** The client API of a broker with these settings, on a free port. */
  static ConfigurableApplicationContext run(FakeCluster cluster, Map<String, String> settings, String... arguments) {
    List<String> options = new ArrayList<>(List.of("--server.port=0", "--server.address=127.0.0.1",
        "--management.server.port=0", "--spring.main.banner-mode=off",
        "--logging.level.org.springframework.web.servlet.PageNotFound=error"));
    options.addAll(List.of(arguments));
    return new SpringApplicationBuilder(Application.class).initializers(context -> {
      context.getBeanFactory().registerSingleton("cluster", cluster);
      context.getBeanFactory().registerSingleton("nodeConfig", config(settings));
    }).run(options.toArray(String[]::new));
  }

  /** The cluster below the API, emptied. */
  static FakeCluster freshCluster() {
    CLUSTER.reset();
    return CLUSTER;
  }

  static int port() {
    return Objects.requireNonNull(((ServletWebServerApplicationContext) CONTEXT).getWebServer()).getPort();
  }

  /** Of the listener that talks this dialect. */
  static String url(Dialect dialect) {
    return "http://127.0.0.1:" + PORTS.getOrDefault(dialect, port());
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** How the web server talks to clients. */
  static AnyHostProtocol protocol() {
    TomcatWebServer server = (TomcatWebServer) Objects
        .requireNonNull(((ServletWebServerApplicationContext) CONTEXT).getWebServer());
    return (AnyHostProtocol) server.getTomcat().getConnector().getProtocolHandler();
  }

  /** Returns Spring MVC's table of routes. */
  static RequestMappingHandlerMapping mapping() {
    return CONTEXT.getBean("requestMappingHandlerMapping", RequestMappingHandlerMapping.class);
  }

  static int managementPort() {
    return Objects.requireNonNull(CONTEXT.getEnvironment().getProperty("local.management.port", Integer.class));
  }

  /** What requests may hold. */
  static QueueAdmin anonymousQueueAdmin() {
    return CONTEXT.getBean(QueueAdmins.class)
        .forClient(new RequestContext(new Authentication(Caller.anonymous("127.0.0.1"), true, () -> true), "CLIENT",
            Mockito.mock(ClientTransport.class), Mockito.mock(RequestUsage.class)));
  }

  static MemoryBudget memory() {
    return CONTEXT.getBean(MemoryBudget.class);
  }

  static void acceptTraffic(ReadinessState state) {
    AvailabilityChangeEvent.publish(CONTEXT, state);
  }

  static URI uri(String pathAndQuery) {
    return URI.create("http://127.0.0.1:" + port() + pathAndQuery);
  }

  /** Every answer that a test gets is also compared with what the served document says of it. */
  static HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    HttpResponse<String> response = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
    if (request.uri().getPort() != port()) {
      return response;
    }
    assertThat(document().differences(response)).as("differences from the OpenAPI document (annotations of the "
        + "controllers)").isEmpty();
    return response;
  }

  /** The OpenAPI document, with examples that refer to the fake cluster. */
  static synchronized ApiDocument document() throws IOException, InterruptedException {
    if (document == null) {
      HttpResponse<String> served = CLIENT.send(HttpRequest.newBuilder(uri("/openapi")).build(),
          HttpResponse.BodyHandlers.ofString());
      assertThat(served.statusCode()).as(served.body()).isEqualTo(200);
      document = ApiDocument.forFakeCluster(served.body());
    }
    return document;
  }

  static HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(uri(path)).build());
  }

  static HttpResponse<String> get(String path, String accept) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(uri(path)).header("Accept", accept).build());
  }

  static HttpResponse<String> send(String method, String path, String contentType, String body)
      throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(uri(path)).header("Content-Type", contentType)
        .method(method.toUpperCase(Locale.ROOT), HttpRequest.BodyPublishers.ofString(body)).build());
  }

  static HttpResponse<String> post(String path, String contentType, String body)
      throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(uri(path)).header("Content-Type", contentType)
        .POST(HttpRequest.BodyPublishers.ofString(body)).build());
  }

  /** A broker's own view of itself. */
  static final class FakeHealth implements HealthSource {
    volatile BrokerState state = BrokerState.RUNNING;
    volatile int neverInSync;
    volatile boolean logDirOnline = true;
    volatile long heartbeatAgeMs = 10;
    volatile List<String> fullLogDirs = List.of();

    @Override
    public List<String> fullLogDirs() {
      return fullLogDirs;
    }

    @Override
    public BrokerStatus status() {
      boolean fenced = state != BrokerState.RUNNING;
      return new BrokerStatus(state, 7, fenced, true, 3, 3, 40, 42, 3, neverInSync, neverInSync, 1, 0,
          new TreeMap<>(Map.of("/data", logDirOnline)));
    }

    @Override
    public ProducerCounts producers() {
      return ProducerCounts.NONE;
    }

    @Override
    public OptionalLong heartbeatAgeMs() {
      return OptionalLong.of(heartbeatAgeMs);
    }
  }
}
