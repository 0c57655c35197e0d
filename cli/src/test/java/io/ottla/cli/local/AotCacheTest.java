package io.ottla.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AotCacheTest {
  @TempDir
  Path directory;

  @Test
  void theFilesOfAKilledTrainingRunNeverBecomeTheCache() throws IOException {
    AotCache cache = new AotCache(directory.resolve("ottla.aot"));
    Files.writeString(cache.recording(), "half");
    Files.writeString(cache.draft(), "half");

    assertThat(cache.needsTraining()).isTrue();
    cache.deleteIntermediates();

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aPublishedDraftIsTheCache() throws IOException {
    AotCache cache = new AotCache(directory.resolve("ottla.aot"));
    Files.writeString(cache.draft(), "whole");

    cache.publish();

    assertThat(cache.file()).hasContent("whole");
    assertThat(cache.needsTraining()).isFalse();
  }

  @Test
  void trainingIsAttemptedThreeTimesHoweverManyLinesAFailureHas() throws IOException {
    AotCache cache = new AotCache(directory.resolve("ottla.aot"));

    cache.recordFailure("not ready; the end of the log:\n  one\n  two\n  three");
    assertThat(cache.isLastAttempt()).isFalse();
    cache.recordFailure("not ready");
    assertThat(cache.isLastAttempt()).isTrue();
    assertThat(cache.needsTraining()).isTrue();
    cache.recordFailure("not ready");

    assertThat(cache.needsTraining()).isFalse();
  }
}
