package io.ottla.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.metadata.json.ImageFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageFilesTest {
  @TempDir
  private Path root;
  private final MetadataLog metadata = MetadataLog.withBrokers(2);

  private long indexIn(String name) throws IOException {
    try (InputStream in = Files.newInputStream(root.resolve(name))) {
      return ImageFile.read(in).image().index();
    }
  }

  @Test
  void theFileIsPrivateEvenAfterAnInterruptedWrite() throws IOException {
    Files.writeString(root.resolve("metadata-image.tmp"), "torn");
    new ImageFiles(root, MetadataLog.CLUSTER).write(metadata.image());
    assertThat(indexIn("metadata-image")).isEqualTo(4);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("metadata-image"))))
        .isEqualTo("rw-------");
    assertThat(root.toFile().list()).containsExactly("metadata-image");
  }

  @Test
  void theImageFromBeforeARecoveryIsNeverReplaced() throws IOException {
    ImageFiles files = new ImageFiles(root, MetadataLog.CLUSTER);
    files.write(metadata.image(3));
    files.keepBefore(7);
    files.write(metadata.image(4));
    files.keepBefore(7);
    assertThat(indexIn("metadata-image.before-recovery-7")).isEqualTo(3);
    assertThat(indexIn("metadata-image")).isEqualTo(4);
  }
}
