package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.record.Record;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads of a whole topic: the cursor, and what a reader hears when something is not as it was. Partition 1 has no
 * leader.
 */
class TopicRecordsApiTest {
  private static final String PATH = "/topics/orders/records";
  private static final String JSON = "application/vnd.kafka.json.v2+json";
  private static final UUID ORDERS = new UUID(7, 7);

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void empty() {
    cluster = ApiServer.freshCluster();
  }

  private void store(String... values) {
    for (String value : values) {
      cluster.log.add(new Record(cluster.log.size(), FakeCluster.ARRIVAL, null, value.getBytes(UTF_8), List.of()));
    }
  }

  private static String header(HttpResponse<String> response, String name) {
    return response.headers().firstValue(name).orElse("");
  }

  /** What a client does: it only ever follows the link. */
  private static HttpResponse<String> next(HttpResponse<String> response) throws Exception {
    String link = header(response, "Link");
    assertThat(link).endsWith(">; rel=\"next\"");
    return ApiServer.get(link.substring(1, link.indexOf('>')), JSON);
  }

  @Test
  void aReaderFollowsTheLink() throws Exception {
    store("1", "2", "3");
    HttpResponse<String> first = ApiServer.get(PATH + "?offset=earliest&max_records=2&timeout=0&mine=1", JSON);
    assertThat(first.body()).isEqualTo("""
        [{"topic":"orders","key":null,"value":1,"partition":0,"offset":0,"timestamp":1700000000000},\
        {"topic":"orders","key":null,"value":2,"partition":0,"offset":1,"timestamp":1700000000000}]""");
    assertThat(header(first, "Content-Type")).isEqualTo(JSON);
    assertThat(header(first, "Next-Cursor")).as("partition 1 was not asked and begins at its start")
        .isEqualTo("0:2@" + ORDERS);
    assertThat(header(first, "Link"))
        .isEqualTo("<" + PATH + "?cursor=0:2@" + ORDERS + "&timeout=0&max_records=2>; rel=\"next\"");
    assertThat(header(first, "Topic-Id")).isEqualTo(ORDERS.toString());
    assertThat(header(first, "Unavailable-Partitions")).isEqualTo("1");
    assertThat(next(first).body()).contains("\"offset\":2").doesNotContain("\"offset\":1");
    assertThat(cluster.topicReads.getLast().positions()).containsExactly(new ReadPosition(0, new OffsetSpec.At(2)));
    assertThat(cluster.topicReads.getLast().start()).isEqualTo(OffsetSpec.earliest());
    assertThat(cluster.topicReads.getLast().topicId()).isEqualTo(ORDERS);
  }

  /** What is written between the two reads would be missed if it began at the end again. */
  @Test
  void aPartitionThatCouldNotSayWhereItEndsIsReadFromThatTimeOn() throws Exception {
    store("1");
    long beganMs = System.currentTimeMillis();
    HttpResponse<String> first = ApiServer.get(PATH, JSON);
    assertThat(first.body()).isEqualTo("[]");
    next(first);
    assertThat(cluster.topicReads.getLast().positions().get(1).from())
        .isInstanceOfSatisfying(OffsetSpec.AtTime.class, from -> assertThat(from.timestamp())
            .isBetween(beganMs, System.currentTimeMillis()));
  }

  @Test
  void theLinkGoesPastARecordThatCannotBeShown() throws Exception {
    store("1", "not json", "3");
    HttpResponse<String> ahead = ApiServer.get(PATH + "?offset=earliest", JSON);
    assertThat(ahead.body()).contains("\"offset\":0").doesNotContain("\"offset\":1");
    HttpResponse<String> at = next(ahead);
    assertThat(at.statusCode()).isEqualTo(422);
    assertThat(at.body()).contains("at offset 1", "follow the Link header", "\"partition\":0");
    assertThat(next(at).body()).contains("\"offset\":2");
  }

  @Test
  void theLinkGoesPastWhatWasRemoved() throws Exception {
    store("1", "2", "3");
    cluster.logStart = 2;
    HttpResponse<String> gone = ApiServer.get(PATH + "?cursor=0:0,5@" + ORDERS, JSON);
    assertThat(gone.statusCode()).isEqualTo(410);
    assertThat(gone.body()).contains("\"error_code\":41001");
    assertThat(next(gone).body()).contains("\"offset\":2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"offset=5", "offset=-3", "offset=earliest&timestamp=5", "cursor=", "cursor=0:1",
      "cursor=@00000000-0000-0007-0000-000000000007x", "cursor=0:1,0:2@00000000-0000-0007-0000-000000000007",
      "cursor=0:-1@00000000-0000-0007-0000-000000000007",
      "cursor=0:1@00000000-0000-0007-0000-000000000007&offset=latest",
      "cursor=99999999999:1@00000000-0000-0007-0000-000000000007",
      "cursor=0:1@00000000-0000-0007-0000-000000000007&topic_id=00000000-0000-0007-0000-000000000008", "timeout=x",
      "max_records=0"})
  void badParametersAreRefused(String query) throws Exception {
    HttpResponse<String> response = ApiServer.get(PATH + "?" + query);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
    assertThat(response.body()).contains("\"error_code\":400").contains("Query parameter");
    assertThat(cluster.topicReads).isEmpty();
  }

  @Test
  void unknownTopicsAndFormatsAreRefusedAsForOnePartition() throws Exception {
    assertThat(ApiServer.get("/topics/nothing/records").statusCode()).isEqualTo(404);
    assertThat(ApiServer.get(PATH, "image/png").statusCode()).isEqualTo(406);
    assertThat(ApiServer.send("PUT", PATH, "application/json", "{}").statusCode()).isEqualTo(405);
  }
}
