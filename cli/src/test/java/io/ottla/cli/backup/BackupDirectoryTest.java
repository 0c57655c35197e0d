package io.ottla.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDirectoryTest {
  @TempDir
  private Path path;

  @Test
  void neitherARunningNorACompleteBackupIsOverwritten() throws IOException {
    BackupDirectory first = BackupDirectory.create(path);
    assertThatThrownBy(() -> BackupDirectory.create(path)).hasMessageContaining("is not empty");
    first.complete(Json.object().put("cluster_id", "first"));
    assertThatThrownBy(() -> BackupDirectory.create(path)).hasMessageContaining("is not empty");
    assertThat(path.resolve("cluster.json")).content().contains("first");
  }

  @Test
  void anInterruptedBackupCannotBeRestored() throws IOException {
    BackupDirectory.create(path).appendRecords("t").close();
    assertThatThrownBy(() -> new BackupDirectory(path).cluster()).hasMessageContaining("not contain a complete backup");
  }

  @Test
  void aTruncatedClusterFileIsAnIoFailure() throws IOException {
    Files.writeString(path.resolve("cluster.json"), "{\"format\":2,");

    assertThatThrownBy(() -> new BackupDirectory(path).cluster()).isInstanceOf(IOException.class)
        .hasMessageStartingWith("Unexpected end-of-input");
  }

  @Test
  void aFailedWriteOfTheClusterFileIsTheStreamsException() throws IOException {
    BackupDirectory directory = BackupDirectory.create(path);

    // The file's encoder rejects an unpaired surrogate.
    assertThatThrownBy(() -> directory.complete(Json.object().put("text", "\ud800" + "x".repeat(20_000))))
        .isInstanceOf(MalformedInputException.class);
  }
}
