package io.ottla.common.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskTroubleTest {
  @TempDir
  private Path directory;

  @ParameterizedTest
  @CsvSource({"No space left on device, NO_SPACE", "Disk quota exceeded, NO_SPACE", "Too many open files, NO_RESOURCES",
      "Too many open files in system, NO_RESOURCES", "Cannot allocate memory, NO_RESOURCES",
      "Resource temporarily unavailable, NO_RESOURCES", "Input/output error, BROKEN", "Read-only file system, BROKEN"})
  void whatTheSystemSaysIsSortedWhereverTheJvmPutsIt(String words, DiskTrouble trouble) {
    assertThat(DiskTrouble.of(new IOException(words), directory)).isEqualTo(trouble);
    assertThat(DiskTrouble.of(new FileSystemException("/data/a", null, words), directory)).isEqualTo(trouble);
  }

  @Test
  void aLackOfSpaceDespiteFreeBytesPointsToInodesAndQuotas() {
    assertThat(DiskTrouble.noteOnFreeBytes(directory.resolve("not/created"))).contains("df -i", "quotas");
  }

  @Test
  void aFileThatIsNamedLikeATroubleIsNone() {
    assertThat(DiskTrouble.of(new FileSystemException("/data/no space left/a", null, "Input/output error"), directory))
        .isEqualTo(DiskTrouble.BROKEN);
    assertThat(DiskTrouble.of(new AccessDeniedException("/data/a"), directory)).isEqualTo(DiskTrouble.BROKEN);
    assertThat(DiskTrouble.of(new ClosedChannelException(), directory)).isEqualTo(DiskTrouble.BROKEN);
  }

  @Test
  void inAnotherLanguageTheDiskAndTheProcessAreAskedThemselves() {
    IOException german = new IOException("Auf dem Gerät ist kein Speicherplatz mehr verfügbar");
    assertThat(DiskTrouble.of(german, () -> true, () -> false)).isEqualTo(DiskTrouble.NO_SPACE);
    assertThat(DiskTrouble.of(new IOException("Zu viele offene Dateien"), () -> false, () -> true))
        .isEqualTo(DiskTrouble.NO_RESOURCES);
    assertThat(DiskTrouble.of(german, directory)).isEqualTo(DiskTrouble.BROKEN);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theSystemsOwnFullDeviceIsRecognised() throws IOException {
    try (FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      full.write(ByteBuffer.allocate(1));
    } catch (IOException e) {
      assertThat(DiskTrouble.of(e, directory)).isEqualTo(DiskTrouble.NO_SPACE);
    }
  }
}
