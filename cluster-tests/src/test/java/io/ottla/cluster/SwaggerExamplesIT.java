package io.ottla.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.SharedCluster;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Sends every example of Swagger UI to a cluster that an application uses. No webhook destination is allowed. */
@Tag("examples")
class SwaggerExamplesIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String V3 = "/v3/clusters/-";

  /** The application uses the names that an example would most likely use too, and creates all internal topics. */
  private static final String APPLICATION = """
      PUT /topics/orders {'partitions_count':1,'replication_factor':2,'configs':[{'name':'retention.ms','value':-1}]}
      PUT /topics/payments {'partitions_count':1}
      POST /topics/orders/records [1,2,3]
      POST /transactions {'records':[{'topic':'orders','value':4},{'topic':'payments','value':5}]}
      PUT /consumers/readers/offsets {'offsets':[{'topic':'orders','partition':0,'offset':1}]}
      PUT /queues/jobs {'topic':'payments'}
      POST /queues/jobs/receive {'timeout':30000}
      POST /subjects/orders-value/versions {'schema':'\\'string\\''}
      PUT /config {'compatibility':'FULL'}
      PUT /v3/clusters/-/broker-configs/log.retention.ms {'value':'2592000000'}
      PUT /v3/clusters/-/broker-configs/log.segment.bytes {'value':'16777216'}
      POST /v3/clusters/-/users {'user_name':'alice','password':'the password of this test'}
      POST /v3/clusters/-/api-keys {'user_name':'alice'}
      POST /v3/clusters/-/quotas:alter {'data':[{'user_name':'alice','name':'request_rate','value':50}]}
      POST /v3/clusters/-/acls {'resource_type':'TOPIC','resource_name':'orders','pattern_type':'LITERAL',\
      'principal':'User:alice','host':'*','operation':'WRITE','permission':'ALLOW'}""";

  /** Earlier examples delete these resources, and an example that fails with 404 would prove nothing. */
  private static final String EXAMPLE_RESOURCES = """
      PUT /topics/swagger-example {}
      PUT /queues/swagger-jobs {'topic':'swagger-example'}""";

  private static final List<String> STATE = List.of("/topics/orders/records?offset=earliest",
      "/topics/payments/records?offset=earliest", V3 + "/topics", V3 + "/topics/orders/configs",
      V3 + "/topics/payments/configs", V3 + "/broker-configs", V3 + "/group-configs", V3 + "/features", V3 + "/users",
      V3 + "/api-keys", V3 + "/acls", V3 + "/quotas", V3 + "/brokers", "/consumers/readers/offsets",
      "/queues/jobs/positions", "/subjects/orders-value/versions", "/config", "/mode");

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.combined(3)
      .with("authentication.mechanisms", "basic").with("allow.anonymous", "true").with("authorizer", "acl")
      .with("super.users", "User:ANONYMOUS").with("listener.security.protocol.map", "CLIENT:PLAINTEXT")
      .with("offsets.topic.num.partitions", "4").with("broker.session.timeout.ms", "20000"));

  private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String server = SHARED.cluster().brokers().getFirst().clientUrl();

  @AfterEach
  void closeClient() {
    client.shutdownNow();
  }

  @Test
  void noExampleChangesTheRecordsSettingsUsersOrBrokersOfAnApplication() throws Exception {
    run(APPLICATION);
    Map<String, Object> before = state();
    List<String> needInput = new ArrayList<>();
    for (String group : get("/openapi/groups").findValuesAsString("url")) {
      boolean everyday = group.endsWith("/everyday");
      for (SwaggerExample example : SwaggerExample.allOf(get(group.substring("..".length())))) {
        if (example.needsInput()) {
          needInput.add(example.id());
          continue;
        }
        if (!everyday) {
          run(EXAMPLE_RESOURCES);
        }
        send(example, everyday && !example.body().contains("RECEIPT"));
        if (!example.method().equals("GET")) { // a later example could undo the change
          state().forEach((name, now) -> assertThat(now).as("%s after %s", name, example).isEqualTo(before.get(name)));
        }
      }
    }
    assertThat(state()).isEqualTo(before);
    assertThat(needInput).containsExactlyInAnyOrder("setRegistryConfig", "deleteRegistryConfig", "setRegistryMode",
        "deleteRegistryMode");
  }

  private void send(SwaggerExample example, boolean mustSucceed) throws Exception {
    HttpResponse<InputStream> response = client.send(example.request(server, LIMIT), BodyHandlers.ofInputStream());
    try (InputStream body = response.body()) {
      // The stream of cluster events does not end.
      String text = example.id().equals("consoleEvents") ? "" : new String(body.readAllBytes(), UTF_8);
      assertThat(response.statusCode()).as("%s: %s", example, text).isLessThan(mustSucceed ? 300 : 500);
    }
  }

  /** Returns the responses that describe the cluster, without the topics, ACLs and other entries of the examples. */
  private Map<String, Object> state() {
    Map<String, Object> state = new TreeMap<>();
    for (String path : STATE) {
      JsonNode response = get(path);
      state.put(path, response.has("data") && !path.endsWith("/users")
          ? response.path("data").valueStream().filter(entry -> !entry.toString().contains("swagger-")).toList()
          : response);
    }
    state.put("broker states", get(V3 + "/brokers/-/status").path("data").valueStream()
        .map(broker -> List.of(broker.path("state"), broker.path("decommission"))).toList());
    return state;
  }

  /** Sends requests, each of which is a line with a method, a path and a body. */
  private void run(String requests) throws Exception {
    for (String line : requests.lines().toList()) {
      String[] words = line.replace('\'', '"').split(" ", 3);
      HttpResponse<String> response = client.send(HttpRequest.newBuilder(URI.create(server + words[1])).timeout(LIMIT)
          .header("Content-Type", "application/json").method(words[0], BodyPublishers.ofString(words[2])).build(),
          BodyHandlers.ofString());
      assertThat(response.statusCode()).as("%s: %s", line, response.body()).isBetween(200, 299);
    }
  }

  private JsonNode get(String path) {
    return SHARED.cluster().clientHttp().getJson(server + path, LIMIT);
  }
}
