package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.common.memory.MemoryUse;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer's settings and subscriptions take effect, cause a warning, or are rejected. */
class ConsumerSettingsApiTest extends ConsumerCalls {
  private static final String EARLIEST = "'auto.offset.reset':'earliest'";

  @Test
  @Timeout(50)
  void aPollReturnsAtMostTheRequestedNumberOfRecords() throws Exception {
    write(8);
    assign(EARLIEST + ",'max.poll.records':2,'fetch.min.bytes':100000");
    assertThat(offsets(expect(200, "GET", CONSUMER + "/records?timeout=60000", ""))).containsExactly(0L, 1L);
    assertThat(offsets(poll("&max_records=3"))).containsExactly(2L, 3L, 4L);
    assertThat(committed()).containsExactly(2L);
    assertThat(offsets(poll(""))).containsExactly(5L, 6L);
  }

  @ParameterizedTest
  @CsvSource({"auto.offset.rest, auto.offset.reset", "auto.commit.enabled, auto.commit.enable",
      "Enable.Auto.Commit, enable.auto.commit", "auto_offset_reset, auto.offset.reset", "fromat, format",
      "max.pool.record, max.poll.records"})
  void aMisspelledSettingIsRejectedWithTheIntendedName(String given, String meant) throws Exception {
    assertThat(expect(400, "POST", GROUP, "{'" + given + "':'x'}").body()).contains("'" + given + "'",
        "Did you mean '" + meant + "'?");
  }

  @ParameterizedTest
  @ValueSource(strings = {"fetch.max.bytes", "fetch.max.wait.ms", "max.partition.fetch.bytes", "request.timeout.ms",
      "auto.commit.interval.ms", "heartbeat.interval.ms", "client.id", "group.id", "enable.auto.offset.store",
      "consumer.timeout.ms", "topic.metadata.refresh.interval.ms"})
  void anotherSettingOfKafkaCausesAWarning(String name) throws Exception {
    assertThat(warnings(create("'" + name + "':'1'"))).startsWith("299 - ").contains("no effect", name);
  }

  @Test
  void settingsThatTakeEffectCauseNoWarning() throws Exception {
    assertThat(warnings(create(EARLIEST + ",'max.poll.records':2,'session.timeout.ms':120000,'requestWaitMs':5")))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"'session.timeout.ms':10000|is 45000 ms",
      "'max.poll.interval.ms':600000,'session.timeout.ms':120000|is 300000 ms"})
  void aValueThatDoesNotApplyCausesAWarning(String settings, String text) throws Exception {
    assertThat(warnings(create(settings))).contains(text);
  }

  @Test
  void contradictoryValuesForAutoCommitAreRejected() throws Exception {
    assertThat(expect(422, "POST", GROUP, "{'auto.commit.enable':false,'enable.auto.commit':true}").body())
        .contains("42204", "different values");
    create("'auto.commit.enable':false,'enable.auto.commit':false");
  }

  @Test
  void aWarningStaysOneShortHeaderWhateverTheNamesAre() throws Exception {
    String settings = IntStream.range(0, 500).mapToObj(i -> "'a.\\r\\nX: \\u0022ü" + i + "y".repeat(200) + "':1")
        .collect(Collectors.joining(","));
    assertThat(warnings(create(settings))).hasSizeLessThan(1_000).matches("299 - \"[ !#-~]*490 more.\"");
  }

  @Test
  void confluentsAliasesTakeEffect() throws Exception {
    write(1);
    assign("'autoOffsetReset':'EARLIEST','autoCommitEnable':'false','requestWaitMs':0");
    assertThat(offsets(expect(200, "GET", CONSUMER + "/records?timeout=-1&max_bytes=-1", ""))).containsExactly(0L);
    poll("");
    assertThat(committed()).isEmpty();
  }

  @Test
  void anUnknownParameterOfAPollCausesAWarning() throws Exception {
    assign("");
    assertThat(warnings(poll("&max_bytes=100"))).isEmpty();
    assertThat(warnings(poll("&maxRecords=2"))).contains("'maxRecords'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,b", " orders", "", "shop.*"})
  void aNameThatNoTopicCanHaveIsRejected(String name) throws Exception {
    create("");
    assertThat(expect(422, "POST", CONSUMER + "/subscription", "{'topics':['orders','" + name + "']}").body())
        .contains("No topic can have the name '" + name + "'");
    expect(422, "POST", CONSUMER + "/assignments", "{'partitions':[{'topic':'" + name + "','partition':0}]}");
    expect(409, "GET", CONSUMER + "/records", "");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"subscription|{'topics':['orders','later']}|yet: 'later'.",
      "subscription|{'topics':[]}|no topic", "subscription|{'topic_pattern':'ord*'}|No topic matches",
      "subscription|{'topics':['orders'],'auto.offset.reset':'none'}|no effect: 'auto.offset.reset'",
      "assignments|{'partitions':[{'topic':'orders','partition':7}]}|'orders-7'",
      "subscription|{'topics':['orders']}|``", "subscription|{'topic_pattern':'ord.*'}|``"})
  void aSubscriptionThatMatchesNothingCausesAWarning(String path, String body, String text) throws Exception {
    create(EARLIEST);
    String warnings = warnings(expect(204, "POST", CONSUMER + "/" + path, body));
    assertThat(warnings).contains(text);
    assertThat(warnings.isEmpty()).as(warnings).isEqualTo(text.isEmpty());
  }

  @Test
  void aSubscriptionWarnsOfPartitionsWhoseEndIsUnknown() throws Exception {
    create("");
    assertThat(warnings(expect(204, "POST", CONSUMER + "/subscription", "{'topics':['orders']}")))
        .contains("no leader: 'orders-1'.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"^(?!_).*", "(?i)SHOP.*"})
  void anUnsupportedPatternIsRejectedWithTheSupportedSyntax(String pattern) throws Exception {
    create("");
    HttpResponse<String> response = expect(422, "POST", CONSUMER + "/subscription",
        "{'topic_pattern':'" + pattern + "'}");
    assertThat(response.body()).contains("[^_]", "{2,5}", "not supported");
  }

  @Test
  void aPollReportsASessionThatExpiredAndContinues() throws Exception {
    write(3);
    create(EARLIEST + ",'max.poll.records':1,'max.poll.interval.ms':120000");
    expect(204, "POST", CONSUMER + "/subscription", "{'topics':['orders']}");
    poll("");
    pause(50_000);
    assertThat(warnings(poll(""))).isEmpty();
    pause(121_000);
    HttpResponse<String> rejoined = poll("");
    assertThat(warnings(rejoined)).contains("session had expired");
    assertThat(offsets(rejoined)).containsExactly(2L);
    assertThat(committed()).containsExactly(2L);
  }

  /**
   * The broker confirms a delivery after it has sent the response, so the clock advances only when the poll has
   * released its memory.
   */
  private void pause(long ms) {
    await().atMost(Duration.ofMinutes(1)).until(() -> ApiServer.memory().used(MemoryUse.READ) == 0);
    cluster.skip(ms);
  }
}
