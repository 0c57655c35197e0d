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

  DetectingSeedsTest(@TempDir Path directory) throws IOException {
    file = Files.writeString(directory.resolve("example.txt"), TABLE);
  }

  @Test
  void aStoredSeedCostsOneRun() {
    List<Long> runs = new ArrayList<>();

    assertThat(new DetectingSeeds(file, 10, false).find("A", runs::add)).isEqualTo(7);
    assertThat(runs).containsExactly(7L);
  }

  @Test
  void theResultOfASearchIsStoredOnlyOnRequest() {
    assertThat(new DetectingSeeds(file, 10, false).find("A", seed -> seed == 3)).isEqualTo(3);
    assertThat(file).hasContent(TABLE);

    assertThat(new DetectingSeeds(file, 10, true).find("A", seed -> seed == 3)).isEqualTo(3);
    assertThat(file).hasContent("A=3\nB=9\n");
  }

  @Test
  void aBugThatNoSeedDetectsFailsTheTest() {
    assertThatThrownBy(() -> new DetectingSeeds(file, 10, true).find("A", seed -> seed == 11))
        .hasMessage("A was not detected within 10 seeds");
  }
}
