package io.ottla.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DistributionTest {
  @TempDir
  private Path home;

  private Path unpack(String name, String content) throws IOException {
    Path draft = Files.setLastModifiedTime(Files.writeString(home.resolve("draft"), content), FileTime.fromMillis(0));
    return Files.move(draft, Files.createDirectories(home.resolve("apps")).resolve(name),
        StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void aLibraryOfTheSameSizeAndDateFromAnotherArchiveNeedsAnotherAotCache() throws IOException {
    Path application = unpack("standalone.jar", "main");
    unpack("common.jar", "v1");
    String first = Distribution.stamp(application);
    assertThat(Distribution.stamp(application)).isEqualTo(first);

    unpack("common.jar", "v2");
    assertThat(Distribution.stamp(application)).isNotEqualTo(first);
  }
}
