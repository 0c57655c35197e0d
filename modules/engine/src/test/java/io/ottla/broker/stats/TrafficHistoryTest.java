package io.ottla.broker.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.TrafficReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
  private static final long START = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;
  private static final UUID TOPIC = new UUID(1, 1);

  private final Set<UUID> deleted = new HashSet<>();
  private final TrafficHistory history = new TrafficHistory(START + 3_000, topic -> !deleted.contains(topic));

  /** Adds up the reports after a round trip through their wire format. */
  private static TrafficSum sum(long nowMs, @Nullable UUID topic, TrafficHistory... brokers) throws IOException {
    long end = TrafficHistory.startOfStep(nowMs);
    List<TrafficReport> reports = new ArrayList<>();
    for (TrafficHistory broker : brokers) {
      reports.add(WireJson.read(WireJson.write(broker.report(nowMs, end, topic)), TrafficReport.class));
    }
    return TrafficSum.of(end, reports, List.of());
  }

  @Test
  void stepsAreAlignedToTheClockAndUnknownBeforeTheStart() throws IOException {
    history.produced(START + 9_999, TOPIC, false, 50, 1_000);
    history.produced(START + 20_000, TOPIC, false, 5, 100);
    history.consumed(START + 29_000, TOPIC, false, 300);
    history.produced(START + 30_000, TOPIC, false, 10, 10);

    TrafficSum sum = sum(START + 32_500, null, history);

    assertThat(sum.end()).isEqualTo(START + 30_000);
    assertThat(sum.series().recordsIn()).hasSize(360).endsWith(null, 5.0, 0.0, 0.5);
    assertThat(sum.series().bytesIn()).endsWith(null, 100.0, 0.0, 10.0);
    assertThat(sum.series().bytesOut()).endsWith(null, 0.0, 0.0, 30.0);
    assertThat(sum.series().produceP50Ms()).containsOnlyNulls();
    assertThat(sum.current()).isEqualTo(new TrafficSum.Rates(2.0, 2.0, 60.0));
    assertThat(sum(START + 32_500, TOPIC, history)).isEqualTo(sum);
  }

  @Test
  void aStepIsKeptForAnHourAndDoesNotReappear() throws IOException {
    history.produced(START + 5_000, TOPIC, false, 10, 10);
    assertThat(sum(START + HOUR, null, history).series().recordsIn()).startsWith(1.0, 0.0);
    assertThat(sum(START + HOUR + 10_000, null, history).series().recordsIn()).containsOnly(0.0);
    assertThat(sum(START + HOUR * 3 / 2, null, history).series().recordsIn()).containsOnly(0.0);
  }

  @Test
  void anInternalTopicIsReportedOnlyByItself() throws IOException {
    history.produced(START + 5_000, TOPIC, true, 10, 10);
    assertThat(sum(START + 10_000, null, history).series().recordsIn()).endsWith(0.0);
    assertThat(sum(START + 10_000, TOPIC, history).series().recordsIn()).endsWith(1.0);
    assertThat(sum(START + 10_000, new UUID(2, 2), history).series().recordsIn()).endsWith(0.0);
  }

  @Test
  void percentilesComeFromTheMergedHistograms() throws IOException {
    TrafficHistory slow = new TrafficHistory(START, _ -> true);
    for (int i = 0; i < 980; i++) {
      history.acknowledged(START + 5_000, 2_000_000);
    }
    for (int i = 0; i < 20; i++) {
      slow.acknowledged(START + 5_000, 400_000_000);
    }
    slow.acknowledged(START + 5_000, -1);
    slow.acknowledged(START + 5_000, Long.MAX_VALUE);

    TrafficSum.Series series = sum(START + 10_000, null, history, slow).series();

    assertThat(series.produceP50Ms().getLast()).isCloseTo(2, withinPercentage(19));
    assertThat(series.produceP99Ms().getLast()).isCloseTo(400, withinPercentage(19));
  }

  @Test
  void beforeABrokersRestartTheOthersAreShownButNeverAsZero() throws IOException {
    TrafficHistory restarted = new TrafficHistory(START + 20_000, _ -> true);
    history.produced(START + 5_000, TOPIC, false, 10, 10);
    history.produced(START + 25_000, TOPIC, false, 10, 10);
    restarted.produced(START + 25_000, TOPIC, false, 20, 10);
    assertThat(sum(START + 40_000, null, history, restarted).series().recordsIn()).endsWith(1.0, null, 3.0, 0.0);
    assertThat(sum(START + 40_000, null).series().recordsIn()).hasSize(360).containsOnlyNulls();
  }

  @Test
  void aNewTopicReleasesTheSeriesOfDeletedTopics() throws IOException {
    history.produced(START + 5_000, TOPIC, false, 10, 10);
    deleted.add(TOPIC);
    history.produced(START + 5_000, new UUID(2, 2), false, 10, 10);
    assertThat(sum(START + 10_000, TOPIC, history).series().recordsIn()).endsWith(0.0);
    assertThat(sum(START + 10_000, null, history).series().recordsIn()).endsWith(2.0);
  }

  @Test
  void aTopicBeyondTheLimitIsUnknownUntilADeletedOrIdleTopicMakesRoom() throws IOException {
    for (int topic = 0; topic < TrafficHistory.MAX_TOPICS; topic++) {
      history.produced(START + 5_000, new UUID(0, topic), false, 1, 1);
    }
    history.produced(START + 5_000, TOPIC, false, 10, 10);
    assertThat(sum(START + 6_000, TOPIC, history).current().recordsIn()).isNull();
    assertThat(sum(START + 10_000, TOPIC, history).series().recordsIn()).containsOnlyNulls();
    assertThat(sum(START + 10_000, null, history).series().recordsIn()).endsWith(51.0);

    deleted.add(new UUID(0, 0));
    history.produced(START + 15_000, TOPIC, false, 10, 10);
    assertThat(sum(START + 20_000, TOPIC, history).series().recordsIn()).endsWith(null, 1.0);

    UUID later = new UUID(2, 2);
    history.produced(START + 2 * HOUR, later, false, 10, 10);
    assertThat(sum(START + 2 * HOUR + 10_000, later, history).series().recordsIn()).endsWith(0.0, 1.0);
  }
}
