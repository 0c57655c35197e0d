package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Dialect;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Reading one record as an HTTP resource. */
class RawRecordApiTest {
  private static final String PATH = "/topics/orders/partitions/0/records/";

  private final FakeCluster cluster = ApiServer.freshCluster();

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }

  private HttpResponse<String> read(@Nullable String key, @Nullable String value, Header... headers) throws Exception {
    int offset = cluster.log.size();
    cluster.log.add(new Record(offset, 5, key == null ? null : key.getBytes(UTF_8),
        value == null ? null : value.getBytes(UTF_8), List.of(headers)));
    return ApiServer.get(PATH + offset, "image/png");
  }

  /** Returns the response headers that contain the record's key and headers. */
  private static Map<String, List<String>> stored(HttpResponse<String> response) {
    Map<String, List<String>> headers = new TreeMap<>(response.headers().map());
    headers.keySet().removeIf(name -> !name.matches("ce-.*|record-(key|header|base64).*"));
    return headers;
  }

  @Test
  void theValueIsTheBodyAndTheOtherFieldsAreHeaders() throws Exception {
    String page = "<script>alert(1)</script>".repeat(4000);
    HttpResponse<String> response = read("k 1", page, header("content-type", "text/html; charset=utf-8"),
        header("ce_subject", "5% \"€\""), header("trace", "a"), header("trace", "b"));

    assertThat(response.body()).isEqualTo(page);
    assertThat(response.headers().map()).containsEntry("content-type", List.of("text/html; charset=utf-8"))
        .containsEntry("content-security-policy", List.of("sandbox"))
        .containsEntry("x-content-type-options", List.of("nosniff")).containsEntry("record-topic", List.of("orders"))
        .containsEntry("record-partition", List.of("0")).containsEntry("record-offset", List.of("0"))
        .containsEntry("record-timestamp", List.of("5"));
    assertThat(stored(response)).isEqualTo(Map.of("record-key", List.of("k 1"), "ce-subject",
        List.of("5%25%20%22%E2%82%AC%22"), "record-header-trace", List.of("a", "b")));
  }

  @Test
  void whatHttpCannotCarryIsEncodedOrOmitted() throws Exception {
    HttpResponse<String> response = read(" k", "", header("content-type", "text/html\r\nSet-Cookie: a=b"),
        header("a b", "c"), header("", "c"), header("é", "c"), header("line", "a\r\nb"), header("text", "é"),
        new Header("null", null), header("ce_a\r\nb", "c"), header("long", "x".repeat(5000)), header("fine", "1"));

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("Content-Type")).hasValue("application/octet-stream");
    assertThat(stored(response)).containsOnlyKeys("record-key-base64", "record-header-fine",
        "record-base64-header-content-type", "record-base64-header-line", "record-base64-header-text")
        .containsAllEntriesOf(Map.of("record-key-base64", List.of("IGs="), "record-header-fine", List.of("1"),
            "record-base64-header-text", List.of("w6k=")));
  }

  @Test
  void theKeyAndHeadersOfAnyRecordTakeAtMostFourKiB() throws Exception {
    Header[] many = IntStream.range(0, 2000).mapToObj(i -> header(i == 1999 ? "ce_id" : "h" + i, "v"))
        .toArray(Header[]::new);
    Map<String, List<String>> headers = stored(read("k".repeat(100_000), "v", many));

    assertThat(headers).containsKeys("ce-id", "record-header-h0").doesNotContainKey("record-key");
    assertThat(headers.keySet().stream().mapToInt(name -> (name + ": v\r\n").length()).sum()).isBetween(4000, 4096);
  }

  @Test
  void aTombstoneHasNoContent() throws Exception {
    HttpResponse<String> response = read("k", null);
    assertThat(response.statusCode()).isEqualTo(204);
    assertThat(stored(response)).containsOnlyKeys("record-key");
  }

  @ParameterizedTest
  @EnumSource
  void anOffsetWithoutARecordIsExplainedInEveryDialect(Dialect dialect) throws Exception {
    cluster.log.addAll(List.of(new Record(0, 5, null, null, List.of()), new Record(2, 5, null, null, List.of())));
    cluster.logStart = 1;
    Map<String, Integer> codes = Map.of("0", 41001, "1", 40412, "2", 41601, "9", 41601, "-1", 400, "first", 400);
    for (Map.Entry<String, Integer> one : codes.entrySet()) {
      HttpResponse<String> response =
          ApiServer.send(HttpRequest.newBuilder(URI.create(ApiServer.url(dialect) + PATH + one.getKey())).build());
      int status = one.getValue() > 999 ? one.getValue() / 100 : one.getValue();
      assertThat(response.statusCode()).as(one.getKey()).isEqualTo(status);
      assertThat(response.body())
          .startsWith("{\"error_code\":" + (dialect == Dialect.STRIMZI ? status : one.getValue()) + ",");
      assertThat(response.headers().firstValue("Content-Security-Policy")).hasValue("sandbox");
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "auto   | 200 | {\"topic\":\"orders\",\"key\":null,\"value\":\"hi\",\"value_encoding\":\"text\",\"partition\":0,",
      "text   | 200 | {\"topic\":\"orders\",\"key\":null,\"value\":\"hi\",\"partition\":0,",
      "binary | 200 | {\"topic\":\"orders\",\"key\":null,\"value\":\"aGk=\",\"key_encoding\":\"base64\",",
      "json   | 422 | {\"error_code\":422,", "xml    | 400 | {\"error_code\":400,"})
  void formatReturnsTheRecordObject(String format, int status, String start) throws Exception {
    read(null, "hi");
    HttpResponse<String> response = ApiServer.get(PATH + "0?format=" + format);
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.body()).startsWith(start).endsWith("}");
    assertThat(response.headers().firstValue("Content-Type")).hasValue("application/json");
  }

  @Test
  void aPageOfAnAllowedOriginMayReadAllHeadersOfTheRecord() throws Exception {
    read("k", "v", header("ce_id", "1"), header("trace", "a"));
    HttpResponse<String> response = ApiServer.send(HttpRequest
        .newBuilder(URI.create(ApiServer.url(Dialect.STRIMZI) + PATH + 0)).header("Origin", "https://shop.example")
        .build());
    assertThat(response.headers().firstValue("Access-Control-Expose-Headers").orElse("").split(", ")).contains(
        "Location", "Record-Topic", "Record-Partition", "Record-Offset", "Record-Timestamp", "Record-Key", "ce-id",
        "Record-Header-trace");
  }
}
