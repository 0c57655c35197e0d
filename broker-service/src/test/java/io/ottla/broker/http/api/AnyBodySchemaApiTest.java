package io.ottla.broker.http.api;

import static io.ottla.broker.schema.TestSchemas.ORDER;
import static io.ottla.broker.schema.TestSchemas.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.runtime.SingleBroker;
import io.ottla.common.config.Dialect;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.formats.json.JsonDefaults;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A topic's schema on the endpoints for any body, against a real leader. */
class AnyBodySchemaApiTest {
  private static final String PATH = "/topics/orders/records";
  private static final String JSON = "application/json";
  private static final String FORM = "application/x-www-form-urlencoded";
  private static final String NDJSON = "application/x-ndjson";
  private static final String EVENT_TYPE = "application/cloudevents+json";
  private static final String BATCH_TYPE = "application/cloudevents-batch+json";
  private static final String GOOD = json("{'amount':1}");
  private static final String BAD = json("{'amount':-1}");
  private static final String[] BINARY_EVENT =
      {"ce-specversion", "1.0", "ce-id", "1", "ce-source", "/s", "ce-type", "t"};

  @TempDir
  private Path root;
  private SingleBroker broker;
  private FakeCluster cluster;

  @BeforeEach
  void start() throws Exception {
    broker = new SingleBroker(root);
    broker.change(List.of(new SchemaRecord(broker.recreate(1), 1, ORDER)));
    cluster = ApiServer.freshCluster();
    cluster.producer = broker.gateway();
  }

  @AfterEach
  void stop() {
    cluster.reset();
    broker.close();
  }

  private static HttpResponse<String> post(URI uri, String type, String body, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri).header("Content-Type", type).POST(HttpRequest.BodyPublishers.ofString(body));
    return ApiServer.send((headers.length == 0 ? request : request.headers(headers)).build());
  }

  private static HttpResponse<String> post(String query, String type, String body, String... headers) throws Exception {
    return post(ApiServer.uri(PATH + query), type, body, headers);
  }

  private static String event(String data) {
    return json("{'specversion':'1.0','id':'1','source':'/s','type':'t','data':") + data + "}";
  }

  /** Returns the record and the path of each violation in the response to a request that wrote nothing. */
  private List<String> violations(HttpResponse<String> response) throws Exception {
    JsonNode error = JsonDefaults.mapper().build().readTree(response.body());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(422);
    assertThat(error.path("outcome").asString()).isEqualTo("refused");
    assertThat(broker.values()).isEmpty();
    return error.path("errors").valueStream().map(one -> one.path("record") + one.path("path").asString()).toList();
  }

  @Test
  void oneInvalidValueRejectsTheWholeRequestRegardlessOfItsType() throws Exception {
    String lines = GOOD + "\n\n" + BAD + "\n";
    for (Dialect dialect : Dialect.values()) {
      HttpResponse<String> response = post(URI.create(ApiServer.url(dialect) + PATH), NDJSON, lines);
      assertThat(violations(response)).containsExactly("1/amount");
      assertThat(response.body()).startsWith("{\"error_code\":" + (dialect == Dialect.STRIMZI ? 422 : 42211) + ",");
    }
    assertThat(violations(post("?async=true", JSON, "[" + GOOD + "," + BAD + "]"))).containsExactly("1/amount");
    assertThat(violations(post("?split=lines", "text/plain", lines + "hello"))).containsExactly("1/amount", "2");
    assertThat(violations(post("", NDJSON, lines, "Idempotency-Key", "k"))).containsExactly("1/amount");
    assertThat(violations(post(ApiServer.uri("/topics/orders/partitions/0/records"), FORM, BAD, "Expected-Offset",
        "0"))).containsExactly("0/amount");
    assertThat(violations(post("", FORM, ""))).containsExactly("0");
    assertThat(violations(post("", NDJSON, (BAD + "\n").repeat(11)))).hasSize(10);

    post("", FORM, GOOD);
    post("", NDJSON, "\uFEFF" + GOOD + "\r\n" + GOOD, "Idempotency-Key", "k");
    assertThat(broker.values()).containsExactly(GOOD, GOOD, GOOD);
    assertThat(post("", JSON, "", "Record-Key", "k", "Record-Tombstone", "true").statusCode()).isEqualTo(200);
  }

  @Test
  void theDataOfACloudEventIsValidatedInEveryMode() throws Exception {
    assertThat(violations(post("", EVENT_TYPE, event(BAD)))).containsExactly("0/amount");
    assertThat(violations(post("", BATCH_TYPE, "[" + event(GOOD) + "," + event(BAD) + "]")))
        .containsExactly("1/amount");
    assertThat(violations(post("", JSON, BAD, BINARY_EVENT))).containsExactly("0/amount");
    assertThat(violations(post("", JSON, event(GOOD)))).containsExactly("0");
    assertThat(violations(post("", JSON, json("{'amount':-1,'data':{'amount':1}}"), "Record-Header-Content-Type",
        EVENT_TYPE))).containsExactly("0");

    post("", EVENT_TYPE + "; charset=UTF-8", event(GOOD));
    post("", BATCH_TYPE, "[" + event(GOOD) + "]");
    post("", JSON, GOOD, BINARY_EVENT);
    assertThat(broker.values()).containsExactly(event(GOOD), event(GOOD), GOOD);
  }
}
