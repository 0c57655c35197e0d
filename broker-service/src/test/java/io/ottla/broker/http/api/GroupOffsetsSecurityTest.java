package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.ClosedServer.allow;
import static io.ottla.common.security.AclOperation.DELETE;
import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.ResourceType.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.security.AuditLines;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * ACLs and the audit log for the offsets of a group. Group {@code ga} has start positions in {@code a-1} and
 * {@code b1}.
 */
@Tag("always")
class GroupOffsetsSecurityTest {
  private static final String GA = "/v3/clusters/c1/consumer-groups/ga";

  private static ClosedServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new ClosedServer(Map.of());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void storeOffsets() throws Exception {
    server.reset();
    assertThat(set("admin", "a-1")).isEqualTo(204);
    assertThat(set("admin", "b1")).isEqualTo(204);
  }

  private static int set(String user, String topic) throws Exception {
    return server.send(user, "PUT", GA + "/offsets", "application/json",
        "{\"offsets\":[{\"topic_name\":\"" + topic + "\",\"partition_id\":0,\"offset\":0,\"is_start\":true}]}")
        .statusCode();
  }

  private static int delete(String user, String path) throws Exception {
    return server.send(server.as(user, GA + path).DELETE().build()).statusCode();
  }

  @Test
  void aUserSeesAndSetsOnlyTheStartPositionsOfItsOwnTopics() throws Exception {
    for (String path : List.of("/offsets", "/lags")) {
      assertThat(server.get("alice", GA + path).body()).contains("a-1").doesNotContain("b1");
      assertThat(server.get("bob", GA + path).statusCode()).isEqualTo(403);
    }
    assertThat(List.of(set("alice", "a-2"), set("alice", "b1"), set("bob", "b1"))).containsExactly(204, 403, 403);
  }

  @Test
  void headOnAPollIsAuthenticatedAndAuthorizedBeforeItIsRejected() throws Exception {
    assertThat(server.send("alice", "POST", "/consumers/ga", MediaTypes.V2, "{\"name\":\"c\"}").statusCode())
        .isEqualTo(200);
    for (Map.Entry<String, Integer> expected : Map.of("", 401, "bob", 403, "alice", 405).entrySet()) {
      assertThat(
          server.send(server.as(expected.getKey(), "/consumers/ga/instances/c/records").HEAD().build()).statusCode())
          .as(expected.getKey()).isEqualTo(expected.getValue());
    }
  }

  @Test
  void deletingOffsetsNeedsDeleteOnTheGroupAndReadOnTheTopicAndIsAudited() throws Exception {
    try (AuditLines audit = new AuditLines()) {
      assertThat(delete("alice", "/offsets/a-1")).isEqualTo(403);
      server.cluster.change(List.of(allow("alice", DELETE, GROUP, "ga"), allow("bob", DESCRIBE, GROUP, "ga")));
      assertThat(delete("alice", "/offsets/b1")).isEqualTo(403);
      assertThat(delete("bob", "/offsets/b1")).isEqualTo(403);
      assertThat(delete("alice", "/offsets/a-1")).isEqualTo(204);
      HttpResponse<String> left = server.get("admin", GA + "/offsets");
      assertThat(left.body()).contains("b1").doesNotContain("a-1");
      assertThat(delete("alice", "")).isEqualTo(204);
      assertThat(audit.of("changed")).satisfiesExactly(
          line -> assertThat(line).contains("User:alice", "offsets of group ga in topic a-1"),
          line -> assertThat(line).contains("User:alice", "group ga"));
    }
  }

  @Test
  void offsetsCountForTheirUserUnlessItIsAnAdministrator() throws Exception {
    assertThat(set("alice", "a-2")).isEqualTo(204);
    assertThat(server.cluster.commits).extracting(GroupCall.CommitForGroup::user).containsExactly(null, null,
        "User:alice");
  }
}
