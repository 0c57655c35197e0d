package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.records.decode.DecodeFixtures;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.Record;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Live tails with a filter. Topic {@code one} has a single partition. */
@Tag("tomcat")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TailFilterApiTest {
  private static final UUID ID = new UUID(1, 1);
  private static final String PARTITION = "/topics/one/partitions/0/records?offset=earliest";
  private static final String TOPIC = "/topics/one/records?offset=earliest";
  private static final String GROUP = "/consumers/g/records?topics=one&commit=auto&offset=earliest";

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void createTopic() {
    cluster = ApiServer.freshCluster();
    PartitionState led = cluster.image().topic("orders").orElseThrow().partitions().getFirst();
    cluster.change(List.of(new MetadataRecord.TopicRecord(ID, "one"), new MetadataRecord.PartitionRecord(ID, 0, led)));
  }

  @AfterEach
  void everyTailReleasesItsMemory() {
    await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(60))
        .until(() -> ApiServer.memory().used(MemoryUse.READ) == 0);
  }

  private void store(String... values) {
    List.of(values).forEach(value -> store(value.getBytes(UTF_8)));
  }

  private void store(byte[] value) {
    cluster.log.add(new Record(cluster.log.size(), 10, null, value, List.of()));
  }

  private static String filter(String text) {
    return "&filter=" + URLEncoder.encode(text, UTF_8);
  }

  private static List<String> offsets(List<String> lines) {
    return lines.stream().map(line -> line.replaceAll(".*\"offset\":(\\d+),\"timestamp.*", "$1")).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {PARTITION, TOPIC, GROUP})
  void aTailSendsOnlyMatchesAndTheFormatNeedNotRepresentTheOthers(String url) throws Exception {
    store("1", "not json", "7", "2", "8", "3");
    OpenTail tail = OpenTail.ndjson(url + "&follow=false&format=json" + filter("value > 7 or value = 7"));
    assertThat(List.of(tail.header("Filter-Applied"), tail.header("Warning"))).containsExactly("true", "");
    assertThat(offsets(tail.rest())).containsExactly("2", "4");
  }

  @ParameterizedTest
  @ValueSource(strings = {PARTITION, TOPIC, GROUP})
  void aTailWithAKeyNeverSendsARecordThatMayHaveAnotherKey(String url) throws Exception {
    for (byte[] key : List.of("b".getBytes(UTF_8), "a".getBytes(UTF_8), DecodeFixtures.order(1))) {
      cluster.log.add(new Record(cluster.log.size(), 10, key, "1".getBytes(UTF_8), List.of()));
    }
    assertThat(offsets(OpenTail.ndjson(url + "&follow=false&key=a").rest())).satisfiesExactly(
        line -> assertThat(line).isEqualTo("1"),
        line -> assertThat(line).contains("Cannot evaluate the filter", "offset 2"));
  }

  @Test
  void theEventIdMovesPastRecordsThatDoNotMatch() throws Exception {
    store("a", "b", "a");
    try (OpenTail tail = OpenTail.sse(PARTITION + "&max_records=2" + filter("b"))) {
      assertThat(tail.until("\"offset\":1")).startsWith("id: 2@");
      assertThat(tail.event()).startsWith("event: position\nid: 3@");
      store("a");
      assertThat(tail.event()).startsWith("event: position\nid: 4@");
      store("b", "a", "b");
      assertThat(tail.rest()).filteredOn(line -> line.startsWith("id: ")).containsOnly("id: 5@" + ID);
    }
  }

  @Test
  void aGroupCommitsTheRecordsThatItHasScannedButNoLaterMatch() throws Exception {
    store("a", "b", "a", "b", "a");
    assertThat(offsets(OpenTail.ndjson(GROUP + "&max_records=1" + filter("\"b\"")).rest())).containsExactly("1");
    assertThat(ApiServer.get("/consumers/g/offsets").body()).contains("\"offset\":2");
    assertThat(offsets(OpenTail.ndjson(GROUP + "&follow=false" + filter("\"b\"")).rest())).containsExactly("3");
    assertThat(ApiServer.get("/consumers/g/offsets").body()).contains("\"offset\":5");
    store("a");
    assertThat(OpenTail.ndjson(GROUP + "&follow=false" + filter("\"b\"")).rest()).isEmpty();
    assertThat(ApiServer.get("/consumers/g/offsets").body()).contains("\"offset\":6");
  }

  @Test
  void aGroupRejectsAnUnquotedWord() throws Exception {
    store("{\"urgent\":true}");
    OpenTail rejected = OpenTail.ndjson(GROUP + "&follow=false" + filter("value.urgent"));
    assertThat(rejected.status()).isEqualTo(400);
    assertThat(rejected.rest()).singleElement().asString().contains("the word has no operator");
    assertThat(offsets(OpenTail.ndjson(GROUP + "&follow=false" + filter("value.urgent = true")).rest()))
        .containsExactly("0");
  }

  @Test
  void allMembersOfAGroupNeedTheSameFilter() throws Exception {
    try (OpenTail first = OpenTail.sse(GROUP + filter("\"a\""));
        OpenTail same = OpenTail.sse(GROUP + filter("\"a\""))) {
      assertThat(List.of(first.status(), same.status())).containsOnly(200);
      for (String other : List.of(filter("\"b\""), "")) {
        OpenTail rejected = OpenTail.sse(GROUP + other);
        assertThat(rejected.status()).isEqualTo(409);
        assertThat(rejected.rest()).singleElement().asString().contains("members with a different filter");
      }
    }
    String unfiltered = "/consumers/h/records?topics=one&commit=auto";
    try (OpenTail first = OpenTail.sse(unfiltered)) {
      assertThat(first.status()).isEqualTo(200);
      assertThat(OpenTail.sse(unfiltered + filter("\"a\"")).rest()).singleElement().asString()
          .contains("members without a filter");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, GROUP, PARTITION + "&format=binary"})
  void aTypedTopicIsTestedDecoded(String url) throws Exception {
    cluster.change(DecodeFixtures.orderSchema("one-value"));
    cluster.change(List.of(DecodeFixtures.typed("one")));
    store(DecodeFixtures.order(1));
    store(DecodeFixtures.order(7));
    store("{\"id\":1}", "{\"id\":9}");
    store(DecodeFixtures.framed(DecodeFixtures.ORDER_ID, 0x80));
    assertThat(offsets(OpenTail.ndjson(url + "&follow=false" + filter("value.id > 5")).rest())).satisfiesExactly(
        line -> assertThat(line).isEqualTo("1"), line -> assertThat(line).isEqualTo("3"),
        line -> assertThat(line).contains("Cannot evaluate the filter", "offset 4"));
  }

  @ParameterizedTest
  @ValueSource(strings = {PARTITION, TOPIC})
  void aTailWithEventsReportsTheRecordsThatItCannotTestAndContinues(String url) throws Exception {
    store("{\"of\":\"b\"}", "{\"of\":\"b\",secret", "{\"of\":\"a\"}", "{\"secret\":", "{\"of\":\"a\"}");
    String query = url + "&follow=false" + filter("value.of = \"a\"");
    for (OpenTail tail : List.of(OpenTail.sse(query), OpenTail.ndjson(query + "&control=true"))) {
      assertThat(String.join("\n", tail.rest())).doesNotContain("secret").containsSubsequence("skipped",
          "\"partition\":0,\"offset\":1,\"count\":2,\"message\":\"Cannot evaluate", "\"offset\":2,", "\"offset\":4,",
          "end");
    }
  }

  @Test
  void aGroupNeitherReceivesNorCommitsARecordThatItCannotTest() throws Exception {
    store("{\"of\":\"a\"}", "{\"secret\":", "{\"of\":\"a\"}");
    assertThat(String.join("\n", OpenTail.sse(GROUP + "&follow=false" + filter("value.of = \"a\"")).rest()))
        .doesNotContain("secret").containsSubsequence("\"offset\":0,", "event: failure", "at offset 1");
    await().untilAsserted(() -> assertThat(ApiServer.get("/consumers/g/offsets").body()).contains("\"offset\":1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {PARTITION, TOPIC, GROUP})
  void anInvalidFilterIsRejectedWithItsPosition(String url) throws Exception {
    OpenTail response = OpenTail.sse(url + filter("a or (b"));
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.rest()).singleElement().asString().contains("at position 7", "\"position\":7");
    OpenTail ambiguous = OpenTail.sse(url + filter("a and (b and c)"));
    assertThat(ambiguous.status()).isEqualTo(400);
    assertThat(ambiguous.rest()).singleElement().asString().contains("put a space after it", "\"position\":6");
  }
}
