package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.Record;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.web.util.UriUtils;

/**
 * Consumer groups as resources. Consumer {@code c1} of group {@code g} chose partition 0 of {@code orders}, which has
 * five records, and has worked through two.
 */
class ConsumerGroupsApiTest {
  private static final String GROUPS = "/v3/clusters/c1/consumer-groups";
  private static final String C1 = "/consumers/g/instances/c1";

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void begin() throws Exception {
    cluster = ApiServer.freshCluster();
    for (int i = 0; i < 5; i++) {
      cluster.log.add(new Record(i, FakeCluster.ARRIVAL, null, null, List.of()));
    }
    expect(200, "POST", "/consumers/g", "{\"name\":\"c1\"}");
    expect(204, "POST", C1 + "/assignments", "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}");
  }

  private static String expect(int status, String method, String path, String body) throws Exception {
    HttpResponse<String> answer = ApiServer.send(HttpRequest.newBuilder(ApiServer.uri(path))
        .header("Content-Type", path.startsWith(GROUPS) ? "application/json" : "application/vnd.kafka.v2+json")
        .method(method, BodyPublishers.ofString(body)).build());
    assertThat(answer.statusCode()).as(method + " " + path + " " + body + ": " + answer.body()).isEqualTo(status);
    return answer.body();
  }

  private static String get(String path) throws Exception {
    return expect(200, "GET", GROUPS + path, "");
  }

  private static void commit() throws Exception {
    expect(204, "POST", C1 + "/offsets", "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":1}]}");
  }

  @Test
  void aConsumerHasItsProtocolItsHostAndItsPartitions() throws Exception {
    assertThat(get("/g/consumers")).contains("\"protocol\":\"HTTP\",\"host\":\"127.0.0.1\",\"is_expired\":false,"
        + "\"assigned_partitions\":{\"orders\":[0]}");
  }

  @Test
  void aReaderThatChoseItsPartitionsIsShown() throws Exception {
    assertThat(get("")).contains("\"consumer_group_id\":\"g\",\"is_simple\":true,\"partition_assignor\":\"\","
        + "\"state\":\"EMPTY\",\"type\":\"CONSUMER\"");
    assertThat(get("/g/consumers")).contains("\"consumer_id\":\"c1\",\"instance_id\":null,\"client_id\":\"c1\"");
    assertThat(get("/g/consumers/c1/assignments")).contains("\"topic_name\":\"orders\",\"partition_id\":0");
  }

  /** Replaces the consumer with one that gets no start position. */
  private static void withoutAStartPosition() throws Exception {
    expect(204, "DELETE", C1, "");
    expect(204, "DELETE", GROUPS + "/g", "");
    expect(200, "POST", "/consumers/g", "{\"name\":\"c1\",\"auto.offset.reset\":\"none\"}");
    expect(204, "POST", C1 + "/assignments", "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}");
  }

  @Test
  void withoutACommitOrAStartPositionTheLagIsNotKnown() throws Exception {
    withoutAStartPosition();
    assertThat(get("/g/lags"))
        .contains("\"current_offset\":null,\"log_end_offset\":5,\"lag\":null,\"consumer_id\":\"c1\"");
    assertThat(get("/g/lag-summary")).contains("\"max_lag_topic_name\":null", "\"max_lag\":null",
        "\"total_lag\":null");
    commit();
    assertThat(get("/g/lags")).contains("\"current_offset\":2,\"log_end_offset\":5,\"lag\":3,\"consumer_id\":\"c1\"");
    assertThat(get("/g/lag-summary")).contains("\"max_lag_consumer_id\":\"c1\"", "\"max_lag_topic_name\":\"orders\"",
        "\"max_lag\":3,\"total_lag\":3");
  }

  @Test
  void deletedRecordsDoNotCountAsLag() throws Exception {
    commit();
    cluster.logStart = 4;
    assertThat(get("/g/lags")).contains("\"current_offset\":2,\"log_end_offset\":5,\"lag\":1,");
    cluster.logStart = 5;
    assertThat(get("/g/lag-summary")).contains("\"max_lag\":0,\"total_lag\":0");
  }

  @Test
  void withoutACommitTheLagCountsFromTheStartPositionAlsoAfterTheConsumerHasLeft() throws Exception {
    expect(200, "GET", C1 + "/records?timeout=0", "");
    cluster.log.add(new Record(5, FakeCluster.ARRIVAL, null, null, List.of()));
    assertThat(get("/g/lags")).contains("\"current_offset\":5,\"log_end_offset\":6,\"lag\":1,");
    expect(204, "DELETE", C1, "");
    assertThat(get("/g/lag-summary")).contains("\"max_lag\":1,\"total_lag\":1");
  }

  private static String confluent(int status, String path) throws Exception {
    HttpResponse<String> response = ApiServer
        .send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ApiServer.CONFLUENT_PORT + GROUPS + path)).build());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    // the only fields that Confluent's schema lets be null
    return response.body().replaceAll("(instance_id|next)\":null", "");
  }

  @Test
  void theNamedConfluentDialectReturnsNoNullNumbersOrLinks() throws Exception {
    withoutAStartPosition();
    assertThat(confluent(200, "/g/lags")).contains("\"data\":[]");
    confluent(404, "/g/lags/orders/partitions/0");
    assertThat(confluent(200, "/g/lag-summary")).contains("\"max_lag\":0,\"total_lag\":0").doesNotContain("null");
    commit();
    expect(204, "DELETE", C1, "");
    assertThat(confluent(200, "/g/lags")).contains("\"lag\":3").doesNotContain("null");
    assertThat(confluent(200, "/g/lag-summary")).contains("\"max_lag\":3,\"total_lag\":3").doesNotContain("null");
    expect(204, "PUT", "/consumers/g/offsets", "{\"offsets\":[{\"topic\":\"orders\",\"partition\":1,\"offset\":7}]}");
    assertThat(confluent(503, "/g/lags")).contains("Partition 1 of topic orders");
  }

  @Test
  void whereNoLeaderIsTheEndIsNotKnown() throws Exception {
    expect(204, "PUT", "/consumers/loop/offsets",
        "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":5},{\"topic\":\"orders\",\"partition\":1,"
            + "\"offset\":7}]}");
    assertThat(get("/loop/lags")).contains("\"current_offset\":5,\"log_end_offset\":5,\"lag\":0,\"consumer_id\":\"\"",
        "\"current_offset\":7,\"log_end_offset\":null,\"lag\":null");
    assertThat(expect(503, "GET", GROUPS + "/loop/lag-summary", "")).contains("50302", "Partition 1 of topic orders");
  }

  @Test
  void aGroupThatSharesPartitionsIsNotSimple() throws Exception {
    expect(204, "DELETE", C1 + "/subscription", "");
    expect(204, "POST", C1 + "/subscription", "{\"topics\":[\"orders\"]}");
    assertThat(get("/g")).contains("\"is_simple\":false,\"partition_assignor\":\"uniform\",\"state\":\"STABLE\"");
    assertThat(expect(409, "DELETE", GROUPS + "/g", "")).contains("40903");
    expect(204, "DELETE", C1, "");
    commitForGroup();
    expect(204, "DELETE", GROUPS + "/g", "");
    assertThat(get("")).contains("\"data\":[]");
    assertThat(expect(200, "GET", "/consumers/g/offsets", "")).isEqualTo("{\"offsets\":[]}");
  }

  @Test
  void startPositionsAreCopiedToAnotherGroupAndAreNotShownAsCommits() throws Exception {
    expect(200, "GET", C1 + "/records?timeout=0", "");
    String offsets = "\"offsets\":[{\"topic_name\":\"orders\",\"partition_id\":0,\"offset\":5,"
        + "\"commit_metadata\":\"\",\"is_start\":true}]";
    assertThat(get("/g/offsets")).contains(offsets);
    expect(204, "PUT", GROUPS + "/copy/offsets", "{" + offsets + "}");
    assertThat(get("/copy/offsets")).contains(offsets);
    assertThat(expect(200, "GET", "/consumers/copy/offsets", "")).isEqualTo("{\"offsets\":[]}");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      422 | {"offsets":[]}                                                       | missing or empty
      400 | {"offsets":{}}                                                       | must be an array
      400 | {"offsets":[{"topic":"orders","partition_id":0,"offset":1}]}         | Unknown field 'topic'
      400 | {"offsets":[{"topic_name":"orders","partition_id":0}]}               | needs
      400 | {"offsets":[{"topic_name":"orders","partition_id":0,"offset":-1}]}   | must not be negative
      400 | {"offsets":[{"topic_name":"orders","partition_id":0,"offset":"1"}]}  | whole number
      404 | {"offsets":[{"topic_name":"orders","partition_id":9,"offset":1}]}    | orders-9
      """)
  void invalidOffsetsAreRejectedWithTheCause(int status, String body, String cause) throws Exception {
    assertThat(expect(status, "PUT", GROUPS + "/copy/offsets", body)).contains(cause);
    expect(404, "GET", GROUPS + "/copy", "");
  }

  @Test
  void offsetsInATopicAreDeletedOnceNoConsumerReadsIt() throws Exception {
    commit();
    assertThat(expect(409, "DELETE", GROUPS + "/g/offsets/orders", "")).contains("consumer 'c1' reads that topic");
    expect(204, "DELETE", C1 + "/subscription", "");
    expect(204, "DELETE", GROUPS + "/g/offsets/orders", "");
    assertThat(get("/g/lags")).contains("\"data\":[]");
  }

  private static void commitForGroup() throws Exception {
    expect(204, "PUT", "/consumers/g/offsets", "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":1}]}");
  }

  @ParameterizedTest
  @CsvSource({"GET,/none,40405", "DELETE,/none,40405", "GET,/none/consumers,40405", "GET,/none/lags,40405",
      "GET,/none/lag-summary,40405", "GET,/none/offsets,40405", "DELETE,/none/offsets/orders,40405",
      "DELETE,/g/offsets/none,40403", "GET,/g/consumers/none,40403", "GET,/g/consumers/none/assignments,40403",
      "GET,/g/consumers/c1/assignments/orders/partitions/1,404",
      "GET,/g/consumers/c1/assignments/none/partitions/0,404",
      "GET,/g/consumers/c1/assignments/orders/partitions/x,404", "GET,/g/lags/orders/partitions/1,404"})
  void whatIsNotThereIsNotFound(String method, String path, int code) throws Exception {
    assertThat(expect(404, method, GROUPS + path, "")).contains("\"error_code\":" + code + ",");
  }

  @ParameterizedTest
  @CsvSource({"g,c1", "a b,c%d", "ü;x=1,a+b&c", "a/b,c/d"})
  void everyLinkLeadsSomewhereWhateverTheNames(String group, String consumer) throws Exception {
    if (!consumer.equals("c1")) {
      String instance = URI.create(expect(200, "POST", "/consumers/" + UriUtils.encode(group, StandardCharsets.UTF_8),
          "{\"name\":\"" + consumer + "\"}").replaceAll(".*\"base_uri\":\"([^\"]+)\".*", "$1")).getRawPath();
      expect(204, "POST", instance + "/assignments", "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}");
      expect(204, "POST", instance + "/offsets", "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":1}]}");
    }
    Pattern link = Pattern.compile("\"(?:self|related)\":\"http://[^/]+([^\"]+)\"");
    List<String> found = new ArrayList<>(List.of("/kafka" + GROUPS));
    for (int i = 0; i < found.size(); i++) {
      String answer = expect(200, "GET", found.get(i), "");
      link.matcher(answer).results().map(match -> match.group(1)).filter(url -> !found.contains(url))
          .filter(url -> url.contains("/consumer-groups/") || url.endsWith("/partitions/0")).distinct()
          .forEach(found::add);
    }
    assertThat(found).allMatch(url -> url.startsWith("/kafka/v3/")).hasSizeGreaterThan(7)
        .anyMatch(url -> url.endsWith("/lag-summary")).anyMatch(url -> url.endsWith("/lags/orders/partitions/0"));
  }
}
