package io.ottla.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class LabTest {
  private static Options options(String... arguments) {
    return CommandLine.populateCommand(new Options(), arguments);
  }

  @Test
  void theSidesAlternateAndKeepTheirOwnResults(@TempDir Path data) throws Exception {
    AtomicInteger runs = new AtomicInteger();
    Trial<Integer> trial = _ -> runs.incrementAndGet();

    Rounds<Integer> rounds =
        new Lab(options("--smoke", "--rounds", "3"), data, data).alternate("test", List.of(trial, trial));

    assertThat(rounds.sides()).containsExactly(List.of(1, 4, 5), List.of(2, 3, 6));
  }

  @Test
  void onlyAComparisonOfThisBuildWithKafkaIsPublished() {
    assertThat(options("--flush-delays", "0,10").isPublishable()).isTrue();
    assertThat(List.of(options("--only", "ottla"), options("--baseline", "old"), options("--build", "old")))
        .allMatch(options -> options.problem().isEmpty()).noneMatch(Options::isPublishable);
  }

  @Test
  void invalidAndContradictoryOptionsAreRejected() {
    assertThat(List.of(options("--only", "both"), options("--only", "kafka", "--baseline", "old"),
        options("--only", "kafka", "--broker-flag=-Xmx2g"), options("--flush-delays=3,-1"),
        options("--sustained-seconds", "0"))).allMatch(options -> options.problem().isPresent());
  }

  @Test
  void theCommandOfATableHasOnlyTheOptionsThatChangeItsResults() {
    assertThat(options("--rounds", "3", "--base-port", "30000").arguments()).isEmpty();
    assertThat(options("--warmup", "120", "--seconds", "2.5", "--kafka-version", "4.3.2").arguments())
        .isEqualTo(" --warmup 120 --seconds 2.5 --kafka-version 4.3.2");
  }
}
