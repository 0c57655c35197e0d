package io.ottla.formats.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateDirectoryTest {
  @TempDir
  private Path directory;

  @ParameterizedTest
  @CsvSource({"755, 700, false", "777, 700, false", "750, 700, false", "700, 700, false", "2775, 2770, false",
      "2755, 2750, false", "2770, 2770, false", "1777, 1777, true"})
  void onlyTheOwnerAndASetgidGroupKeepTheirAccess(String before, String after, boolean warns) throws IOException {
    Files.setAttribute(directory, "unix:mode", Integer.parseInt(before, 8));
    assertThat(PrivateDirectory.restrict(directory).isPresent()).isEqualTo(warns);
    assertThat(Integer.toOctalString((Integer) Files.getAttribute(directory, "unix:mode") & 07777)).isEqualTo(after);
  }

  @Test
  void aModeThatCannotBeChangedIsReportedAndNotThrown() throws IOException {
    try (FileSystem withoutModes = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
      assertThat(PrivateDirectory.restrict(withoutModes.getPath("/"))).isPresent();
    }
    assertThat(PrivateDirectory.restrict(directory.resolve("missing")).orElseThrow()).contains("cannot be changed");
  }
}
