package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.http.internal.AppliedEndpoint;
import io.ottla.broker.http.internal.ReplicaEndpoints;
import io.ottla.broker.http.internal.StorageEndpoints;
import io.ottla.broker.http.internal.TrafficEndpoint;
import io.ottla.broker.http.internal.UsageEndpoint;
import io.ottla.broker.queue.QueueCallCodec;
import io.ottla.common.http.FaultEndpoints;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.time.MonotonicClock;
import io.ottla.controller.http.inbound.ControllerRoutes;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Case 40 of the security cases: what nodes ask of each other is nowhere but on their own port, whoever asks. */
@Tag("security")
class InternalPathsTest {
  /** All that a node of both roles serves to other nodes. Nothing is asked there, so nothing need be behind it. */
  @SuppressWarnings("NullAway")
  private static Set<String> routes() {
    try (InternalServer server = InternalServer.start("127.0.0.1", 0)) {
      FaultEndpoints.install(true, server);
      new ReplicaEndpoints(null, null, null, 1,
          MemoryBudget.unlimited(), null, null).addTo(server, QueueCallCodec.routes(null, null));
      UsageEndpoint.addTo(server, null, null);
      StorageEndpoints.addTo(server, null);
      new AppliedEndpoint(new MetadataCatalog()).addTo(server);
      new TrafficEndpoint(null).addTo(server);
      ControllerRoutes.addTo(server, null, MonotonicClock.system(), null);
      Set<String> routes = new TreeSet<>(server.routes());
      routes.add("POST " + NodeCredentials.SESSION_PATH); // without it a node cannot show its credential
      return routes;
    }
  }

  /** The class path also has what is meant for a controller's process. */
  @BeforeAll
  static void readNoApplicationProperties() {
    System.setProperty("spring.config.name", "none");
  }

  @AfterAll
  static void readThemAgain() {
    System.clearProperty("spring.config.name");
  }

  private static HttpRequest request(URI uri, String method, String credentials) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).header("Content-Type", "application/json").method(method,
        HttpRequest.BodyPublishers.ofString(method.equals("GET") ? "" : "{}"));
    return (credentials.isEmpty() ? request : request.header("Authorization", credentials)).build();
  }

  @Test
  void clientsAndOperatorsFindNoneOfThem() throws Exception {
    Set<String> routes = routes();
    assertThat(routes).hasSizeGreaterThan(40);
    String admin = ClosedServer.basic("admin", ClosedServer.PASSWORD);
    try (ClosedServer server = new ClosedServer(Map.of())) {
      for (String route : routes) {
        String method = route.split(" ")[0];
        String path = route.split(" ")[1];
        assertThat(server.send(request(server.uri(path), method, "")).statusCode()).as(route).isEqualTo(401);
        assertThat(server.send(request(server.uri(path), method, admin)).statusCode()).as(route).isEqualTo(404);
        for (String credentials : Set.of("", admin)) {
          assertThat(server.send(request(server.managementUri(path), method, credentials)).statusCode())
              .as("management: " + route).isEqualTo(404);
        }
      }
      assertThat(server.cluster.untouched()).isTrue();
    }
  }
}
