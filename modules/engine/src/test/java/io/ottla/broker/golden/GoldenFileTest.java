package io.ottla.broker.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GoldenFileTest {
  private static final String RELEASED = "old = a%00%25%ff\n";

  @TempDir
  Path directory;

  private Path file() {
    return directory.resolve("golden.txt");
  }

  private GoldenFile open(boolean update) throws IOException {
    return new GoldenFile(Files.writeString(file(), RELEASED), update);
  }

  private GoldenFile withNewSample(boolean update) throws IOException {
    GoldenFile golden = open(update);
    golden.encoded("old", new byte[] {'a', 0, '%', -1});
    golden.encoded("new", new byte[] {'b'});
    return golden;
  }

  @Test
  void onlyAnUpdateAddsAnEntry() throws IOException {
    assertThatThrownBy(withNewSample(false)::verify).hasMessageContaining("samples without an entry");
    assertThat(file()).hasContent(RELEASED);

    withNewSample(true).verify();
    assertThat(file()).hasContent(RELEASED + "new = b\n");
  }

  @Test
  void anUpdateDoesNotRewriteAnEntry() throws IOException {
    GoldenFile golden = open(true);
    golden.encoded("old", new byte[] {'b'});

    assertThatThrownBy(golden::verify).hasMessageContaining("encoded 'old'");
    assertThat(file()).hasContent(RELEASED);
  }

  @Test
  void anUpdateDoesNotRemoveAnEntry() throws IOException {
    assertThatThrownBy(open(true)::verify).hasMessageContaining("released entries");
    assertThat(file()).hasContent(RELEASED);
  }
}
