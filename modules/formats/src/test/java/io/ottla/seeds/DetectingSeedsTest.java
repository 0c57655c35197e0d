package io.ottla.seeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DetectingSeedsTest {
  private static final String TABLE = "A=7\nB=9\n";

  private final Path file;
  private final Path report;

  DetectingSeedsTest(@TempDir Path directory) throws IOException {
    file = Files.writeString(directory.resolve("example.txt"), TABLE);
    report = directory.resolve("target/outdated-seeds.txt");
  }

  @Test
  void aStoredSeedCostsOneRun() {
    List<Long> runs = new ArrayList<>();

    assertThat(new DetectingSeeds(file, report, 10, false).find("A", runs::add)).isEqualTo(7);
    assertThat(runs).containsExactly(7L);
    assertThat(report).doesNotExist();
  }

  @Test
  void eachOutdatedOrMissingEntryAddsALineToTheReport() throws IOException {
    new DetectingSeeds(file, report, 10, false).find("A", seed -> seed == 3);
    new DetectingSeeds(file, report, 10, false).find("C", seed -> seed == 4);

    assertThat(Files.readString(report).replaceAll("\\d+\\.\\d s", "N s").lines()).containsExactly(
        "example.txt is outdated: store A=3 (the search took N s)",
        "example.txt is outdated: store C=4 (the search took N s)");
  }

  @Test
  void aMissingTableFailsTheTestUnlessAnUpdateCreatesIt() {
    Path missing = file.resolveSibling("moved/example.txt");

    assertThatThrownBy(() -> new DetectingSeeds(missing, report, 10, false).find("A", _ -> true))
        .hasMessageContaining(missing + " does not exist");

    assertThat(new DetectingSeeds(missing, report, 10, true).find("A", _ -> true)).isOne();
    assertThat(missing).hasContent("A=1");
    assertThat(report).doesNotExist();
  }

  @Test
  void theResultOfASearchIsStoredOnlyOnRequest() {
    assertThat(new DetectingSeeds(file, report, 10, false).find("A", seed -> seed == 3)).isEqualTo(3);
    assertThat(file).hasContent(TABLE);

    assertThat(new DetectingSeeds(file, report, 10, true).find("A", seed -> seed == 3)).isEqualTo(3);
    assertThat(file).hasContent("A=3\nB=9\n");
  }

  @Test
  void aBugThatNoSeedDetectsFailsTheTest() {
    assertThatThrownBy(() -> new DetectingSeeds(file, report, 10, true).find("A", seed -> seed == 11))
        .hasMessage("A was not detected within 10 seeds");
  }
}
