package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.Record;
import io.ottla.formats.json.JsonDefaults;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import tools.jackson.databind.ObjectMapper;

/**
 * Requests of the consumer {@code c} in the group {@code g}, against an empty cluster. Bodies are written with single
 * quotes.
 */
class ConsumerCalls {
  static final String GROUP = "/consumers/g";
  static final String CONSUMER = GROUP + "/instances/c";
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();

  final FakeCluster cluster = ApiServer.freshCluster();

  static HttpResponse<String> expect(int status, String method, String path, String body) throws Exception {
    HttpResponse<String> response = ApiServer.send(HttpRequest.newBuilder(ApiServer.uri(path))
        .header("Content-Type", "application/json").method(method, BodyPublishers.ofString(body.replace('\'', '"')))
        .build());
    assertThat(response.statusCode()).as(method + " " + path + " " + body + ": " + response.body()).isEqualTo(status);
    return response;
  }

  /** Appends records to partition 0 of {@code orders}. */
  void write(int count) {
    for (int i = 0; i < count; i++) {
      cluster.log.add(new Record(cluster.log.size(), FakeCluster.ARRIVAL, null, "1".getBytes(UTF_8), List.of()));
    }
  }

  static HttpResponse<String> create(String settings) throws Exception {
    return expect(200, "POST", GROUP, "{'name':'c','format':'json'" + (settings.isEmpty() ? "" : ",") + settings + "}");
  }

  /** Creates the consumer and assigns it partition 0 of {@code orders}. */
  static void assign(String settings) throws Exception {
    create(settings);
    expect(204, "POST", CONSUMER + "/assignments", "{'partitions':[{'topic':'orders','partition':0}]}");
  }

  static void placeGroupAt(long offset) throws Exception {
    expect(204, "PUT", GROUP + "/offsets", "{'offsets':[{'topic':'orders','partition':0,'offset':" + offset + "}]}");
  }

  static HttpResponse<String> poll(String moreParameters) throws Exception {
    return expect(200, "GET", CONSUMER + "/records?timeout=0" + moreParameters, "");
  }

  static List<Long> offsets(HttpResponse<String> response) throws Exception {
    return MAPPER.readTree(response.body()).findValuesAsString("offset").stream().map(Long::valueOf).toList();
  }

  static List<Long> committed() throws Exception {
    return offsets(expect(200, "GET", GROUP + "/offsets", ""));
  }

  static String warnings(HttpResponse<String> response) {
    return String.join("\n", response.headers().allValues("Warning"));
  }
}
