package io.ottla.broker.queue.core;

import static io.ottla.broker.queue.core.QueueFixture.LEASE_MS;
import static io.ottla.broker.queue.core.QueueFixture.SETTINGS;
import static io.ottla.common.metadata.queue.QueueSettings.MAX_DELAY_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Header;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliverAtTest {
  private static final Header MICROSECONDS = DeliverAt.header(1_798_761_599_000_000L);

  private QueueFixture queue = new QueueFixture(1, SETTINGS);

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      1798761599000                 | 1798761599000
      2026-12-31T23:59:59Z          | 1798761599000
      2027-01-01 00:59:59+01:00     | 1798761599000
      Thu, 31 Dec 2026 23:59:59 GMT | 1798761599000
      1798761599                    | 1798761599
      1798761599.5                  | 1798761599500
      1798761599000000.0            | 9223372036854775807
      17987615990000000000000       | 9223372036854775807
      -5                            | 0
      soon                          | 0
      ''                            | 0
      """)
  void theHeaderAcceptsTheTimesOfTheRestApi(String text, long expectedMs) {
    assertThat(DeliverAt.of(List.of(new Header(DeliverAt.HEADER, text.getBytes(UTF_8))))).isEqualTo(expectedMs);
  }

  @Test
  void withoutADeadLetterTopicATimeBeyondSevenDaysIsHonored() {
    queue = new QueueFixture(1, new QueueSettings(LEASE_MS, 3, List.of(0L), null, 1));
    queue.produce(0, DeliverAt.header(queue.timeMs + 100 * MAX_DELAY_MS));
    assertThat(queue.receive(1)).isEmpty();
    queue.failOver();
    queue.timeMs += 100 * MAX_DELAY_MS - 1;
    assertThat(queue.receive(1)).isEmpty();
    queue.timeMs += 1;
    assertThat(queue.receive(1)).hasSize(1);
  }

  @Test
  void recordsWithATimeInMicrosecondsAreCountedAsDeadAndBlockNoOthers() {
    queue = new QueueFixture(1, new QueueSettings(LEASE_MS, 3, List.of(0L), null, 1));
    queue.produce(0, DeliverAt.header(queue.timeMs + DeliverAt.HORIZON_MS));
    queue.produceMany(0, QueuePartition.MAX_WAITING, MICROSECONDS);
    long ordinary = queue.produce(0);
    assertThat(queue.receive(1)).extracting(message -> message.lease().offset()).containsExactly(ordinary);
    queue.failOver();
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 1, 1, QueuePartition.MAX_WAITING, 0));
  }

  @Test
  void theirPendingDeadLettersTakeNoLeaseAndARedriveDeliversThemAtOnce() {
    queue = new QueueFixture(1, new QueueSettings(LEASE_MS, 3, List.of(0L), "dead", 1));
    queue.produceMany(0, 3, DeliverAt.header(queue.timeMs + MAX_DELAY_MS + 3_600_000));
    queue.produceMany(0, 2);
    assertThat(queue.receive(9)).singleElement().satisfies(message -> queue.settle(message, Settlement.Action.ACK));
    queue.failOver();
    assertThat(queue.receive(9)).singleElement().satisfies(message -> queue.settle(message, Settlement.Action.ACK));

    List<DeadRecord> dead = queue.state.dying(9);
    assertThat(dead).hasSize(3)
        .allMatch(one -> one.cause().equals("invalid_delivery_time") && one.reason().contains("7 days"));
    dead.forEach(one -> queue.state.settleDead(one.lease(), true));
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, 0, 3, 0));
    queue.state.partition(0).reopen(0);
    queue.state.partition(0).reopen(1);
    assertThat(queue.receive(9)).extracting(message -> message.lease().offset()).containsExactly(0L);
  }

  @Test
  void aStoredDelayOfCenturiesStays() {
    queue = new QueueFixture(1, new QueueSettings(LEASE_MS, 3, List.of(0L), "dead", 1));
    queue.skewMs = 10_000 * MAX_DELAY_MS;
    queue.produce(0, DeliverAt.header(queue.now().epochMs() + 1_000));
    assertThat(queue.receive(1)).isEmpty();
    queue.skewMs = 0;
    queue.failOver();
    queue.state.expire(queue.now());
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, 1, 0, 0));
  }

  @Test
  void aStoredDelayAboveTheLimitEndsButALongRetryDoesNot() {
    // An earlier version stored any time. A clock that is ahead produces the same state.
    queue.skewMs = 2 * DeliverAt.HORIZON_MS;
    queue.produce(0, DeliverAt.header(queue.now().epochMs() + 1_000));
    queue.produce(0);
    queue.state.settle(queue.receive(1).getFirst().lease(), new Settlement(Settlement.Action.RELEASE, 1_000, ""),
        queue.now());
    queue.skewMs = 0;
    queue.failOver();
    queue.state.expire(queue.now());
    queue.failOver();
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, 1, 1, 1));
    assertThat(queue.state.dying(9)).extracting(one -> one.lease().offset()).containsExactly(0L);
  }
}
