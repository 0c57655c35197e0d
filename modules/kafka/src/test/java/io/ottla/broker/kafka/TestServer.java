package io.ottla.broker.kafka;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.admission.ClientCapacity;
import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.sasl.SaslMechanisms;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.Throttle;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.http.Tls;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * A Kafka server on loopback with the test's own handlers and a manual clock. The users alice and bob have the API keys
 * alice-key and bob-key, of which the second expires.
 */
public final class TestServer implements AutoCloseable {
  static final String SECRET = "the-secret";
  static final long BOB_EXPIRES_MS = 4_000_000_000_000L;
  /** The descriptor limit that allows 100 Kafka connections. */
  private static final long MAX_FILES = 400;

  final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  final MemoryBudget memory = new MemoryBudget(128 << 20);
  final KafkaServer server;
  volatile boolean brokerStarted = true;
  /** Makes the clock run, so that the server does not wait forever for a handler. */
  private volatile boolean closing;
  private final AtomicLong nowMs = new AtomicLong();
  private final Authenticator authenticator;
  private volatile SecurityImage image = image(true, Map.of());

  public TestServer(Map<String, String> settings, KafkaApi... apis) {
    this(settings, null, apis);
  }

  TestServer(Map<String, String> settings, @Nullable Tls tls, KafkaApi... apis) {
    Map<String, String> all = new HashMap<>(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "listeners",
        "CLIENT://127.0.0.1:0,INTERNAL://127.0.0.1:0,KAFKA://127.0.0.1:0", "authorizer", "none"));
    all.putAll(settings);
    NodeConfig config = NodeSettings.read(all);
    authenticator = new Authenticator(config.security(), () -> image, null, nowMs::get, nowMs::get, meters);
    Admission admission = new Admission(new Throttle(() -> image, nowMs::get, meters), new UserLimits(2, 2));
    server = new KafkaServer(config, List.of(() -> List.of(apis)),
        new KafkaServer.Security(tls, SaslMechanisms.of(config.security().mechanisms(), authenticator), authenticator,
            admission),
        new KafkaServer.Resources(new ClientCapacity(320 << 20, MAX_FILES, 1, true), memory, meters,
            () -> nowMs.addAndGet(closing ? 100 : 0)),
        () -> brokerStarted);
    server.start();
  }

  private static SecurityImage image(boolean aliceEnabled, Map<String, Double> quotas) {
    String hash = ApiKey.hashOf(SECRET);
    return new SecurityImage(1,
        TreePMap.from(Map.of("alice", new User("alice", "", aliceEnabled), "bob", new User("bob", "", true))),
        TreePMap.from(Map.of("alice-key", new ApiKey("alice-key", "alice", hash, "", 0, ApiKey.NEVER), "bob-key",
            new ApiKey("bob-key", "bob", hash, "", 0, BOB_EXPIRES_MS))),
        TreePSet.empty(), quotas.isEmpty() ? TreePMap.empty()
            : TreePMap.singleton(new QuotaEntity(QuotaEntity.DEFAULT, null, null), TreePMap.from(quotas)));
  }

  void disableAlice() {
    image = image(false, Map.of());
  }

  void setQuota(String key, double perSecond) {
    image = image(true, Map.of(key, perSecond));
  }

  /** Advances the clock and checks the deadlines. */
  void advance(long ms) {
    nowMs.addAndGet(ms);
    server.checkDeadlines();
  }

  public int port() {
    return server.port();
  }

  TestClient connect() throws IOException {
    return new TestClient(new Socket(InetAddress.getLoopbackAddress(), server.port()));
  }

  int closed(CloseReason reason) {
    return (int) meters.get("ottla.kafka.connections.closed").tag("reason", reason.label()).counter().count();
  }

  @Override
  public void close() {
    closing = true;
    server.stop();
    authenticator.close();
  }
}
