package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.security.AuditLines;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.BalanceResponse.Kind;
import io.ottla.common.wire.admin.BalanceResponse.Obstacle;
import io.ottla.formats.json.JsonDefaults;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** The route {@code balance} on a broker with ACLs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("always")
class BalanceApiTest {
  private static final String BALANCE = "/v3/clusters/c1/balance";

  private ClosedServer server;

  @BeforeAll
  void start() throws Exception {
    server = new ClosedServer(Map.of());
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @BeforeEach
  void reset() {
    server.reset();
    server.cluster
        .change(List.of(ClosedServer.allow("bob", AclOperation.DESCRIBE, ResourceType.CLUSTER, Acl.CLUSTER_NAME)));
  }

  private HttpResponse<String> post(String user) throws Exception {
    return server.send(user, "POST", BALANCE, "application/json", "");
  }

  private static JsonNode json(HttpResponse<String> response, int status) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return JsonDefaults.mapper().build().readTree(response.body());
  }

  @Test
  void onlyTheExecutionOfAPlanIsAudited() throws Exception {
    try (AuditLines audit = new AuditLines()) {
      JsonNode plan = json(server.get("admin", BALANCE), 200);
      assertThat(plan.at("/moves/0").toString()).isEqualTo("""
          {"topic_name":"orders","partition_id":0,"replicas":[1,2,3],"target_replicas":[1,2,4],"bytes":700,\
          "reason":"LOST_BROKER","message":"Broker 3 is lost."}""");
      assertThat(audit.of("changed")).isEmpty();
      assertThat(json(post("admin"), 202).path("is_running").asBoolean()).isTrue();
      assertThat(audit.of("changed")).singleElement().asString().contains("User:admin", "BalanceRequest");
    }
    assertThat(server.cluster.changes).containsExactly(new BalanceRequest(false), new BalanceRequest(true));
  }

  @Test
  void describeOnTheClusterRevealsNoTopicAndExecutesNothing() throws Exception {
    json(server.get("alice", BALANCE), 403);
    json(post("bob"), 403);
    assertThat(server.cluster.changes).isEmpty();
    JsonNode plan = json(server.get("bob", BALANCE), 200);
    assertThat(plan.path("total_moves").asInt()).isEqualTo(1);
    assertThat(plan.toString()).doesNotContain("orders");
  }

  @Test
  void aRunThatCannotStartIsAConflictAndIsNotAudited() throws Exception {
    server.cluster.obstacles = List.of(new Obstacle(Kind.TOO_MANY_FENCED, "2 of 4 brokers are fenced."));
    try (AuditLines audit = new AuditLines()) {
      assertThat(json(post("admin"), 409).path("message").asString()).isEqualTo("2 of 4 brokers are fenced.");
      assertThat(audit.of("changed")).isEmpty();
    }
    assertThat(json(server.get("admin", BALANCE), 200).at("/obstacles/0/reason").asString())
        .isEqualTo("TOO_MANY_FENCED");
  }
}
