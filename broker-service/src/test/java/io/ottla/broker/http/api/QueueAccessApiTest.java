package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.JSON;
import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueImage;
import io.ottla.common.record.Record;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The ACLs of queues and subscriptions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("always")
class QueueAccessApiTest {
  private static final String QUEUE = "{\"topic\":\"work\",\"dead_letter_topic\":\"dead\"}";
  private static final String HOOK = "{\"topic\":\"work\",\"url\":\"http://127.0.0.1:8000/\"}";

  private ClosedServer server;

  @BeforeAll
  void start() throws Exception {
    server = new ClosedServer(Map.of("webhook.allowed.destinations", "127.0.0.1:8000"));
  }

  @AfterAll
  void stop() {
    server.close();
  }

  private void createQueues() throws Exception {
    server.reset();
    prepare(server.cluster);
    json(as("admin", "PUT /queues/jobs", QUEUE));
    json(as("admin", "PUT /subscriptions/hook", HOOK));
  }

  private HttpResponse<String> as(String user, String request, String body) throws Exception {
    String[] parts = request.split(" ", -1);
    return server.send(user, parts[0], parts[1], JSON, body);
  }

  /** Returns an ACL of bob from its operation, resource type and name. */
  private static Acl acl(String text) {
    String[] parts = text.split(":", -1);
    return ClosedServer.acl("bob", AclOperation.valueOf(parts[0]), ResourceType.valueOf(parts[1]), parts[2],
        Permission.ALLOW);
  }

  private void grant(Stream<String> acls) {
    server.cluster.change(acls.<MetadataRecord>map(text -> new MetadataRecord.AclRecord(acl(text))).toList());
  }

  Stream<Arguments> requests() {
    String worker = "READ:GROUP:jobs READ:TOPIC:work";
    String reader = "READ:GROUP:hook READ:TOPIC:work";
    String owner = reader + " ALTER:CLUSTER:kafka-cluster";
    String receipts = "{\"receipts\":[\"a\"]}";
    String seek = "{\"to\":\"latest\"}";
    return Stream.of(arguments("PUT /queues/jobs", QUEUE, worker + " WRITE:TOPIC:dead", "200"),
        arguments("GET /queues/jobs", "", "DESCRIBE:GROUP:jobs DESCRIBE:TOPIC:work", "200"),
        arguments("GET /queues/jobs/positions", "", "DESCRIBE:GROUP:jobs DESCRIBE:TOPIC:work", "200"),
        arguments("GET /queues/missing", "", "DESCRIBE:GROUP:missing", "404/40410"),
        arguments("DELETE /queues/jobs", "", "DELETE:GROUP:jobs", "204"),
        arguments("POST /queues/jobs/receive", "", worker, "200"),
        arguments("POST /queues/jobs/ack", receipts, worker, "400/400"),
        arguments("POST /queues/jobs/release", receipts, worker, "400/400"),
        arguments("POST /queues/jobs/extend", receipts, worker, "400/400"),
        arguments("POST /queues/jobs/reject", receipts, worker, "400/400"),
        arguments("POST /queues/jobs/redrive", "{}", worker, "200"),
        arguments("POST /queues/jobs/seek", seek, worker, "204"),
        arguments("PUT /subscriptions/hook", HOOK, owner, "200"),
        arguments("POST /subscriptions/hook/rotate-secret", "{}", owner, "200"),
        arguments("POST /subscriptions/hook/pause", "", reader, "204"),
        arguments("POST /subscriptions/hook/resume", "", reader, "204"),
        arguments("POST /subscriptions/hook/seek", seek, reader, "204"),
        arguments("GET /subscriptions/hook", "", "DESCRIBE:GROUP:hook DESCRIBE:TOPIC:work", "200"),
        arguments("DELETE /subscriptions/hook", "", "DELETE:GROUP:hook", "204"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("requests")
  void aRequestNeedsEachOfItsPermissionsAndNoOther(String request, String body, String acls, String allowed)
      throws Exception {
    List<String> needed = List.of(acls.split(" "));
    for (String missing : needed) {
      createQueues();
      grant(needed.stream().filter(acl -> !acl.equals(missing)));
      QueueImage before = server.cluster.image().queues();
      assertThat(outcome(as("bob", request, body))).as("without " + missing).isEqualTo("403/40301");
      assertThat(server.cluster.image().queues()).isEqualTo(before);
    }
    grant(Stream.of(needed.getLast()));
    assertThat(outcome(as("bob", request, body))).isEqualTo(allowed);
  }

  Stream<Arguments> controlRequests() {
    String worker = "READ:GROUP:jobs READ:TOPIC:work";
    String reader = "READ:GROUP:hook READ:TOPIC:work";
    return Stream.of(arguments("POST /queues/jobs/pause", worker, "204"),
        arguments("POST /queues/jobs/resume", worker, "204"),
        arguments("GET /queues/jobs/records", "DESCRIBE:GROUP:jobs DESCRIBE:TOPIC:work", "200"),
        arguments("POST /queues/jobs/records/0/9/cancel", worker, "404/40412"),
        arguments("POST /queues/jobs/records/0/9/due", worker, "404/40412"),
        arguments("GET /subscriptions/hook/records", "DESCRIBE:GROUP:hook DESCRIBE:TOPIC:work", "200"),
        arguments("POST /subscriptions/hook/records/0/9/cancel", reader, "404/40412"),
        arguments("POST /subscriptions/hook/records/0/9/due", reader, "404/40412"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("controlRequests")
  void aControlRequestNeedsEachOfItsPermissions(String request, String acls, String allowed) throws Exception {
    List<String> needed = List.of(acls.split(" "));
    for (String missing : needed) {
      createQueues();
      grant(needed.stream().filter(acl -> !acl.equals(missing)));
      if (missing.startsWith("READ")) {
        grant(Stream.of(missing.replace("READ", "DESCRIBE")));
      }
      assertThat(outcome(as("bob", request, ""))).as("without " + missing).isEqualTo("403/40301");
    }
    grant(Stream.of(needed.getLast()));
    assertThat(outcome(as("bob", request, ""))).isEqualTo(allowed);
  }

  @Test
  void theBytesThatAListingReadsCountTowardTheQuota() throws Exception {
    createQueues();
    server.cluster.log.add(new Record(0, 1, null, new byte[50_000], List.of()));
    server.cluster
        .change(List.of(new MetadataRecord.QuotaRecord(new QuotaEntity("bob", null, null), "consumer_byte_rate", 1e3)));
    grant(Stream.of("DESCRIBE:GROUP:jobs", "DESCRIBE:TOPIC:work"));
    assertThat(json(server.get("bob", "/queues/jobs/records")).path("records")).isEmpty();
    assertThat(server.get("bob", "/queues/jobs/records").statusCode()).isEqualTo(429);
  }

  @Test
  void onlyAProducerOfTheTopicRestoresWhatTurnsDeadLettersIntoJobs() throws Exception {
    createQueues();
    json(as("admin", "PUT /queues/new", QUEUE.replace("}", ",\"start\":\"restore\"}")));
    assertThat(outcome(server.get("bob", "/queues/new/checkpoint"))).isEqualTo("403/40301");
    String signer = json(server.get("admin", "/queues/new/checkpoint")).at("/dead_letters/signers/0").toString();
    DeadLetterSecret keys =
        Objects.requireNonNull(Objects.requireNonNull(server.cluster.image().queues().get("new")).deadLetterSecret());
    String withKey = "{\"next_offsets\":[],\"dead_letters\":{\"signers\":[" + signer + "]}}";

    grant(Stream.of("READ:GROUP:new", "READ:TOPIC:work", "WRITE:TOPIC:dead"));
    assertThat(server.get("bob", "/queues/new/checkpoint").body()).contains(signer, keys.publicKey());
    for (String body : List.of(withKey, "{\"copies\":[{\"partition\":0,\"offset\":0}]}",
        "{\"unsettled\":[{\"partition\":0,\"offset\":0,\"copy\":{\"partition\":0,\"offset\":0}}]}")) {
      assertThat(outcome(as("bob", "POST /queues/new/checkpoint", body))).isEqualTo("403/40301");
    }

    grant(Stream.of("WRITE:TOPIC:work"));
    assertThat(server.get("bob", "/queues/new/checkpoint").body()).contains(signer).doesNotContain(keys.secret());
    assertThat(outcome(as("bob", "POST /queues/new/checkpoint", withKey))).isEqualTo("200");
  }

  @Test
  void restoringCopiesNeedsReadOnTheDeadLetterTopicAndNoErrorNamesIt() throws Exception {
    createQueues();
    json(as("admin", "PUT /queues/new", QUEUE.replace("}", ",\"start\":\"restore\"}")));
    grant(Stream.of("READ:GROUP:*", "READ:TOPIC:work", "WRITE:TOPIC:work"));
    String copies = "{\"copies\":[{\"partition\":0,\"offset\":0}]}";
    assertThat(as("bob", "POST /queues/new/checkpoint", copies).body())
        .contains("needs READ on the dead-letter topic of queue new");
    grant(Stream.of("READ:TOPIC:dead"));
    assertThat(as("bob", "POST /queues/new/checkpoint", copies).body()).contains("an offset that does not exist");

    server.cluster.change(List.of(new MetadataRecord.RemoveAcl(acl("READ:TOPIC:dead")),
        new MetadataRecord.RemoveTopic(server.cluster.image().topic("dead").orElseThrow().id())));
    assertThat(as("bob", "POST /queues/jobs/redrive", "{}").body())
        .contains("The dead-letter topic of jobs does not exist");
  }

  @Test
  void aWarningNamesOnlyTheQueuesThatTheCallerMayDescribe() throws Exception {
    createQueues();
    grant(Stream.of("DELETE:TOPIC:work", "DESCRIBE:GROUP:hook"));

    assertThat(as("bob", "DELETE /v3/clusters/c1/topics/work", "").headers().allValues("Warning")).singleElement()
        .asString().contains("subscription hook and 1 more").doesNotContain("jobs");
  }

  @Test
  void aListContainsOnlyWhatTheUserMayDescribe() throws Exception {
    createQueues();
    json(as("admin", "PUT /queues/visible", QUEUE));
    grant(Stream.of("DESCRIBE:GROUP:visible", "DESCRIBE:TOPIC:work"));
    assertThat(json(server.get("bob", "/queues")).findValuesAsString("name")).containsExactly("visible");
    assertThat(json(server.get("bob", "/subscriptions")).path("subscriptions")).isEmpty();
    assertThat(server.get("", "/queues").statusCode()).isEqualTo(401);
  }

  @Test
  void aPermissionOnAllGroupsRevealsNoTopic() throws Exception {
    createQueues();
    grant(Stream.of("READ:GROUP:*"));
    assertThat(json(server.get("bob", "/queues")).path("queues")).isEmpty();
    assertThat(json(server.get("bob", "/subscriptions")).path("subscriptions")).isEmpty();
    for (String request : List.of("GET /queues/jobs", "POST /queues/jobs/receive")) {
      assertThat(as("bob", request, "").body()).contains("on the topic of queue jobs").doesNotContain("work");
    }

    grant(Stream.of("READ:TOPIC:work"));
    assertThat(json(server.get("bob", "/queues")).findValuesAsString("dead_letter_topic")).containsExactly("(hidden)");
    assertThat(outcome(as("bob", "PUT /queues/jobs", QUEUE.replace(":\"dead", ":\"(hidden)")))).isEqualTo("403/40301");
    grant(Stream.of("DESCRIBE:TOPIC:dead"));
    assertThat(describe("/queues/jobs").path("dead_letter_topic").asString()).isEqualTo("dead");
  }

  private JsonNode describe(String path) throws Exception {
    return json(server.get("admin", path));
  }

  @Test
  void namingADeadLetterTopicWithASchemaNeedsAlterConfigs() throws Exception {
    createQueues();
    server.cluster.change(
        List.of(new MetadataRecord.SchemaRecord(server.cluster.image().topic("dead").orElseThrow().id(), 1, "{}")));
    grant(Stream.of("READ:GROUP:jobs", "READ:TOPIC:work", "WRITE:TOPIC:dead"));
    assertThat(outcome(as("bob", "PUT /queues/jobs", QUEUE))).isEqualTo("403/40301");
    grant(Stream.of("ALTER_CONFIGS:TOPIC:dead"));
    assertThat(outcome(as("bob", "PUT /queues/jobs", QUEUE))).isEqualTo("200");
  }

  @Test
  void theCallerOfTheLastPutIsTheOwner() throws Exception {
    createQueues();
    QueueDefinition jobs = Objects.requireNonNull(server.cluster.image().queues().get("jobs"));
    server.cluster.change(List.of(new MetadataRecord.QueueRecord(jobs.with(jobs.settings(), null).ownedBy(null))));
    grant(Stream.of("READ:GROUP:*", "READ:TOPIC:work", "WRITE:TOPIC:dead"));
    assertThat(describe("/queues/jobs").has("owner")).isFalse();
    assertThat(describe("/queues/jobs").path("needs_owner").asBoolean()).isTrue();

    json(as("admin", "PUT /subscriptions/hook", HOOK));
    assertThat(outcome(as("bob", "POST /subscriptions/hook/pause", ""))).isEqualTo("204");
    assertThat(describe("/subscriptions/hook").path("owner").asString()).isEqualTo("User:admin");

    ObjectNode forged = ((ObjectNode) describe("/queues/jobs")).put("owner", "User:admin");
    HttpResponse<String> put = as("bob", "PUT /queues/jobs", forged.remove(List.of("name", "counts")).toString());
    assertThat(json(put).path("owner").asString()).isEqualTo("User:bob");
    assertThat(json(put).has("needs_owner") || json(put).has("blocked_reason")).isFalse();
    assertThat(put.headers().allValues("Warning")).anyMatch(warning -> warning.contains("'owner' is ignored"));

    server.cluster.change(List.of(new MetadataRecord.RemoveAcl(acl("WRITE:TOPIC:dead"))));
    assertThat(describe("/queues").at("/queues/0/blocked_reason").asString()).contains("User:bob lacks WRITE");
    assertThat(json(as("admin", "PUT /queues/jobs", QUEUE)).has("blocked_reason")).isFalse();
  }

  /** The released clients remove only the read-only fields that the released descriptions have. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      /queues/jobs        | name counts                    | dead_letter_error read_error restoring
      /subscriptions/hook | name counts state last_failure | dead_letter_error read_error restoring throttled_until
      """)
  void aPutAcceptsEveryNewFieldOfADescription(String path, String removed, String added) throws Exception {
    createQueues();
    ObjectNode body = (ObjectNode) describe(path);
    List.of(added.split(" ")).forEach(name -> body.put(name, "any"));
    body.remove(List.of(removed.split(" ")));

    assertThat(json(as("admin", "PUT " + path, body.put("max_in_flight", 7).toString())).path("max_in_flight").asInt())
        .isEqualTo(7);
  }

  @Test
  void aWaitingWorkerThatLosesItsPermissionGetsNoRecordAndUsesNoDelivery() throws Exception {
    createQueues();
    json(as("admin", "POST /queues/jobs/receive", ""));
    as("admin", "DELETE /subscriptions/hook", "");
    grant(Stream.of("READ:GROUP:jobs", "READ:TOPIC:work"));
    server.cluster.reads.clear();
    try (ExecutorService worker = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<HttpResponse<String>> waiting =
          worker.submit(() -> as("bob", "POST /queues/jobs/receive?timeout=30000", ""));
      await().until(() -> !server.cluster.reads.isEmpty());
      server.cluster.change(List.of(new MetadataRecord.RemoveAcl(acl("READ:TOPIC:work"))));
      append(server.cluster, 1);
      assertThat(outcome(waiting.get())).isEqualTo("403/40301");
    }
    assertThat(json(as("admin", "POST /queues/jobs/receive?timeout=30000", "")).at("/0/delivery_count").asInt())
        .isEqualTo(1);
  }

  @Test
  void anOrderedBacklogPreventsMorePartitionsAndIsNamedOnlyToClientsThatMayDescribeIt() throws Exception {
    createQueues();
    grant(Stream.of("ALTER:TOPIC:work"));
    String grow = "PATCH /v3/clusters/c1/topics/work";
    String body = "{\"partitions_count\":2}";
    QueueFixtures.append(server.cluster, 1);
    assertThat(outcome(as("admin", grow, body))).isEqualTo("200");

    json(as("admin", "PUT /queues/jobs", "{\"topic\":\"work\",\"ordering\":\"key\"}"));
    assertThat(outcome(as("admin", grow, body))).isEqualTo("409/40901");
    assertThat(as("admin", grow, body).body()).contains("queue jobs has unsettled records");
    assertThat(as("bob", grow, body).body()).contains("has unsettled records").doesNotContain("jobs");
    assertThat(outcome(as("bob", grow, body.replace("}", ",\"force\":true}")))).isEqualTo("200");

    TopicImage work = server.cluster.image().topic("work").orElseThrow();
    server.cluster.change(List.of(new MetadataRecord.PartitionRecord(work.id(), 1, work.partitions().getFirst())));
    assertThat(json(as("admin", "GET /ottla/v1/history", "")).findValuesAsString("ordered_queue")).containsOnly("jobs");
    assertThat(json(as("bob", "GET /ottla/v1/history", "")).findValuesAsString("ordered_queue")).isEmpty();
  }
}
