package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The short way to records and the one through Spring MVC, which a percent sign in the path leads to, give the same
 * answers and metrics.
 */
class DirectRecordsTest {
  private static final String JSON = "application/json";
  private static final Pattern COUNT = Pattern.compile("http_server_requests_seconds_count(\\{.*}) (.*)");

  @Test
  void bothWaysAnswerAndCountAlike() throws Exception {
    Map<String, Double> before = counts();
    List<String> direct = answers("orders");
    Map<String, Double> between = counts();
    List<String> throughSpring = answers("order%73");
    Map<String, Double> after = counts();

    assertThat(direct).isEqualTo(throughSpring);
    assertThat(direct).anyMatch(answer -> answer.startsWith("200")).anyMatch(answer -> answer.startsWith("400"))
        .anyMatch(answer -> answer.startsWith("404")).anyMatch(answer -> answer.startsWith("415"));
    assertThat(difference(before, between)).isNotEmpty().isEqualTo(difference(between, after));
  }

  /** Its path begins and ends like one that reads records. */
  @Test
  void aTopicMayBeCalledRecords() throws Exception {
    assertThat(ApiServer.get("/topics/records").body()).contains("\"error_code\":40403");
  }

  @Test
  void aSlashAtTheEndIsNoPartOfTheNextLink() throws Exception {
    String path = "/topics/orders/partitions/0/records";

    assertThat(ApiServer.get(path + "/").headers().firstValue("Link"))
        .isEqualTo(ApiServer.get(path).headers().firstValue("Link")).isPresent();
  }

  private static List<String> answers(String topic) throws Exception {
    List<String> answers = new ArrayList<>();
    for (String path : List.of("", "/partitions/0", "/partitions/x", "/partitions/77", "/records",
        "/partitions/0/records",
        "/partitions/77/records")) {
      for (String query : List.of("", "?acks=1", "?acks=some", "?a=%ff")) {
        ApiServer.freshCluster();
        answers.add(shown(ApiServer.post("/topics/" + topic + path + query, JSON, "{\"records\":[{\"value\":1}]}")));
      }
    }
    answers.add(shown(ApiServer.post("/topics/" + topic, "text/plain", "hello")));
    answers.add(shown(ApiServer.post("/topics/" + topic, JSON, "{")));
    answers.add(shown(ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/topics/" + topic))
        .header("Content-Type", "text/plain").header("Accept", "image/png")
        .POST(HttpRequest.BodyPublishers.ofString("hello")).build())));
    for (String read : List.of("0/records", "0/records?offset=earliest", "0/records?offset=some", "x/records",
        "77/records", "0/records?a=%ff")) {
      answers.add(shown(ApiServer.get("/topics/" + topic + "/partitions/" + read)));
      answers.add(shown(ApiServer.get("/topics/" + topic + "/partitions/" + read, "image/png")));
    }
    for (String read : List.of("?offset=earliest", "?offset=some", "?a=%ff")) {
      answers.add(shown(ApiServer.get("/topics/" + topic + "/records" + read)));
      answers.add(shown(ApiServer.get("/topics/" + topic + "/records" + read, "image/png")));
    }
    return answers;
  }

  private static String shown(HttpResponse<String> response) {
    Map<String, List<String>> headers = new TreeMap<>(response.headers().map());
    headers.remove("date");
    return response.statusCode() + " " + response.body() + " " + headers.toString().replace("order%73", "orders");
  }

  private static Map<String, Double> counts() throws Exception {
    String metrics = ApiServer.send(HttpRequest
        .newBuilder(URI.create("http://127.0.0.1:" + ApiServer.managementPort() + "/actuator/prometheus")).build())
        .body();
    Map<String, Double> counts = new TreeMap<>();
    COUNT.matcher(metrics).results().forEach(series -> counts.put(series.group(1), Double.valueOf(series.group(2))));
    return counts;
  }

  private static Map<String, Double> difference(Map<String, Double> before, Map<String, Double> after) {
    Map<String, Double> difference = new TreeMap<>();
    after.forEach((series, count) -> {
      double more = count - before.getOrDefault(series, 0.0);
      if (more > 0 && series.contains("/topics")) {
        difference.put(series, more);
      }
    });
    return difference;
  }
}
