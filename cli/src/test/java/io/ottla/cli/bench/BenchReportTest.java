package io.ottla.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ottla.cli.bench.BenchReport.Work;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What a run says of itself, to people and to scripts. */
class BenchReportTest {
  private static final long SECOND = 1_000_000_000;

  private static Measured measured(long requests, long millis) {
    Histogram latencies = new Histogram(3);
    latencies.recordValue(millis * 1_000_000);
    return new Measured(requests, requests * 100, 2 * SECOND, latencies);
  }

  private static BenchReport report(String subject, long... requests) {
    SequencedMap<Work, List<Measured>> rows = new LinkedHashMap<>();
    rows.put(Work.produce(100, 4),
        List.of(measured(requests[0], 3), measured(requests[1], 1), measured(requests[2], 2)));
    return new BenchReport(subject, Map.of("processors", "2"), rows);
  }

  @Test
  void theTableHasMedianLeastAndMostOfAllRepetitions() {
    assertThat(report("Ottla", 60, 20, 30).markdown(null)).containsExactly("| Ottla | |", "|---|---|",
        "| processors | 2 |", "", "| work | at once | records/s | min | max | requests/s | p50 ms | p99 ms |",
        "|---|---|---|---|---|---|---|---|", "| produce, 100 records | 4 | 1,500 | 1,000 | 3,000 | 15 | 2.00 | 3.00 |");
  }

  @Test
  void besideAnotherReportEachRowHasItsRatio() {
    List<String> lines = report("Ottla", 60, 20, 30).markdown(report("Peer", 10, 20, 200).json());
    assertThat(lines.get(4)).endsWith("| p99 ms | Peer, records/s | times as fast |");
    assertThat(lines.getLast()).endsWith("| 3.00 | 1,000 | 1.50 |");
  }

  @Test
  void aRowThatTheOtherReportLacksHasNoRatio() {
    JsonNode other = new BenchReport("Peer", Map.of(), new LinkedHashMap<>()).json();
    assertThat(report("Ottla", 60, 20, 30).markdown(other).getLast()).endsWith("| 3.00 | – | – |");
  }

  @Test
  void theJsonHasEveryFigureByName() {
    JsonNode row = report("Ottla", 60, 20, 30).json().path("rows").path(0);
    assertThat(row.path("work").asString()).isEqualTo("produce, 100 records");
    assertThat(row.path("connections").asInt()).isEqualTo(4);
    assertThat(row.path("requests").asLong()).isEqualTo(110);
    assertThat(row.path("records").asLong()).isEqualTo(11_000);
    assertThat(row.path("seconds").asDouble()).isEqualTo(6);
    assertThat(row.path("requests_per_s").path("median").asDouble()).isEqualTo(15);
    assertThat(row.path("records_per_s").path("max").asDouble()).isEqualTo(3_000);
    assertThat(row.path("max_ms").asDouble()).isCloseTo(3, within(0.01));
  }

  @Test
  void aBaselineWithoutANumberHasNoRatio() {
    JsonNode other = report("Peer", 10, 20, 200).json();
    other.at("/rows/0/records_per_s").asObject().put("median", "n/a");
    assertThat(report("Ottla", 60, 20, 30).markdown(other).getLast()).endsWith("| 3.00 | – | – |");
  }
}
