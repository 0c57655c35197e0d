package io.ottla.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.metadata.CopyVersion;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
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
    new ImageFiles(root, MetadataLog.CLUSTER).write(metadata.image(), null);
    assertThat(indexIn("metadata-image")).isEqualTo(4);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("metadata-image"))))
        .isEqualTo("rw-------");
    assertThat(root.toFile().list()).containsExactly("metadata-image");
  }

  @Test
  void theChecksumIsStoredOnlyAtALevelThatTheLastReleaseCannotRun() throws IOException {
    ImageFiles files = new ImageFiles(root, MetadataLog.CLUSTER);
    metadata.add(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    files.write(metadata.image(), -7);
    assertThat(Files.readString(root.resolve("metadata-image"))).doesNotContain("checksum");
    metadata.add(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_5));
    files.write(metadata.image(), -7);
    assertThat(files.describe(false).orElseThrow().lastEntry()).isEqualTo(new EntryId(0, 1, metadata.end(), -7));
    assertThat(files.describe(true)).isEqualTo(files.describe(false));
  }

  @Test
  void aMarkedImageRanksBelowAnOlderOne() throws IOException {
    ImageFiles files = new ImageFiles(root, MetadataLog.CLUSTER);
    metadata.add(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_5));
    metadata.add(LostHistory.recordOfMark(1, EntryId.NONE));
    files.write(metadata.image(), null);
    assertThat(files.describe(false).orElseThrow().version()).isLessThan(CopyVersion.of(metadata.image(1)));
    assertThat(files.describe(true)).isEqualTo(files.describe(false));
  }

  @Test
  void theImageFromBeforeARecoveryIsNeverReplaced() throws IOException {
    ImageFiles files = new ImageFiles(root, MetadataLog.CLUSTER);
    files.write(metadata.image(3), null);
    files.keepBefore(7);
    files.write(metadata.image(4), null);
    files.keepBefore(7);
    assertThat(indexIn("metadata-image.before-recovery-7")).isEqualTo(3);
    assertThat(indexIn("metadata-image")).isEqualTo(4);
  }
}
