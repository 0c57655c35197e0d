package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.Record;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Consumers as clients of Kafka's REST proxies use them. Partition 0 of {@code orders} has the records, partition 1 no
 * leader.
 */
@Tag("tomcat")
@Tag("always")
class ConsumersApiTest {
  private static final String V2 = "application/vnd.kafka.v2+json";
  private static final String GROUP = "/consumers/g";
  private static final String C1 = GROUP + "/instances/c1";

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void begin() throws Exception {
    cluster = ApiServer.freshCluster();
    create("c1", "\"format\":\"json\",\"auto.offset.reset\":\"earliest\"");
  }

  private static void create(String name, String settings) throws Exception {
    expect(200, "POST", GROUP, "{\"name\":\"" + name + "\"," + settings + "}");
  }

  private static HttpResponse<String> expect(int status, String method, String path, @Nullable String body)
      throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(ApiServer.uri(path));
    if (body == null || body.isEmpty()) {
      request.method(method, BodyPublishers.noBody());
    } else {
      request.method(method, BodyPublishers.ofString(body)).header("Content-Type", V2);
    }
    HttpResponse<String> answer = ApiServer.send(request.build());
    assertThat(answer.statusCode()).as(method + " " + path + " " + body + ": " + answer.body()).isEqualTo(status);
    return answer;
  }

  private void write(String... values) {
    for (String value : values) {
      cluster.log.add(new Record(cluster.log.size(), FakeCluster.ARRIVAL, null, value.getBytes(UTF_8), List.of()));
    }
  }

  private static String subscribeTo(String topic) {
    return "{\"topics\":[\"" + topic + "\"]}";
  }

  private static String poll() throws Exception {
    return expect(200, "GET", C1 + "/records?timeout=0", null).body();
  }

  private static String committed() throws Exception {
    return expect(200, "GET", C1 + "/offsets", null).body();
  }

  // ---- refusals

  /** The consumer c1 is there and has done nothing. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"POST|/consumers/g|{'name':'c1'}|409|40902",
      "POST|/consumers/g|{'format':'thrift'}|422|422", "POST|/consumers/g|{'auto.offset.reset':'first'}|422|42204",
      "POST|/consumers/g|{'auto.offset.reset':'by_duration:1h'}|422|42204",
      "POST|/consumers/g|{'isolation.level':'some'}|422|42204",
      "POST|/consumers/g|{'fetch.min.bytes':10000001}|422|40001", "POST|/consumers/g|{'fetch.min.bytes':true}|400|400",
      "POST|/consumers/g|{'foo':1}|400|400", "POST|/consumers/g%01|{}|400|40002", "POST|/consumers/g|[]|400|400",
      "POST|/consumers/g/instances/c1/subscription|{}|422|422", "POST|/consumers/g/instances/c1/subscription||422|422",
      "POST|/consumers/g/instances/c1/subscription|{'topics':'orders'}|422|422",
      "POST|/consumers/g/instances/c1/subscription|{'topic_pattern':'('}|422|422",
      "POST|/consumers/g/instances/c1/subscription|{'topics':['a'],'topic_pattern':'a'}|409|40903",
      "POST|/consumers/g/instances/none/subscription|{'topics':['a']}|404|40403",
      "POST|/consumers/h/instances/c1/subscription|{'topics':['a']}|404|40403",
      "POST|/consumers/g/instances/c1/assignments|{}|422|422",
      "GET|/consumers/g/instances/c1/records||409|40903", "GET|/consumers/g/instances/none/records||404|40403",
      "GET|/consumers/g/instances/c1/records?timeout=-2||400|400",
      "GET|/consumers/g/instances/c1/records?max_bytes=x||400|400",
      "POST|/consumers/g/instances/none/offsets||404|40403",
      "POST|/consumers/g/instances/c1/offsets|{'offsets':[{'topic':'orders','partition':0,'offset':1}]}|409|40903",
      "POST|/consumers/g/instances/c1/offsets|{'offsets':[{'topic':'none','partition':0,'offset':1}]}|404|40401",
      "POST|/consumers/g/instances/c1/offsets|{'offsets':[{'topic':'orders','partition':0,'offset':-1}]}|422|422",
      "POST|/consumers/g/instances/c1/positions|{'offsets':[{'topic':'orders','partition':0,'offset':1}]}|409|40903",
      "POST|/consumers/g/instances/c1/positions|{'offsets':[{'topic':'orders'}]}|422|422",
      "POST|/consumers/g/instances/c1/positions|{}|422|422",
      "POST|/consumers/g/instances/c1/positions/end|{'partitions':[{'topic':'none','partition':0}]}|409|40903",
      "DELETE|/consumers/g/instances/none||404|40403", "PUT|/consumers/g/offsets|{}|422|422",
      "GET|/consumers/g/offsets?partition=0||400|400"})
  void whatCannotBeDoneIsRefused(String method, String path, @Nullable String body, int status, int code)
      throws Exception {
    String json = body == null ? null : body.replace('\'', '"');
    assertThat(expect(status, method, path, json).body()).contains("\"error_code\":" + code + ",");
  }

  @Test
  void subscriptionsAndAssignmentsExcludeEachOther() throws Exception {
    String partitions = "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}";
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    expect(409, "POST", C1 + "/assignments", partitions);
    expect(204, "DELETE", C1 + "/subscription", null);
    expect(204, "POST", C1 + "/assignments", partitions);
    expect(409, "POST", C1 + "/subscription", subscribeTo("orders"));
    assertThat(expect(200, "GET", C1 + "/assignments", null).body()).isEqualTo(partitions);
  }

  // ---- reading

  @Test
  void aConsumerReadsOnWhereItIsAndCommitsWhatItHasWorkedThrough() throws Exception {
    write("1", "2");
    expect(204, "POST", C1 + "/subscription/", subscribeTo("orders"));
    assertThat(expect(200, "GET", C1 + "/subscription", null).body())
        .isEqualTo("{\"topics\":[\"orders\"],\"partitions\":[{\"orders\":[0,1]}]}");
    assertThat(poll()).contains("\"offset\":0", "\"offset\":1");
    assertThat(committed()).isEqualTo("{\"offsets\":[]}");
    write("3");
    assertThat(poll()).contains("\"offset\":2").doesNotContain("\"offset\":1");
    assertThat(committed()).contains("\"offset\":2");
    expect(204, "DELETE", C1, null);
    expect(404, "GET", C1 + "/records", null);
    assertThat(expect(200, "GET", GROUP + "/offsets", null).body()).as("what it got last was committed with its end")
        .contains("\"offset\":3");
  }

  @Test
  void anotherConsumerGoesOnFromTheCommittedOffset() throws Exception {
    write("1", "2", "3");
    create("c2", "\"format\":\"json\",\"enable.auto.commit\":false");
    String c2 = GROUP + "/instances/c2";
    expect(204, "POST", c2 + "/assignments", "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}");
    expect(204, "POST", c2 + "/offsets", "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":0}]}");
    expect(204, "DELETE", c2, null);
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    assertThat(poll()).as("offset 0 has been worked through").doesNotContain("\"offset\":0").contains("\"offset\":1",
        "\"offset\":2");
  }

  @Test
  void anEmptyListOfOffsetsCommitsNothing() throws Exception {
    write("1");
    create("c2", "\"format\":\"json\",\"enable.auto.commit\":false,\"auto.offset.reset\":\"earliest\"");
    String c2 = GROUP + "/instances/c2";
    expect(204, "POST", c2 + "/subscription", subscribeTo("orders"));
    assertThat(expect(200, "GET", c2 + "/records", null).body()).contains("\"offset\":0");
    expect(204, "POST", c2 + "/offsets", "{\"offsets\":[]}");
    assertThat(expect(200, "GET", GROUP + "/offsets", null).body()).isEqualTo("{\"offsets\":[]}");
    expect(204, "POST", c2 + "/offsets", "{}");
    assertThat(expect(200, "GET", GROUP + "/offsets", null).body()).contains("\"offset\":1");
  }

  @Test
  void positionsCountForTheNextPoll() throws Exception {
    write("1", "2", "3");
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    expect(204, "POST", C1 + "/positions", "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":2}]}");
    assertThat(poll()).contains("\"offset\":2").doesNotContain("\"offset\":1");
    String partitions = "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}";
    expect(204, "POST", C1 + "/positions/beginning", partitions);
    assertThat(poll()).contains("\"offset\":0");
    expect(204, "POST", C1 + "/positions/end", partitions);
    assertThat(poll()).isEqualTo("[]");
  }

  @Test
  void aConsumerCanReturnToTheCommittedOffsets() throws Exception {
    write("1", "2", "3");
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    assertThat(poll()).contains("\"offset\":2");
    expect(204, "POST", C1 + "/offsets", "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"next_offset\":1}]}");

    expect(204, "POST", C1 + "/positions/committed", null);

    assertThat(poll()).contains("\"offset\":1").doesNotContain("\"offset\":0");
    expect(404, "POST", GROUP + "/instances/none/positions/committed", null);
  }

  /**
   * The second consumer waits for more than there is, then gets what there is; the third has no room for as much as it
   * waits for.
   */
  @ParameterizedTest
  @CsvSource({"1000, 1000000, 100", "10000000, 10, 60000"})
  @Timeout(30)
  void aConsumerThatWaitsForManyBytesPassesOverNothing(int minBytes, int maxBytes, int timeoutMs) throws Exception {
    write("1", "2", "3");
    create("c2", "\"format\":\"json\",\"auto.offset.reset\":\"earliest\",\"fetch.min.bytes\":" + minBytes);
    String consumer = GROUP + "/instances/c2";
    expect(204, "POST", consumer + "/assignments", "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}");
    String got = expect(200, "GET", consumer + "/records?max_bytes=" + maxBytes + "&timeout=" + timeoutMs, null).body();
    assertThat(got.split("\"offset\":")).hasSize(4);
    write("4");
    assertThat(expect(200, "GET", consumer + "/records?timeout=0", null).body()).contains("\"offset\":3")
        .doesNotContain("\"offset\":2");
  }

  /** A broker that stood still, or was busy, may see its request only after that, or records only then. */
  @Test
  @Timeout(60)
  void aClientThatHasGoneTakesNoRecordsWithIt() throws Exception {
    expect(204, "POST", C1 + "/assignments", "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}");
    assertThat(poll()).isEqualTo("[]");
    for (int i = 0; i < 3; i++) {
      try (Socket client = new Socket(InetAddress.getLoopbackAddress(), ApiServer.port())) {
        client.getOutputStream().write(("GET " + C1 + "/records?timeout=60000 HTTP/1.1\r\nHost: localhost\r\n\r\n")
            .getBytes(UTF_8));
      }
    }
    write("1");
    assertThat(expect(200, "GET", C1 + "/records?timeout=30000", null).body()).contains("\"offset\":0");
  }

  /** Whether the client is there is seen by reading from its connection. */
  @Test
  @Timeout(60)
  void aRequestThatComesDuringAPollIsAnsweredAfterIt() throws Exception {
    expect(204, "POST", C1 + "/assignments", "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}");
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), ApiServer.port())) {
      client.setTcpNoDelay(true);
      String end = " HTTP/1.1\r\nHost: localhost\r\n";
      client.getOutputStream().write(("GET " + C1 + "/records?timeout=2000" + end + "\r\n").getBytes(UTF_8));
      client.getOutputStream().write(("GET /topics" + end + "Connection: close\r\n\r\n").getBytes(UTF_8));
      String answers = new String(client.getInputStream().readAllBytes(), UTF_8);
      assertThat(answers).containsSubsequence("HTTP/1.1 200", "[]", "HTTP/1.1 200", "\"orders\"");
    }
  }

  @Test
  void aConsumerStaysBeforeARecordThatItsFormatCannotShow() throws Exception {
    write("1", "not json", "3");
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    assertThat(poll()).contains("\"offset\":0").doesNotContain("\"offset\":1");
    for (int tries = 0; tries < 2; tries++) {
      assertThat(expect(422, "GET", C1 + "/records", null).body()).contains("value deserialization error",
          "\"offset\":1");
    }
    assertThat(ApiServer.get(C1 + "/records", "application/vnd.ottla.auto.v2+json").body()).contains("not json",
        "\"offset\":2");
  }

  @Test
  void onlyAnotherFormatByNameIsRefused() throws Exception {
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    HttpResponse<String> other = ApiServer.get(C1 + "/records?timeout=0", "application/vnd.kafka.binary.v2+json");
    assertThat(other.statusCode()).isEqualTo(406);
    assertThat(other.body()).contains("40601");
    for (String accept : new String[] {"*/*", V2, "application/json",
        "application/vnd.kafka.binary.v2+json, application/vnd.kafka.v2+json, application/json, */*"}) {
      HttpResponse<String> answer = ApiServer.get(C1 + "/records?timeout=0", accept);
      assertThat(answer.headers().firstValue("Content-Type")).as(accept).contains("application/vnd.kafka.json.v2+json");
    }
  }

  @Test
  void aConsumerIsToldWhereItIsAsItsProxySaysIt() throws Exception {
    HttpResponse<String> direct = expect(200, "POST", GROUP, null);
    assertThat(direct.body())
        .contains("\"base_uri\":\"http://127.0.0.1:" + ApiServer.port() + GROUP + "/instances/consumer-");
    HttpRequest proxied = HttpRequest.newBuilder(ApiServer.uri("/consumers/a%20b")).header("Content-Type", V2)
        .header("X-Forwarded-Host", "example.org").header("X-Forwarded-Proto", "https")
        .header("X-Forwarded-Path", "/kafka/").POST(BodyPublishers.ofString("{\"name\":\"c\"}")).build();
    assertThat(ApiServer.send(proxied).body())
        .isEqualTo("{\"instance_id\":\"c\",\"base_uri\":\"https://example.org/kafka/consumers/a%20b/instances/c\"}");
  }

  @Test
  void aReaderWithoutAConsumerKeepsItsPlace() throws Exception {
    String offsets = "{\"offsets\":[{\"topic\":\"orders\",\"partition\":1,\"offset\":7,\"metadata\":\"m\"}]}";
    expect(204, "PUT", "/consumers/loop/offsets", offsets);
    assertThat(expect(200, "GET", "/consumers/loop/offsets", null).body()).isEqualTo(offsets);
    assertThat(expect(200, "GET", "/consumers/loop/offsets?topic=orders&partition=0", null).body())
        .isEqualTo("{\"offsets\":[]}");
  }

  @Test
  void aCommitReturnsAnEmptyListOnlyWhereTheConfluentDialectIsNamed() throws Exception {
    write("1");
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    poll();
    HttpResponse<String> named = ApiServer
        .send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ApiServer.CONFLUENT_PORT + C1 + "/offsets"))
            .POST(BodyPublishers.noBody()).build());
    assertThat(named.statusCode()).isEqualTo(200);
    assertThat(named.body()).isEqualTo("[]");
    assertThat(named.headers().firstValue("Content-Type")).contains(V2);
    assertThat(committed()).contains("\"offset\":1");
    expect(204, "POST", C1 + "/offsets", null);
  }

  @Test
  void aHeadRequestNeitherTakesNorCommitsRecords() throws Exception {
    write("1", "2");
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    assertThat(expect(405, "HEAD", C1 + "/records", null).headers().firstValue("Allow")).contains("GET");
    assertThat(poll()).contains("\"offset\":0", "\"offset\":1");
    expect(405, "HEAD", C1 + "/records", null);
    assertThat(committed()).isEqualTo("{\"offsets\":[]}");
    expect(404, "HEAD", GROUP + "/instances/none/records", null);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"|{'topic':'orders','partition':0,'offset':0}|'topic'",
      "|{'offset':[{'topic':'orders','partition':0,'offset':0}]}|'offset'",
      "|{'Offsets':[{'topic':'orders','partition':0,'offset':0}]}|'Offsets'",
      "|{'offsets':[{'topic':'orders','partition':0,'offset':0,'nextOffset':0}]}|Did you mean 'next_offset'",
      "|{'offsets':[{'topic':'orders','partition':0,'offset':0}],'partitions':[{}]}|not both",
      "?topic=orders&partition=0&offset=0||'topic'"})
  void aCommitThatIsNotUnderstoodCommitsNothing(@Nullable String query, @Nullable String body, String named)
      throws Exception {
    write("1", "2");
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    poll();
    String path = C1 + "/offsets" + (query == null ? "" : query);
    assertThat(expect(400, "POST", path, body == null ? null : body.replace('\'', '"')).body()).contains(named);
    assertThat(committed()).isEqualTo("{\"offsets\":[]}");
  }

  @Test
  void aClientMayCommitTheRecordsThatItPolled() throws Exception {
    write("1", "2");
    expect(204, "POST", C1 + "/subscription", subscribeTo("orders"));
    expect(204, "POST", C1 + "/offsets", "{\"offsets\":null,\"partitions\":" + poll() + "}");
    assertThat(committed()).contains("\"offset\":2");
  }
}
