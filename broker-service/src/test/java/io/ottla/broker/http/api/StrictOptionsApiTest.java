package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.OptionCheckApiTest.call;
import static io.ottla.broker.http.api.OptionCheckApiTest.warnings;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.ApiDocument.Operation;
import io.ottla.common.metadata.MetadataImage;
import java.io.ByteArrayInputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A request that deletes or administers changes nothing if it has an option that its route does not apply. */
@Tag("always")
class StrictOptionsApiTest {
  /** The routes that produce, consume, or only check a schema. Any other route, also a new one, must be strict. */
  private static final Pattern LENIENT = Pattern.compile("""
      GET .*
      | POST (/v3/clusters/_)?/topics/_(/partitions/_)?(/records(:batch)?)?
      | POST /transactions
      | POST /consumers/_ | PUT /consumers/_/offsets | (POST|DELETE) /consumers/_/instances/_.*
      | POST /queues/_/(receive|extend|release|ack|reject)
      | POST /subjects/_ | POST /compatibility/.*""", Pattern.COMMENTS);
  private static final String ACLS =
      "/v3/clusters/-/acls?resource_type=ANY&pattern_type=ANY&operation=ANY&permission=ANY";

  private final FakeCluster cluster = ApiServer.freshCluster();
  private final MetadataImage before = cluster.image();

  static boolean deletesOrAdministers(Operation operation) {
    return !LENIENT.matcher(operation.toString().replace(" ", "").replaceAll("\\{\\w+}", "_")).matches();
  }

  private static List<Operation> operations() throws Exception {
    List<Operation> all =
        ApiServer.document().operations().stream().filter(StrictOptionsApiTest::deletesOrAdministers).toList();
    assertThat(all).hasSizeGreaterThan(70);
    return all;
  }

  /** Sends the operation's example, with more query parameters ({@code &a=1}) or headers ({@code  A:1}). */
  private static HttpResponse<String> send(Operation operation, String options, String body) throws Exception {
    String url = operation.example();
    return call(operation.method().toUpperCase(Locale.ROOT) + " " + url
        + (url.contains("?") ? options : options.replace('&', '?')), body);
  }

  private static String exampleBody(Operation operation) {
    return operation.bodies().isEmpty() ? "" : operation.bodies().getFirst().getValue();
  }

  private void assertRejected(HttpResponse<String> response, String... parts) {
    String request = response.request() + " " + response.body();
    assertThat(response.statusCode()).as(request).isEqualTo(400);
    assertThat(response.body()).as(request).contains(parts).contains("\"outcome\":\"refused\"");
    assertThat(cluster.untouched()).as(request).isTrue();
    assertThat(cluster.commits).as(request).isEmpty();
    assertThat(cluster.logStart).as(request).isZero();
    assertThat(cluster.image()).as(request).isSameAs(before);
  }

  @ParameterizedTest
  @CsvSource({"&dry_run=true, dry_run", "' If-Match:*', If-Match", "' Idempotency-Key:a', Idempotency-Key"})
  void everyOperationRejectsASafeguardThatItDoesNotHonor(String option, String name) throws Exception {
    for (Operation operation : operations()) {
      if (!operation.node().path("parameters").findValuesAsString("name").contains(name)) {
        assertRejected(send(operation, option, exampleBody(operation)), "'" + name + "' would have no effect");
      }
    }
  }

  @Test
  void everyOperationRejectsAnUnknownField() throws Exception {
    for (Operation operation : operations()) {
      String fields = exampleBody(operation).replaceFirst("^\\{}?", "");
      if (!operation.id().equals("setSchema")) { // its body is a JSON Schema, which may have any keyword
        assertRejected(send(operation, "", "{\"unheard\":true" + (fields.isEmpty() ? "}" : "," + fields)),
            operation.node().has("requestBody") ? "unheard" : "its body would have no effect");
      }
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      DELETE ACLS&principle=User:bob                     | Did you mean 'principal'?
      DELETE ACLS&principal=User:*&principal=User:zoe    | repeated query parameter 'principal'
      DELETE /topics/orders?dry_run                      | 'dry_run'
      DELETE /kafka/v3/clusters/-/topics/orders/?a=1     | 'a'
      DELETE /topics/orders;dry_run=true                 | must be encoded as %3B
      DELETE /topics/orders X-Idempotency-Key:a          | Remove the header.
      DELETE /topics/orders If-Unmodified-Since:a        | Remove the header.
      DELETE /topics/orders Topic-Id:a                   | Use the query parameter 'topic_id'.
      DELETE /topics/orders X-Dry-Run:true               | Remove the header.
      POST /admin/topics Validate-Only:true              | Use the field 'validate_only' in the body.
      PUT /topics/new If-None-Match:*                    | Remove the header.
      POST /admin/topics?dry_run=true                    | Use the field 'validate_only' in the body.
      POST /v3/clusters/-/topics/orders/configs:alter?validate_only=true | Use the field 'validate_only' in the body.
      """)
  void theErrorNamesTheOptionOrTheRemedy(String call, String part) throws Exception {
    assertRejected(call(call.replace("ACLS", ACLS), ""), part);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", " { }\n", "null"})
  void anEmptyBodyIsAccepted(String body) throws Exception {
    assertThat(call("DELETE /topics/orders", body).statusCode()).isEqualTo(204);
    assertThat(deleteWithChunks(body).statusCode()).isEqualTo(204);
  }

  /** This is the type of {@code curl -d}, which the server must not parse as parameters. */
  @Test
  void anEmptyObjectWithTheTypeOfAFormIsNoParameter() throws Exception {
    assertThat(
        ApiServer.post("/queues/jobs/pause?topic=orders", "application/x-www-form-urlencoded", "{}").statusCode())
        .isEqualTo(404);
  }

  @Test
  void aBodyInChunksOrWithoutJsonIsRejected() throws Exception {
    assertRejected(deleteWithChunks("{\"dry_run\":true}"), "its body");
    assertRejected(deleteWithChunks("dry_run=true"), "its body");
    assertRejected(deleteWithChunks(" ".repeat(2000) + "{\"dry_run\":true}"), "its body");
  }

  private static HttpResponse<String> deleteWithChunks(String body) throws Exception {
    return ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/topics/orders")).method("DELETE",
        BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)))).build());
  }

  @Test
  void theRegistryAcceptsTheFieldsOfItsClientsAndRejectsMisspelledOnes() throws Exception {
    assertRejected(call("POST /subjects/a/versions", "{\"schema\":\"{}\",\"schema_type\":\"JSON\"}"),
        "Did you mean 'schemaType'?");
    HttpResponse<String> response =
        call("PUT /config", "{\"compatibility\":\"FULL\",\"validateFields\":true,\"unheard\":null}");
    assertThat(response.body()).doesNotContain("Unknown field");
    assertThat(warnings(response)).containsExactly("These fields have no effect: 'validateFields'.");
  }
}
