package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.broker.http.api.QueueFixtures.receipts;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.record.Record;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Pausing queues, listing and cancelling their records, and the request settings of subscriptions. */
@Tag("queues")
class QueueControlApiTest {
  private static final String QUEUE = "/queues/jobs";
  private static final String HOOK = "{'topic':'work','start':'latest','url':'http://127.0.0.1:8000/hook'";
  private static final String HEADERS = ",'headers':{'Authorization':'Bearer t0ken'}}";

  private final FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void createQueue() throws Exception {
    prepare(cluster);
    json(send("PUT", QUEUE, "{'topic':'work','ordering':'none','filter':null,'retry_delay_ms':60000}"));
  }

  private static String post(String path) throws Exception {
    return outcome(send("POST", QUEUE + path, ""));
  }

  private static JsonNode receive() throws Exception {
    return json(send("POST", QUEUE + "/receive", ""));
  }

  private Webhook webhook() {
    return requireNonNull(requireNonNull(cluster.image().queues().get("hook")).webhook());
  }

  private static List<String> warnings(String path, String body, String containing) throws Exception {
    HttpResponse<String> response = send("PUT", path, body);
    json(response);
    return response.headers().allValues("Warning").stream().filter(warning -> warning.contains(containing)).toList();
  }

  @Test
  void anOmittedFieldDoesNotRemoveADeliverySetting() throws Exception {
    for (String path : List.of(QUEUE, "/subscriptions/hook")) {
      boolean isQueue = path.equals(QUEUE);
      String base = isQueue ? "{'topic':'work'" : HOOK;
      String all = base + ",'ordering':'key','filter':'key = 1'" + (isQueue ? "}" : ",'rate_limit_per_second':5}");
      String defaults = base + ",'ordering':'none','filter':null" + (isQueue ? "}" : ",'rate_limit_per_second':null}");
      for (String body : List.of(all, all, defaults, base + "}", all)) {
        json(send("PUT", path, body));
      }
      for (String field : List.of("'ordering'", "'filter'", "'rate_limit_per_second'")) {
        if (all.contains(field)) {
          HttpResponse<String> response = send("PUT", path, all.replaceFirst("," + field + ":[^,}]+", ""));
          assertThat(outcome(response)).isEqualTo("422/422");
          assertThat(response.body()).contains(field + " is missing");
        }
      }
      assertThat(ApiServer.get(path).body()).contains("\"ordering\":\"key\",\"filter\":\"key = 1\"");
    }
  }

  @Test
  void descriptionsHaveTheDeliverySettingsThatAreNotSet() throws Exception {
    String hook = "/subscriptions/hook";
    assertThat(outcome(send("PUT", hook, HOOK + ",'rate_limit_per_second':null,'headers':{}}"))).isEqualTo("201");
    assertThat(ApiServer.get(QUEUE).body().replace("\"", "")).contains("ordering:none,filter:null,paused:false");
    assertThat(ApiServer.get(hook).body().replace("\"", ""))
        .contains("ordering:none,filter:null,rate_limit_per_second:null,header_names:[]");
  }

  @Test
  void shareGroupInTheBodyWarnsIfItDiffersFromTheStoredValue() throws Exception {
    String shared = "{'topic':'work','share_group':true}";
    assertThat(warnings(QUEUE, shared, "'share_group'")).hasSize(1);
    assertThat(warnings(QUEUE, shared.replace("true", "false"), "'share_group'")).isEmpty();
    assertThat(warnings("/queues/group?share_group=true", shared, "'share_group'")).isEmpty();
    assertThat(warnings("/queues/group", shared.replace("true", "false"), "'share_group'")).hasSize(1);
  }

  @Test
  void aPutThatAsksForAPauseStartsNoDeliveries() throws Exception {
    String paused = "{'topic':'work','paused':true}";
    assertThat(List.of(outcome(send("PUT", "/queues/new", paused)), outcome(send("PUT", QUEUE, paused)), post("/pause"),
        outcome(send("PUT", QUEUE, paused)))).containsExactly("422/422", "422/422", "204", "200");
  }

  @Test
  void aPauseAcceptsSettlementsAndSurvivesAPutAndASeek() throws Exception {
    append(cluster, 2);
    JsonNode held = receive();
    assertThat(post("/pause")).isEqualTo("204");
    assertThat(receive()).isEmpty();
    assertThat(outcome(send("POST", QUEUE + "/ack", "{" + receipts(held) + "}"))).isEqualTo("200");

    HttpResponse<String> put = send("PUT", QUEUE, "{'topic':'work','ordering':'key','paused':false}");
    assertThat(put.body()).contains("\"paused\":true", "\"ordering\":\"key\"");
    assertThat(put.headers().allValues("Warning")).anyMatch(warning -> warning.contains("'paused' is ignored"));
    assertThat(outcome(send("POST", QUEUE + "/seek", "{'positions':[1]}"))).isEqualTo("204");
    assertThat(receive()).isEmpty();
    assertThat(post("/resume")).isEqualTo("204");
    assertThat(receive().findValuesAsString("offset")).containsExactly("1");
  }

  @Test
  void recordsAreListedInPagesAndEachStateHasItsResponse() throws Exception {
    append(cluster, 3);
    send("POST", QUEUE + "/ack", "{" + receipts(receive()) + "}");
    send("POST", QUEUE + "/release", "{" + receipts(receive()) + "}");
    JsonNode leased = receive().get(0);
    long dueMs = System.currentTimeMillis() + 600_000;
    cluster.log.add(new Record(3, FakeCluster.ARRIVAL, null, new byte[0], List.of(DeliverAt.header(dueMs))));

    JsonNode first = json(ApiServer.get(QUEUE + "/records?max_records=2"));
    assertThat(first.findValuesAsString("state")).containsExactly("retrying", "leased");
    assertThat(first.at("/records/1").toString().replace("\"", "")).isEqualTo(
        "{partition:0,offset:2,state:leased,delivery_count:1,lease_expires_at:" + leased.get("lease_expires_at") + "}");
    String rest = "{records:[{partition:0,offset:3,state:delayed,delivery_count:0,due_at:" + dueMs
        + "}],next_cursor:null}";
    for (String query : List.of("cursor=" + first.path("next_cursor").asString(), "state=delayed&partition=0")) {
      assertThat(ApiServer.get(QUEUE + "/records?" + query).body().replace("\"", "")).isEqualTo(rest);
    }
    for (String query : List.of("state=dead", "cursor=x", "cursor=9999999999-0", "max_records=0", "max_records=1001")) {
      assertThat(ApiServer.get(QUEUE + "/records?" + query).statusCode()).as(query).isEqualTo(400);
    }
    assertThat(outcome(ApiServer.get(QUEUE + "/records?partition=1"))).isEqualTo("404/40402");

    for (String action : List.of("/cancel", "/due")) {
      assertThat(List.of(post("/records/0/0" + action), post("/records/0/2" + action), post("/records/0/4" + action),
          post("/records/0/-1" + action), post("/records/1/0" + action), post("/records/0/1" + action + "?copy=true")))
          .containsExactly("409/40915", "409/40914", "404/40412", "404/40412", "404/40402", "409/40915");
    }
    assertThat(List.of(post("/records/0/3/cancel"), post("/records/0/3/cancel"), post("/records/0/1/due"),
        post("/records/0/1/due"))).containsExactly("204", "204", "204", "204");
    assertThat(post("/records/0/3/due")).isEqualTo("409/40915");
    assertThat(receive().at("/0/delivery_count").asInt()).isEqualTo(2);
    assertThat(json(ApiServer.get(QUEUE)).at("/counts/cancelled").asInt()).isEqualTo(1);
  }

  @Test
  void aCancellationAndItsRetryWarnOfAnEarlierDelivery() throws Exception {
    append(cluster, 2);
    send("POST", QUEUE + "/release", "{" + receipts(receive()) + "}");
    for (int offset : List.of(0, 1, 0, 1)) {
      HttpResponse<String> response = send("POST", QUEUE + "/records/0/" + offset + "/cancel", "");
      assertThat(response.statusCode()).isEqualTo(204);
      assertThat(response.headers().allValues("Warning").toString().contains("delivery count is 1"))
          .isEqualTo(offset == 0);
    }
  }

  @Test
  void aQueueThatIsBeingRestoredCanBePausedButReadsNoRecordToCancelIt() throws Exception {
    append(cluster, 1);
    send("DELETE", QUEUE, "");
    json(send("PUT", QUEUE, "{'topic':'work','start':'restore'}"));
    assertThat(List.of(post("/pause"), post("/records/0/0/cancel"))).containsExactly("204", "409/40903");
  }

  @Test
  void aRestoredSubscriptionCannotBeResumedWithoutItsHeaderValues() throws Exception {
    String path = "/subscriptions/hook";
    String restore = HOOK.replace("latest", "restore") + ",'header_names':['Authorization']}";
    assertThat(json(send("PUT", path, restore)).toString()).doesNotContain("\"headers\"")
        .contains("\"header_names\":[\"Authorization\"],\"state\":\"paused\"");
    json(send("PUT", path, HOOK + "}"));
    assertThat(outcome(send("POST", path + "/resume", ""))).isEqualTo("409/40903");

    json(send("PUT", path, HOOK + HEADERS));
    assertThat(outcome(send("POST", path + "/resume", ""))).isEqualTo("204");
    json(send("PUT", path, restore));
    assertThat(webhook().headers()).containsExactly(new Webhook.Header("Authorization", "Bearer t0ken"));
  }

  @Test
  void headerValuesAreShownOnceAndNeverFollowANewUrl() throws Exception {
    String path = "/subscriptions/hook";
    assertThat(json(send("PUT", path, HOOK + ",'rate_limit_per_second':5" + HEADERS)).at("/headers/Authorization")
        .asString()).isEqualTo("Bearer t0ken");
    json(send("POST", path + "/rotate-secret", "{}"));
    send("POST", path + "/pause", "");
    HttpResponse<String> sentBack = send("PUT", path,
        ((ObjectNode) json(ApiServer.get(path))).remove(List.of("name", "state", "counts", "last_failure")).toString());
    assertThat(sentBack.headers().allValues("Warning")).noneMatch(warning -> warning.contains("ignored"));
    assertThat(List.of(sentBack.body(), ApiServer.get(path).body(), ApiServer.get("/subscriptions").body()))
        .allSatisfy(body -> assertThat(body).doesNotContain("t0ken")
            .contains("\"rate_limit_per_second\":5,\"header_names\":[\"Authorization\"]"));
    assertThat(webhook().headers()).containsExactly(new Webhook.Header("Authorization", "Bearer t0ken"));
    assertThat(cluster.image().queues().get("hook") + " " + webhook().headers()).doesNotContain("t0ken");

    String moved = HOOK.replace("/hook", "/other") + ",'rate_limit_per_second':null";
    assertThat(outcome(send("PUT", path, moved + "}"))).isEqualTo("422/422");
    assertThat(webhook().url()).endsWith("/hook");
    assertThat(send("PUT", path, moved + HEADERS).body()).contains("/other").doesNotContain("t0ken");
    assertThat(json(send("PUT", path, HOOK + ",'headers':{}}")).path("header_names")).isEmpty();
  }

  @Test
  void invalidSettingsAreRejectedWithoutQuotingAHeaderValue() throws Exception {
    for (String setting : List.of("'ordering':'fifo'", "'rate_limit_per_second':0", "'headers':{'A':null}",
        "'headers':{'A':'t0ken\\r\\nB: c'}", "'headers':{'A: t0ken':''}", "'headers':'A: t0ken'",
        "'headers':{'A':['t0ken']}", "'headers':{'A':'t0ken' 'B':'c'}",
        "'headers':{'webhook-signature':'t0ken'}")) {
      HttpResponse<String> response = send("PUT", "/subscriptions/hook", HOOK + "," + setting + "}");
      assertThat(response.statusCode()).as(setting).isIn(400, 422);
      assertThat(response.body()).doesNotContain("t0ken");
    }
  }
}
