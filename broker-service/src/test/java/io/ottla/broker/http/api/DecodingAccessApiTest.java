package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.ClosedServer.allow;
import static io.ottla.broker.http.api.ClosedServer.deny;
import static io.ottla.broker.http.api.QueueFixtures.JSON;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.records.decode.DecodeFixtures.framed;
import static io.ottla.broker.records.decode.DecodeFixtures.order;
import static io.ottla.broker.records.decode.DecodeFixtures.orderJson;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.broker.records.decode.DecodeFixtures;
import io.ottla.broker.registry.RegistryAccess;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.record.Record;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Decoding with ACLs. Bob reads the typed topic {@code b1}, whose first record has a schema of another subject. */
@Tag("always")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DecodingAccessApiTest {
  private static final String DENIED = "Not authorized: decoding needs DESCRIBE on a subject that has the schema 2.";
  private static final String SALARY_JSON = "{\"salary\":5}";
  private static final String PARTITION = "/topics/b1/partitions/0/records?offset=0&format=auto";

  private static ClosedServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new ClosedServer(Map.of("webhook.allowed.destinations", "127.0.0.1:8000"));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void writeRecords() {
    server.reset();
    server.cluster.change(List.of(allow("bob", AclOperation.READ, ResourceType.GROUP, "gb")));
    server.cluster.change(List.of(DecodeFixtures.typed("b1")));
    server.cluster.change(DecodeFixtures.orderSchema("b1-value"));
    server.cluster.change(DecodeFixtures.schema("payroll", 2, SchemaType.AVRO,
        "{\"type\":\"record\",\"name\":\"Pay\",\"fields\":[{\"name\":\"salary\",\"type\":\"int\"}]}"));
    append(framed(2, 10));
    append(order(7));
  }

  private static void append(byte[] value) {
    server.cluster.log.add(new Record(server.cluster.log.size(), FakeCluster.ARRIVAL, null, value, List.of()));
  }

  private static String send(String user, String method, String path, String body) throws Exception {
    HttpResponse<String> response = server.send(user, method, path, JSON, body.replace('\'', '"'));
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    return response.body();
  }

  private static String stream(String user, String path) throws Exception {
    return server.send(server.as(user, path).header("Accept", TailType.LINES).build()).body();
  }

  private static void assertDecodesOnlyTheOrder(String body) {
    assertThat(body).containsOnlyOnce(DENIED).containsOnlyOnce("\"id\":7,").doesNotContain("salary", "payroll");
  }

  @ParameterizedTest
  @ValueSource(strings = {PARTITION, "/topics/b1/records?offset=earliest&format=auto"})
  void aReadDecodesOnlyThePermittedSchemas(String path) throws Exception {
    assertDecodesOnlyTheOrder(server.get("bob", path).body());
    server.cluster.change(List.of(allow("bob", AclOperation.DESCRIBE, ResourceType.SUBJECT, "payroll")));
    assertThat(server.get("bob", path).body()).contains(SALARY_JSON, orderJson(7));
  }

  @Test
  void aDenialOnTheSubjectOverridesTheTopicsAcl() throws Exception {
    server.cluster.change(List.of(deny("bob", AclOperation.DESCRIBE, ResourceType.SUBJECT, "b1-value")));
    assertThat(json(server.get("bob", PARTITION)).findValues("value_decode_error")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {PARTITION + "&follow=false",
      "/consumers/gb/records?topics=b1&commit=auto&offset=earliest&follow=false", "/ottla/v1/topics/b1/search"})
  void aStreamContinuesAfterASchemaThatIsNotPermitted(String path) throws Exception {
    assertDecodesOnlyTheOrder(stream("bob", path));
  }

  @Test
  void aFilterCannotTestTheFieldsOfASchemaThatIsNotPermitted() throws Exception {
    String search = "/ottla/v1/topics/b1/search?q=value.salary%3D5";
    assertThat(stream("admin", search)).contains("\"event\":\"hit\"");
    assertThat(stream("bob", search)).contains("\"complete\":true").doesNotContain("\"event\":\"hit\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "avro"})
  void aConsumerContinuesAfterASchemaThatIsNotPermitted(String format) throws Exception {
    String consumer = "/consumers/gb/instances/c";
    send("bob", "POST", "/consumers/gb", "{'name':'c','format':'" + format + "','auto.offset.reset':'earliest'}");
    send("bob", "POST", consumer + "/assignments", "{'partitions':[{'topic':'b1','partition':0}]}");
    assertDecodesOnlyTheOrder(server.get("bob", consumer + "/records?timeout=0").body());
    assertThat(server.get("bob", consumer + "/records?timeout=0").body()).isEqualTo("[]");
  }

  @Test
  void aQueueDecodesWithThePermissionsOfTheWorker() throws Exception {
    send("admin", "PUT", "/queues/gb", "{'topic':'b1','start':'earliest'}");
    assertDecodesOnlyTheOrder(send("bob", "POST", "/queues/gb/receive?max_records=2&timeout=20000", ""));
  }

  @Test
  void aWebhookDecodesWithThePermissionsOfItsCurrentOwner() throws Exception {
    BlockingQueue<String> posted = new LinkedBlockingQueue<>();
    server.cluster.queues.postTo((_, _, content, _) -> {
      posted.add(DecodeFixtures.text(content.decoded().value()));
      return new WebhookSender.Result(204, "", 0);
    }, server.bean(RegistryAccess.class));
    // An owner needs ALTER on the cluster, which includes every subject that is not denied.
    server.cluster.change(List.of(allow("bob", AclOperation.ALTER, ResourceType.CLUSTER, "kafka-cluster"),
        deny("bob", AclOperation.DESCRIBE, ResourceType.SUBJECT, "payroll")));
    String hook = "{'topic':'b1','url':'http://127.0.0.1:8000/','max_in_flight':1}";

    send("bob", "PUT", "/subscriptions/gb", hook);
    assertThat(List.of(next(posted), next(posted))).containsExactly(DENIED, orderJson(7));

    send("admin", "PUT", "/subscriptions/gb", hook);
    append(framed(2, 10));
    assertThat(next(posted)).isEqualTo(SALARY_JSON);
  }

  /** Runs the coordinator's timers until the receiver has a request. */
  private static String next(BlockingQueue<String> posted) throws InterruptedException {
    while (true) {
      server.cluster.queues.skip(0);
      String next = posted.poll(20, TimeUnit.MILLISECONDS);
      if (next != null) {
        return next;
      }
    }
  }
}
