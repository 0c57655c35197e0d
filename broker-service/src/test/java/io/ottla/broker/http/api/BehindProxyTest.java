package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.formats.json.JsonDefaults;
import java.net.InetAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A broker with authentication and ACLs, behind a trusted proxy at 127.0.0.1 that serves it as
 * {@code https://gate/logs}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("security")
class BehindProxyTest {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();

  private final ClosedServer server = new ClosedServer(Map.of("http.trusted.proxies", "127.0.0.1"));

  BehindProxyTest() throws Exception {
  }

  @BeforeEach
  void reset() {
    server.reset();
  }

  @AfterAll
  void close() {
    server.close();
  }

  @Test
  void everyLinkKeepsTheForwardedHostAndPrefix() throws Exception {
    assertThat(json(send(proxied("alice", "/kafka/v3/clusters/c1/topics/a-1"))).at("/partitions/related").asString())
        .isEqualTo("https://gate/logs/kafka/v3/clusters/c1/topics/a-1/partitions");
    assertThat(json(send(proxied("alice", "/consumers/ga").header("Content-Type", MediaTypes.V2)
        .POST(HttpRequest.BodyPublishers.ofString("{\"name\":\"c\"}")))).path("base_uri").asString())
        .isEqualTo("https://gate/logs/consumers/ga/instances/c");
    for (String path : List.of("/topics/a-1/records", "/topics/a-1/partitions/0/records")) {
      assertThat(send(proxied("alice", path + "?offset=earliest&timeout=0")).headers().firstValue("Link"))
          .hasValueSatisfying(link -> assertThat(link).startsWith("</logs" + path + "?"));
    }
    assertThat(send(proxied("", "/swagger-ui.html")).headers().firstValue("Location"))
        .hasValue("/logs/swagger-ui/index.html");
    assertThat(json(send(proxied("", "/openapi"))).at("/servers/0/url").asString()).isEqualTo("/logs");
    assertThat(json(server.get("", "/openapi")).at("/servers/0/url").asString()).isEqualTo("/");
    assertThat(json(send(proxied("", "/openapi/swagger-config"))).path("url").asString()).isEqualTo("../openapi");
  }

  @Test
  void aclsSeeTheClientAddressOnlyThroughATrustedProxy() throws Exception {
    server.cluster.change(List.of(new MetadataRecord.AclRecord(new Acl(ResourceType.TOPIC, "a-1", PatternType.LITERAL,
        "User:alice", "198.51.100.7", AclOperation.ALL, Permission.DENY))));
    HttpRequest denied = server.as("alice", "/topics/a-1").header("X-Forwarded-For", "198.51.100.7").build();
    assertThat(server.send(denied).statusCode()).isEqualTo(403);
    assertThat(send(server.as("alice", "/topics/a-1").header("X-Forwarded-For", "198.51.100.8")).statusCode())
        .isEqualTo(200);
    assertThat(server.client(InetAddress.ofLiteral("127.0.0.2")).send(denied, HttpResponse.BodyHandlers.ofString())
        .statusCode()).isEqualTo(200);
  }

  @Test
  void swaggerUiLoadsWithoutCredentialsAndOffersTheEnabledMechanisms() throws Exception {
    assertThat(server.get("", "/swagger-ui/index.html").statusCode()).isEqualTo(200);
    JsonNode api = json(server.get("", "/openapi"));
    assertThat(api.at("/components/securitySchemes").propertyNames()).containsExactly("basic");
    assertThat(api.path("security")).hasToString("[{\"basic\":[]}]");
    for (String path : List.of("/swagger-ui/../topics", "/swagger-ui/%2e%2e/topics", "/openapi/../topics")) {
      assertThat(server.get("", path).statusCode()).as(path).isEqualTo(401);
    }
  }

  @Test
  void probesRevealOnlyTheStatus() throws Exception {
    assertThat(server.get("", "/ready").body()).isEqualTo("{\"status\":\"UP\"}");
    assertThat(server.send(HttpRequest.newBuilder(server.managementUri("/actuator/health/readiness")).build()).body())
        .contains("components");
  }

  @Test
  void theListOfAllTopicSettingsHasOnlyPermittedTopics() throws Exception {
    server.cluster.change(List.of(ClosedServer.allow("bob", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "b1")));
    assertThat(json(server.get("bob", "/v3/clusters/c1/topics/-/configs")).path("data"))
        .isEqualTo(json(server.get("bob", "/v3/clusters/c1/topics/b1/configs")).path("data")).isNotEmpty();
    assertThat(json(server.get("admin", "/v3/clusters/c1/topics/-/configs")).findValuesAsString("topic_name"))
        .contains("a-1", "a-2", "b1");
    assertThat(server.get("bob", "/v3/clusters/c1/brokers/-/configs").statusCode()).isEqualTo(403);
    assertThat(json(server.get("admin", "/v3/clusters/c1/brokers/-/configs")).path("data"))
        .filteredOn(config -> config.path("name").asString().equals("node.id"))
        .hasSize(server.cluster.image().brokers().size());
  }

  @Test
  void aRequestThatAFilterRejectsIsCountedOnce() throws Exception {
    // Requests on one connection are handled in order, so the last one ensures that the others have been recorded.
    server.raw("PATCH /topics HTTP/1.1\r\nHost: b\r\n\r\nMADEUP /topics HTTP/1.1\r\nHost: b\r\n\r\n"
        + "PATCH /topics HTTP/1.1\r\nHost: b\r\nAuthorization: " + ClosedServer.basic("admin", ClosedServer.PASSWORD)
        + "\r\n\r\nGET /livez HTTP/1.1\r\nHost: b\r\nConnection: close\r\n\r\n");
    String metrics = server.send(HttpRequest.newBuilder(server.managementUri("/actuator/prometheus")).build()).body();
    assertThat(metrics.lines().filter(line -> line.startsWith("http_server_requests_seconds_count")))
        .anyMatch(line -> line.contains("method=\"UNKNOWN\"")).filteredOn(line -> line.contains("method=\"PATCH\""))
        .allMatch(line -> line.endsWith(" 1")).map(line -> line.replaceAll(".*status=\"(\\d+).*", "$1"))
        .containsExactlyInAnyOrder("401", "405");
  }

  private HttpRequest.Builder proxied(String user, String path) {
    return server.as(user, path).header("X-Forwarded-Host", "gate").header("X-Forwarded-Prefix", "/logs");
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return server.send(request.build());
  }

  private static JsonNode json(HttpResponse<String> response) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }
}
