package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routes that a new user tries first. */
class ShortRoutesApiTest {
  private final FakeCluster cluster = ApiServer.freshCluster();

  @Test
  void aHyphenNamesThisClusterOnEveryV3Path() throws Exception {
    for (ApiDocument.Operation operation : ApiServer.document().operations()) {
      if (operation.path().contains("{cluster}")) {
        String path = operation.example().replace("/clusters/c1", "/clusters/-");
        assertThat(send(operation.method(), path, "").body()).as(path).doesNotContain("cannot be found", "clusters/-");
      }
    }
    assertThat(ApiServer.get("/v3/clusters/-/topics").body()).isEqualTo(ApiServer.get("/v3/clusters/c1/topics").body());
    assertThat(outcome(ApiServer.get("/v3/clusters/other/topics"))).isEqualTo("404/404");
  }

  @Test
  void theErrorNamesAMissingTopicUnlessTheListenerHasAnExplicitDialect() throws Exception {
    assertThat(ApiServer.get("/topics/nothing").body()).contains("40403", "Topic nothing not found.");
    URI confluent = URI.create("http://127.0.0.1:" + ApiServer.CONFLUENT_PORT + "/topics/nothing");
    assertThat(ApiServer.send(HttpRequest.newBuilder(confluent).build()).body())
        .contains("40403", "This server does not host this topic-partition.");
  }

  @Test
  void theErrorForABodyWithoutAnEnvelopeNamesTheRouteThatTakesIt() throws Exception {
    assertThat(send("POST", "/topics/orders", "{'amount':1}").body()).contains("POST /topics/{topic}/records");
    assertThat(send("POST", "/topics/orders", "{'records':[]}").body()).contains("missing or empty.\"");
  }

  @Test
  void putCreatesATopicWithOrWithoutABody() throws Exception {
    assertThat(outcome(send("PUT", "/topics/plain", ""))).isEqualTo("201");
    HttpResponse<String> created =
        send("PUT", "/topics/wide", "{'partitions_count':6,'configs':[{'name':'retention.ms','value':5000}]}");
    assertThat(created.body()).isEqualTo("{\"name\":\"wide\",\"partitions_count\":6,\"replication_factor\":3}");
    assertThat(cluster.created).map(request -> request.name()).containsExactly("plain", "wide");
    assertThat(cluster.created.getLast().configs()).isEqualTo(Map.of("retention.ms", "5000"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      ``                                                   | 200       | "partitions_count":2
      {'partitions_count':2,'replication_factor':-1}       | 200       | "partitions_count":2
      {'configs':[{'name':'retention.ms','value':' 1000'}]} | 200      | "partitions_count":2
      {'partitions_count':3}                               | 400/40002 | exists with partitions_count 2.
      {'replication_factor':7}                             | 400/40002 | exists with replication_factor 3.
      {'replicas_assignments':{'0':[1]}}                   | 400/40002 | exists with other replicas_assignments.
      {'configs':[{'name':'retention.ms','value':5}]}      | 400/40002 | exists with retention.ms=1000.
      {'configs':[{'name':'retention','value':5}]}         | 400/40002 | Unknown topic configuration
      {'records':[]}                                       | 400/400   | Unknown field 'records'
      """)
  void putNeverChangesAnExistingTopic(String body, String outcome, String text) throws Exception {
    HttpResponse<String> response = send("PUT", "/topics/orders", body);
    assertThat(outcome(response)).isEqualTo(outcome);
    assertThat(response.body()).contains(text);
    assertThat(cluster.untouched()).isTrue();
  }

  @Test
  void aPutWhoseTopicIsCreatedAndDeletedMeanwhileCanBeRetried() throws Exception {
    cluster.failure = ErrorCode.TOPIC_EXISTS.exception("Topic brief already exists.");
    assertThat(outcome(send("PUT", "/topics/brief", ""))).isEqualTo("503/50302");
  }

  @Test
  void deleteRemovesATopic() throws Exception {
    assertThat(outcome(send("DELETE", "/topics/orders", ""))).isEqualTo("204");
    assertThat(cluster.deleted).containsExactly("orders");
    assertThat(outcome(send("DELETE", "/topics/none", ""))).isEqualTo("404/40401");
  }

  @Test
  void aGroupIsListedDescribedAndDeleted() throws Exception {
    json(send("POST", "/consumers/a%2Fb", "{'name':'c'}"));
    send("POST", "/consumers/a%2Fb/instances/c/subscription", "{'topics':['orders']}");
    assertThat(ApiServer.get("/consumers").body()).isEqualTo("[\"a/b\"]");
    assertThat(ApiServer.get("/consumers/a%2Fb").body().replace("\"", "")).isEqualTo("{name:a/b,state:STABLE,consumers:"
        + "[{name:c,partitions:[{topic:orders,partition:0},{topic:orders,partition:1}]}]}");
    assertThat(outcome(send("DELETE", "/consumers/a%2Fb", ""))).isEqualTo("409/40903");
    send("DELETE", "/consumers/a%2Fb/instances/c", "");
    send("PUT", "/consumers/a%2Fb/offsets", "{'offsets':[{'topic':'orders','partition':0,'offset':0}]}");
    assertThat(outcome(send("DELETE", "/consumers/a%2Fb", ""))).isEqualTo("204");
    assertThat(outcome(ApiServer.get("/consumers/a%2Fb"))).isEqualTo("404/40405");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8 | /ottla/console/
      text/html                                                       | /ottla/console/
      */*                                                             |
      text/html, application/json                                     |
      text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2            |
      """)
  void onlyABrowserIsRedirectedToTheConsole(String accept, String location) throws Exception {
    HttpResponse<String> response = ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/")).header("Accept", accept)
        .header("X-Forwarded-Prefix", "/ottla").build());
    assertThat(response.statusCode()).isEqualTo(location == null ? 200 : 302);
    assertThat(response.headers().firstValue("Location").orElse(null)).isEqualTo(location);
  }
}
