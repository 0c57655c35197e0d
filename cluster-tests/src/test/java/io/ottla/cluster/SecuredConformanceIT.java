package io.ottla.cluster;

import static io.ottla.cluster.ConformanceCluster.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.Conformance;
import io.ottla.broker.http.api.Conformance.Scenario;
import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Node;
import io.ottla.common.config.Dialect;
import io.ottla.formats.json.JsonDefaults;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The conformance table and waiting requests on three brokers with authentication and ACLs. The client is an ordinary
 * user, so leaders, coordinators and controllers authorize its forwarded requests as well. The test harness is the
 * anonymous super user.
 */
@Tag(Fixture.TAG)
@Tag("security")
class SecuredConformanceIT {
  private static final String PASSWORD = "correct horse battery";
  private static final String RECORDS = "application/vnd.kafka.json.v2+json";

  @RegisterExtension
  static final Fixture FIXTURE = Fixture.SECURED;

  private static String clusterPath = "";
  private static int requests;

  @BeforeAll
  static void createUser() throws Exception {
    clusterPath = "/v3/clusters/" + JsonDefaults.mapper().build()
        .readTree(asSuperUser("GET", "/v3/clusters", "application/json", "")).at("/data/0/cluster_id").asString();
    createUser("app");
  }

  private static void createUser(String user) throws Exception {
    asSuperUser("POST", clusterPath + "/users", "application/json",
        "{\"user_name\":\"" + user + "\",\"password\":\"" + PASSWORD + "\"}");
    for (var resource : Map.of("TOPIC", "*", "GROUP", "*", "CLUSTER", "kafka-cluster").entrySet()) {
      asSuperUser("POST", clusterPath + "/acls", "application/json", """
          {"resource_type":"%s","resource_name":"%s","pattern_type":"LITERAL","principal":"User:%s","host":"*",
           "operation":"ALL","permission":"ALLOW"}""".formatted(resource.getKey(), resource.getValue(), user));
    }
  }

  private static Node nextBroker() {
    List<Node> brokers = FIXTURE.cluster().brokers();
    return brokers.get(requests++ % brokers.size());
  }

  private static String asSuperUser(String method, String path, String type, String body) throws Exception {
    HttpResponse<String> response = CLIENT.send(HttpRequest.newBuilder(URI.create(nextBroker().clientUrl() + path))
        .header("Content-Type", type).method(method, HttpRequest.BodyPublishers.ofString(body)).build(),
        HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    return response.body();
  }

  private static HttpRequest as(String user, HttpRequest request) {
    return HttpRequest.newBuilder(request, (_, _) -> true).header("Authorization",
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8)))
        .build();
  }

  static List<Scenario> scenarios() {
    return Conformance.scenarios();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  void anAuthorizedUserGetsTheSameResponsesAsOnAnOpenCluster(Scenario scenario) throws Exception {
    scenario.run(asApp(), Dialect.CONFLUENT);
  }

  @Test
  void aReadFromTheEndKeepsARecordThatIsSmallerThanMinBytes() throws Exception {
    String topic = asApp().newTopic();
    List<CompletableFuture<HttpResponse<String>>> reads = startReads("app", topic, 6_000);
    produce(topic);
    assertThat(reads).allSatisfy(read -> assertThat(read.join().body()).contains("\"value\":\"later\""));
  }

  @Test
  void theReadsOfADeletedUserEndWithoutLaterRecords() throws Exception {
    createUser("leaver");
    String topic = asApp().newTopic();
    List<CompletableFuture<HttpResponse<String>>> reads = startReads("leaver", topic, 60_000);
    asSuperUser("DELETE", clusterPath + "/users/leaver", "application/json", "");
    produce(topic);
    assertThat(reads).allSatisfy(read -> assertThat(read.get(30, TimeUnit.SECONDS).statusCode()).isEqualTo(401));
  }

  private static void produce(String topic) throws Exception {
    asSuperUser("POST", "/topics/" + topic + "/partitions/0", RECORDS, "{\"records\":[{\"value\":\"later\"}]}");
  }

  /** Starts a partition read and a topic read on each broker, and gives them time to resolve {@code latest}. */
  private static List<CompletableFuture<HttpResponse<String>>> startReads(String user, String topic, int timeoutMs)
      throws Exception {
    List<String> urls = FIXTURE.cluster().brokers().stream().<String>mapMulti((broker, each) -> {
      each.accept(broker.clientUrl() + "/topics/" + topic + "/partitions/0/records?offset=latest&min_bytes=100000");
      each.accept(broker.clientUrl() + "/topics/" + topic + "/records?offset=latest&min_bytes=100000");
    }).toList();
    for (String url : urls) { // each broker verifies the password now, which is slow
      assertThat(get(user, url).join().statusCode()).isEqualTo(200);
    }
    List<CompletableFuture<HttpResponse<String>>> reads = new ArrayList<>();
    urls.forEach(url -> reads.add(get(user, url + "&timeout=" + timeoutMs)));
    Thread.sleep(2_500);
    return reads;
  }

  private static CompletableFuture<HttpResponse<String>> get(String user, String url) {
    return CLIENT.sendAsync(as(user, HttpRequest.newBuilder(URI.create(url)).header("Accept", RECORDS).build()),
        HttpResponse.BodyHandlers.ofString());
  }

  private static ConformanceCluster asApp() {
    return new ConformanceCluster(FIXTURE.cluster(), SecuredConformanceIT::nextBroker, Dialect.CONFLUENT,
        request -> as("app", request));
  }
}
