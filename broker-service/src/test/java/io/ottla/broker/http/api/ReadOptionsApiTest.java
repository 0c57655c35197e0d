package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.OptionCheckApiTest.call;
import static io.ottla.broker.http.api.OptionCheckApiTest.warnings;
import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.record.Record;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The parameters {@code format}, {@code partition} and {@code lastEventId}. Partition 1 has no leader. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("always")
class ReadOptionsApiTest {
  private static final String TOPIC = "/topics/orders/records";
  private static final String PARTITION = "/topics/orders/partitions/0/records";
  private static final UUID ID = new UUID(7, 7);

  private final FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void store() {
    append(cluster, 3);
  }

  private static HttpResponse<String> next(HttpResponse<String> page) throws Exception {
    return ApiServer.get(page.headers().firstValue("Link").orElseThrow().replaceAll("^<|>.*", ""));
  }

  private static String values(HttpResponse<String> page) throws Exception {
    return json(page).findValues("value").toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, PARTITION})
  void theFormatAppliesToEveryPage(String path) throws Exception {
    HttpResponse<String> first = ApiServer.get(path + "?offset=earliest&max_records=2&format=json");
    assertThat(first.headers().firstValue("Content-Type")).hasValue(EmbeddedFormat.JSON.mediaType());
    assertThat(warnings(first)).isEmpty();
    assertThat(List.of(values(first), values(next(first)))).containsExactly("[0, 1]", "[2]");
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, PARTITION})
  void aRecordThatTheFormatCannotRepresentFailsTheReadAndCanBeSkipped(String path) throws Exception {
    cluster.log.set(0, new Record(0, FakeCluster.ARRIVAL, null, new byte[] {'x'}, List.of()));
    HttpResponse<String> failed = ApiServer.get(path + "?offset=earliest&format=json");
    assertThat(failed.statusCode()).isEqualTo(422);
    assertThat(values(next(failed))).isEqualTo("[1, 2]");
  }

  @Test
  void aPollTakesTheFormat() throws Exception {
    json(send("POST", "/consumers/g", "{'name':'c','auto.offset.reset':'earliest'}"));
    send("POST", "/consumers/g/instances/c/assignments", "{'partitions':[{'topic':'orders','partition':0}]}");
    assertThat(values(ApiServer.get("/consumers/g/instances/c/records?format=json"))).isEqualTo("[0, 1, 2]");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      format=avro                                              | 'format' has no effect. It must be auto
      format=json Accept:application/vnd.kafka.binary.v2+json  | 'format' has no effect. The Accept header
      """)
  void aValueThatCannotApplyIsReported(String options, String warning) throws Exception {
    HttpResponse<String> page = call("GET " + TOPIC + "?offset=earliest&max_records=1&" + options, "");
    assertThat(values(page)).isEqualTo("[\"MA==\"]");
    assertThat(warnings(page)).singleElement().asString().contains(warning);
  }

  @ParameterizedTest
  @ValueSource(strings = {"partition=all", "partition=-1", "partition=0;1", "partition=0&partition=1"})
  void aPartitionListThatCannotApplyIsRejected(String option) throws Exception {
    assertThat(outcome(ApiServer.get(TOPIC + "?offset=earliest&" + option))).isEqualTo("400/400");
  }

  @Test
  void thePartitionLimitsEveryPage() throws Exception {
    HttpResponse<String> first = ApiServer.get(TOPIC + "?partition=0&offset=1&max_records=1&format=json");
    assertThat(List.of(values(first), values(next(first)))).containsExactly("[1]", "[2]");
    ApiServer.get(TOPIC + "?partition=0&cursor=0:2,9@" + ID);
    assertThat(cluster.topicReads).hasSize(3).allMatch(command -> command.listedOnly());
    assertThat(cluster.topicReads.getLast().positions()).containsExactly(new ReadPosition(0, new OffsetSpec.At(2)));
    assertThat(outcome(ApiServer.get(TOPIC + "?partition=0,2"))).isEqualTo("404/40402");
  }

  @Test
  void thePartitionLimitsATailAlsoWhenItResumes() throws Exception {
    String path = TOPIC + "?partition=0&follow=false&offset=earliest";
    assertThat(recordIds(OpenTail.sse(path))).containsExactly("0:1", "0:2", "0:3");
    assertThat(recordIds(OpenTail.sse(path, "Last-Event-ID", "0:2,7@" + ID))).containsExactly("0:3");
  }

  @Test
  void aPolyfillResumesATailWithLastEventId() throws Exception {
    String path = PARTITION + "?follow=false&offset=earliest&last_event_id=0@" + ID + "&lastEventId=";
    assertThat(recordIds(OpenTail.sse(path + "2@" + ID))).containsExactly("3");
    assertThat(recordIds(OpenTail.sse(path + "2@" + ID, "Last-Event-ID", "1@" + ID))).containsExactly("2", "3");
    assertThat(recordIds(OpenTail.sse(path))).containsExactly("1", "2", "3");
  }

  @Test
  void aMalformedLastEventIdFailsOnlyATail() throws Exception {
    String path = PARTITION + "?offset=earliest&lastEventId=x";
    assertThat(call("GET " + path + " Accept:text/event-stream", "").statusCode()).isEqualTo(400);
    HttpResponse<String> page = ApiServer.get(path);
    assertThat(json(page)).hasSize(3);
    assertThat(warnings(page)).singleElement().asString().contains("'lastEventId' has no effect");
  }

  /** Returns the ids of the record events, without the topic's id. */
  private static List<String> recordIds(OpenTail opened) throws Exception {
    try (OpenTail tail = opened) {
      assertThat(tail.header("Warning")).isEmpty();
      return List.of(String.join("\n", tail.rest()).split("\n\n", -1)).stream()
          .filter(event -> event.startsWith("id: "))
          .map(event -> event.substring("id: ".length(), event.indexOf('@'))).toList();
    }
  }

  @Test
  void warningsLeaveSpaceForTheLongestCursor() throws Exception {
    String cursor = "0:0" + ",1000000000000".repeat(535);
    String unknown = IntStream.range(0, 20).mapToObj(i -> "&" + "n".repeat(80) + i).collect(Collectors.joining());
    HttpResponse<String> page = ApiServer.get(TOPIC + "?cursor=" + cursor + "@" + ID + unknown);
    assertThat(json(page)).hasSize(3);
    assertThat(warnings(page)).isNotEmpty();
  }
}
