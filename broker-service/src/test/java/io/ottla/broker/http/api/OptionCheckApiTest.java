package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.ApiDocument.Operation;
import io.ottla.broker.http.api.options.OptionCheck;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.JsonNode;

/** Every route names the options that it ignores, and only those. */
@Tag("always")
class OptionCheckApiTest {
  private static final String RECORD = "{\"records\":[{\"value\":1}]}";
  /** Their body has no schema in the document. */
  private static final Set<String> TAKE_UNDOCUMENTED_BODY =
      Set.of("receive", "unsubscribe", "listCommittedOffsets", "listGroupOffsets");

  private final FakeCluster cluster = ApiServer.freshCluster();

  /** Returns the texts of a response's warnings. */
  static List<String> warnings(HttpResponse<?> response) {
    return response.headers().allValues("Warning").stream().map(text -> text.replaceAll("^299 - \"|\"$", "")).toList();
  }

  /** @param call the method, the path and any headers, such as {@code GET /topics Accept:text/html} */
  static HttpResponse<String> call(String call, String body) throws Exception {
    String[] words = call.split(" ", -1);
    HttpRequest.Builder request = HttpRequest.newBuilder(ApiServer.uri(words[1])).header("Content-Type", JSON)
        .method(words[0], BodyPublishers.ofString(body));
    for (int i = 2; i < words.length; i++) {
      request.headers(words[i].split(":", 2));
    }
    return ApiServer.send(request.build());
  }

  /** The value 1 makes every stream fail before it opens, which also shows that errors have the warnings. */
  @Test
  void everyOperationAcceptsItsDocumentedOptionsAndNamesTheOthers() throws Exception {
    for (Operation operation : ApiServer.document().operations()) {
      boolean strict = StrictOptionsApiTest.deletesOrAdministers(operation);
      StringBuilder query = new StringBuilder(strict ? "?" : "?unheard=1");
      StringBuilder headers = new StringBuilder(" Record-Unheard:1");
      for (JsonNode parameter : operation.node().path("parameters")) {
        String name = parameter.path("name").asString();
        switch (parameter.path("in").asString()) {
          case "query" -> query.append('&').append(name).append(name.equals("format") ? "=json" : "=1");
          case "header" -> headers.append(' ').append(name).append(":1");
          default -> assertThat(operation.path()).contains("{" + name + "}");
        }
      }
      if (operation.node().at("/responses/200/content").has(TailType.SSE)) {
        headers.append(" Accept:").append(TailType.SSE);
      }
      List<String> expected = new ArrayList<>(List.of("The header 'Record-Unheard'"));
      if (!strict) {
        expected.add("The query parameter 'unheard'");
      }
      boolean takesBody = TAKE_UNDOCUMENTED_BODY.contains(operation.id());
      if (!strict && !takesBody && !operation.node().has("requestBody")) {
        expected.add("The request body");
      }
      HttpResponse<String> response = call(operation.method().toUpperCase(Locale.ROOT) + " "
          + operation.example().replaceAll("[?].*", "") + query + headers,
          strict || takesBody ? "{  }" : "{\"unheard\":1}");
      assertThat(response.body()).as(operation.toString()).doesNotContain("would have no effect");
      assertThat(warnings(response)).as(operation.toString()).filteredOn(text -> text.contains(" has no effect. "))
          .map(text -> text.replaceAll(" has no effect.*", "")).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      POST /topics/orders Record-Delay:60000              | 'Record-Delay' | field 'delay_ms' in each element of 'records'
      POST /topics/order%73 Record-Delay:60000            | 'Record-Delay' | field 'delay_ms' in each element of 'records'
      POST /topics/orders?key=a                           | 'key' | field 'key' in each element of 'records'
      POST /topics/orders Record-Header-Trace:a           | 'Record-Header-Trace' | Only POST /topics/{topic}/records
      POST /topics/orders ce-id:1                         | 'Ce-Id' | Only POST /topics/{topic}/records
      POST /topics/orders Idempotence-Key:a               | 'Idempotence-Key' | Did you mean 'Idempotency-Key'?
      POST /topics/orders X-Idempotency-Key:a             | 'X-Idempotency-Key' | Did you mean 'Idempotency-Key'?
      POST /topics/orders?idempotency_key=a               | 'idempotency_key' | Use the header 'Idempotency-Key'.
      POST /topics/orders?akcs=1                          | 'akcs' | Did you mean 'acks'?
      POST /topics/orders/partitions/0?expected_offset=0  | 'expected_offset' | Use the header 'Expected-Offset'.
      POST /topics/orders/partitions/0 Expected_Offset:0  | 'Expected_offset' | Did you mean 'Expected-Offset'?
      POST /topics/orders/records?delay_ms=60000          | 'delay_ms' | Use the header 'Record-Delay'.
      POST /topics/orders/records Record-Delay-Ms:60000   | 'Record-Delay-Ms' | Did you mean 'Record-Delay'?
      POST /topics/orders/records Recrod-Delay:60000      | 'Recrod-Delay' | Did you mean 'Record-Delay'?
      POST /topics/orders/records X-Delay:60000           | 'X-Delay' | Did you mean 'Record-Delay'?
      POST /topics/orders/records Record-Trace:a          | 'Record-Trace' | use 'Record-Header-NAME'
      POST /topics/orders/records ce-id:1                 | 'Ce-Id' | needs the header 'ce-specversion'
      POST /topics/orders/records?key=user-7              | 'key' | Use the header 'Record-Key'.
      POST /topics/orders/records?partition=0             | 'partition' | /topics/{topic}/partitions/{partition}/records
      POST /transactions Record-Delay:60000               | 'Record-Delay' | field 'delay_ms' in each element of 'records'
      POST /transactions?acks=1                           | 'acks' | This request takes timeout, text_keys, value_schema_id
      POST /v3/clusters/-/topics/orders/records Record-Delay:1 | 'Record-Delay' | Only POST /topics/{topic}/records
      POST /queues/jobs/ack Idempotency-Key:a             | 'Idempotency-Key' | Only a produce request
      POST /queues/jobs/seek Product-Id:a                 | 'Product-Id' | Only a produce request
      DELETE /mode/a?recursive=true                       | 'recursive' | only the value false
      GET /topics/orders/records?ofset=earliest           | 'ofset' | Did you mean 'offset'?
      GET /topics/orders/records?limit=1                  | 'limit' | Did you mean 'max_records'?
      GET /topics/orders/records?maxRecords=1             | 'maxRecords' | Did you mean 'max_records'?
      GET /topics/orders/records?follow=true              | 'follow' | It applies only to a live tail
      GET /topics/orders/records Last-Event-ID:1          | 'Last-Event-Id' | It applies only to a live tail
      GET /topics/orders/records?offset=earliest&offset=latest | 'offset' | Only the first value counts.
      HEAD /topics/orders/records?ofset=earliest          | 'ofset' | Did you mean 'offset'?
      GET /kafka/v3/clusters/-/acls/?principle=User:a     | 'principle' | Did you mean 'principal'?
      GET /v3/clusters/-/topics?includeAuthorizedOperations=true | 'includeAuthorizedOperations' | only the value false
      GET /ottla/v1/topics?pagesize=1                     | 'pagesize' | Did you mean 'page_size'?
      GET /brokers?a=1                                    | 'a' | This request takes no query parameters.
      """)
  void aWarningHasTheRightSpellingOrPlaceAndTheStatusStays(String call, String name, String advice) throws Exception {
    String body = call.startsWith("POST") ? RECORD : "";
    int status = call(call.replaceFirst("^(\\w+ [^ ?]*).*", "$1"), body).statusCode();
    HttpResponse<String> response = call(call, body);
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(warnings(response)).singleElement().asString().contains(name + " has no effect. ", advice);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET /v3/clusters/-/topics?includeAuthorizedOperations=false",
      "GET /v3/clusters/-/topics/orders?include_authorized_operations=false",
      "POST /consumers/g/instances/c/offsets?async=true", "POST /subscriptions/hook/pause",
      "DELETE /mode?recursive=false",
      "GET /topics/orders/records?offset=earliest&offset=earliest",
      "POST /topics/orders/records?store_headers=X-Idempotency-Key,x-record-id X-Idempotency-Key:a X-Record-Id:1",
      "GET /topics Referer:http://a/ X-Request-Id:1 X-Real-IP:10.0.0.1 Remote-User:a If-None-Match:* X-Product-Id:1",
      "POST /topics/orders/records record-header-a:1 RECORD-KEY:k ce-specversion:1.0 ce-id:1 ce-source:/ ce-type:t"})
  void theOptionsOfHttpAndOfOtherProductsCauseNoWarning(String call) throws Exception {
    HttpResponse<String> response = call(call, "{}");
    assertThat(warnings(response)).isEmpty();
    assertThat(response.body()).doesNotContain("would have no effect");
  }

  @Test
  void aTailNamesTheParametersOfAnOrdinaryRead() throws Exception {
    try (OpenTail tail = OpenTail.sse("/topics/orders/partitions/0/records?follow=false&timeout=5000")) {
      assertThat(tail.header("Warning")).contains("'timeout' has no effect. It does not apply to a live tail.");
      assertThat(tail.rest()).contains("event: end");
    }
  }

  @Test
  void warningsAreBoundedAndHaveNoValues() throws Exception {
    String query = IntStream.range(0, 120).mapToObj(i -> "%0d%0aSet-Cookie:%22%5c" + "n".repeat(80) + i + "=secret")
        .collect(Collectors.joining("&"));
    HttpResponse<String> response = call("POST /topics/orders?" + query, RECORD);
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(cluster.log).hasSize(1);
    assertThat(response.headers().map()).doesNotContainKey("set-cookie");
    assertThat(response.headers().allValues("Warning")).hasSize(4)
        .allMatch(value -> value.matches("299 - \"[ !#-\\[\\]-~]+\""));
    assertThat(String.join("", warnings(response))).hasSizeLessThan(2_000).doesNotContain("secret");
  }

  @Test
  void aRequestWithoutOptionsNeedsNoDeclarations() throws Exception {
    OptionCheck check = new OptionCheck(() -> {
      throw new AssertionError("the routes were looked up");
    });
    MockHttpServletRequest request = new MockHttpServletRequest("POST", "/topics/orders");
    List.of("Host", "User-Agent", "Accept", "Authorization", "Expect", "X-Request-Id", "traceparent")
        .forEach(name -> request.addHeader(name, "a"));
    request.setContent(new byte[100]);
    MockHttpServletResponse response = new MockHttpServletResponse();
    check.check("/topics/{topic}", request, response);
    assertThat(response.getHeaderNames()).isEmpty();
  }
}
