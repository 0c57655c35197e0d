package io.ottla.test;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerArchiveTest {
  @TempDir
  Path directory;

  /** Returns an uncompressed archive whose only entry contains "server". Each character represents one byte. */
  private static String archive(String entry) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      zip.setLevel(Deflater.NO_COMPRESSION);
      zip.putNextEntry(new ZipEntry(entry));
      zip.write("server".getBytes(ISO_8859_1));
    }
    return bytes.toString(ISO_8859_1);
  }

  private static ClassLoader artifact(String archive) {
    return new ClassLoader() {
      @Override
      public InputStream getResourceAsStream(String name) {
        return new ByteArrayInputStream(archive.getBytes(ISO_8859_1));
      }
    };
  }

  @Test
  void theEntriesKeepTheirPaths() throws IOException {
    ServerArchive.unpack(artifact(archive("apps/lib/a.jar")), directory);
    assertThat(directory.resolve("apps/lib/a.jar")).hasContent("server");
  }

  @Test
  void aCorruptEntryIsRejected() throws IOException {
    ClassLoader corrupt = artifact(archive("apps/cli.jar").replace("server", "served"));
    assertThatThrownBy(() -> ServerArchive.unpack(corrupt, directory)).hasMessageContainingAll("ottla-server", "CRC");
  }

  @Test
  void anEntryOutsideTheDirectoryIsRejected() throws IOException {
    ClassLoader escaping = artifact(archive("../outside"));
    Path target = Files.createDirectory(directory.resolve("target"));
    assertThatThrownBy(() -> ServerArchive.unpack(escaping, target)).hasMessageContaining("../outside is outside");
    assertThat(directory.resolve("outside")).doesNotExist();
  }

  @Test
  void aMissingArtifactIsNamed() {
    assertThatThrownBy(() -> ServerArchive.unpack(ClassLoader.getPlatformClassLoader(), directory))
        .hasMessageContaining("Add the artifact io.ottla:ottla-server");
  }
}
