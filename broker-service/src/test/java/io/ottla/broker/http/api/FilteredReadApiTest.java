package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.FakePartitions;
import io.ottla.broker.records.decode.DecodeFixtures;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.Record;
import io.ottla.common.time.MonotonicClock;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Paged reads with {@code filter}, {@code text} and {@code key}. Topic {@code two} has two partitions. */
@Tag("always")
class FilteredReadApiTest extends ConsumerCalls {
  private static final UUID ID = new UUID(1, 1);
  private static final String TOPIC = "/topics/two/records?offset=earliest";
  private static final String PARTITION = "/topics/two/partitions/0/records?offset=earliest";

  private final FakePartitions leader = new FakePartitions();

  @BeforeEach
  void createTopic() {
    PartitionState led = cluster.image().topic("orders").orElseThrow().partitions().getFirst();
    cluster.change(List.of(new MetadataRecord.TopicRecord(ID, "two"), new MetadataRecord.PartitionRecord(ID, 0, led),
        new MetadataRecord.PartitionRecord(ID, 1, led)));
    cluster.gateway = new ClusterRecordGateway(cluster, () -> leader, (_, _) -> leader, MonotonicClock.system(),
        new GatewayLimits(2, 100_000, 200), OptionalLong::empty, _ -> {}, EventLoop.NONE);
  }

  @AfterEach
  void reset() {
    cluster.reset();
  }

  private void store(int partition, String key, byte[] value) {
    List<Record> log = leader.logs.computeIfAbsent(new TopicIdPartition(ID, partition), _ -> new ArrayList<>());
    log.add(new Record(log.size(), 10, key.getBytes(UTF_8), value, List.of()));
  }

  /** Stores records in partition 0, each given as {@code key=value}. */
  private void store(String... records) {
    for (String record : records) {
      store(0, record.split("=", 2)[0], record.split("=", 2)[1].getBytes(UTF_8));
    }
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8);
  }

  private static HttpResponse<String> get(String url) throws Exception {
    return expect(200, "GET", url, "");
  }

  private static String link(HttpResponse<String> page) {
    return page.headers().firstValue("Link").orElseThrow().replaceAll("^<|>.*", "");
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, PARTITION})
  void aPageHasOnlyTheRecordsThatMatchAllParameters(String url) throws Exception {
    store("a=1", "ab=not json", "\"a\"=7", "b=7", "=3", "7=x");
    HttpResponse<String> page = get(url + "&format=auto&key=a");
    assertThat(offsets(page)).containsExactly(0L, 2L);
    assertThat(page.headers().firstValue("Filter-Applied")).hasValue("true");
    assertThat(warnings(page)).isEmpty();
    assertThat(offsets(get(url + "&filter=" + encoded("key = \"a\"")))).containsExactly(0L, 2L);
    assertThat(offsets(get(url + "&key=a&filter=" + encoded("value = 3 or value = 7")))).containsExactly(2L);
    assertThat(offsets(get(url + "&text=JSON"))).containsExactly(1L);
    assertThat(offsets(get(url + "&key=7"))).containsExactly(5L);
    assertThat(offsets(get(url + "&key="))).containsExactly(4L);
    assertThat(offsets(get(url + "&key=" + encoded("a\" or key = \"b")))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({TOPIC + "&max_records=1", PARTITION + "&max_records=1", TOPIC + "&max_bytes=1",
      PARTITION + "&max_bytes=1"})
  void theLinkKeepsTheSelectionAndPassesNoMatch(String url) throws Exception {
    String key = "a customer & more, with a long name: ü";
    store("b=1", key + "=1", key + "=1", "b=1", key + "=0", key + "=1", "b=1");
    HttpResponse<String> page = get(url + "&key=" + encoded(key) + "&filter=" + encoded("value = 1"));
    for (long offset : List.of(1L, 2L, 5L)) {
      assertThat(offsets(page)).containsExactly(offset);
      page = get(link(page));
    }
    assertThat(offsets(page)).isEmpty();
    assertThat(link(page)).containsAnyOf("offset=7&", "cursor=0:7,0@");
  }

  @Test
  void aPartitionWithManyMatchesDoesNotStarveAnother() throws Exception {
    store("a=1", "a=1", "a=1");
    store(1, "a", new byte[1]);
    HttpResponse<String> first = get(TOPIC + "&key=a&max_records=1");
    assertThat(first.body()).contains("\"partition\":0");
    assertThat(get(link(first)).body()).contains("\"partition\":1");
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, PARTITION})
  void aScanIsBoundedAndTheNextPageContinuesIt(String url) throws Exception {
    byte[] large = new byte[512 * 1024];
    for (int i = 0; i < 40; i++) {
      store(0, "b", large);
    }
    store("a=1");
    HttpResponse<String> page = get(url + "&key=a");
    assertThat(offsets(page)).isEmpty();
    for (int pages = 0; pages < 40 && offsets(page).isEmpty(); pages++) {
      page = get(link(page));
    }
    assertThat(offsets(page)).containsExactly(40L);
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, PARTITION})
  void aRecordThatCannotBeEvaluatedIsAnErrorWhoseLinkSkipsIt(String url) throws Exception {
    store("a={\"n\":1}", "b={\"n\":2}", "b={\"n\":2,\"secret\":NaN}", "a={\"n\":1}");
    HttpResponse<String> page = get(url + "&filter=" + encoded("value.n = 1"));
    assertThat(offsets(page)).containsExactly(0L);
    HttpResponse<String> error = expect(422, "GET", link(page), "");
    assertThat(error.body()).contains("Cannot evaluate the filter", "\"offset\":2").doesNotContain("secret");
    assertThat(offsets(get(link(error)))).containsExactly(3L);
    assertThat(offsets(get(url + "&key=a&filter=" + encoded("value.n = 1")))).containsExactly(0L, 3L);
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, PARTITION})
  void aTypedTopicIsTestedDecodedInAnyFormat(String url) throws Exception {
    cluster.change(DecodeFixtures.orderSchema("two-value"));
    cluster.change(List.of(DecodeFixtures.typed("two")));
    store(0, "a", DecodeFixtures.order(1));
    store(0, "a", DecodeFixtures.order(7));
    for (String format : List.of("auto", "binary")) {
      assertThat(offsets(get(url + "&format=" + format + "&filter=" + encoded("value.id > 5")))).containsExactly(1L);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, PARTITION})
  void theLongestKeyFitsIntoTheLink(String url) throws Exception {
    assertThat(get(link(get(url + "&key=" + encoded("€".repeat(1_000))))).body()).isEqualTo("[]");
    expect(400, "GET", url + "&key=" + "a".repeat(1_001), "");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      GET  | /consumers/g/instances/c/records?key=a         | ``
      GET  | /consumers/g/instances/c/records?filter=a      | ``
      GET  | /consumers/g/instances/c/records?partition=0   | ``
      POST | /consumers/g/instances/c/subscription          | {'topics':['two'],'filter':'a'}
      POST | /consumers/g/instances/c/assignments           | {'partitions':[],'key':'a'}
      GET  | /topics/two/partitions/0/records/0?key=a       | ``
      GET  | /topics/two/partitions/0/records?partition=1   | ``
      GET  | /topics/two/records?q=a                        | ``
      GET  | /topics/two/records?keys=a                     | ``
      GET  | /topics/two/records?partitions=0,1             | ``
      GET  | /topics/two/records?Key=a                      | ``
      GET  | /topics/two/records?key=a&key=b                | ``
      GET  | /ottla/v1/topics/two/search?filter=a           | ``
      GET  | /ottla/v1/topics/two/search?key=a              | ``
      POST | /queues/jobs/receive?filter=a                  | ``
      POST | /queues/jobs/receive                           | {'key':'a'}
      GET  | /queues/jobs/records?key=a                     | ``
      GET  | /subscriptions/hook/records?key=a              | ``
      """)
  void aSelectionThatARouteCannotApplyIsRejected(String method, String url, String body) throws Exception {
    assertThat(expect(400, method, url, body).body()).containsAnyOf("would have no effect", "cannot select records");
  }

  @Test
  void recordBatchesCannotBeFiltered() throws Exception {
    assertThat(ApiServer.get(PARTITION + "&key=a", MediaTypes.BATCHES).body()).contains("cannot be filtered");
  }
}
