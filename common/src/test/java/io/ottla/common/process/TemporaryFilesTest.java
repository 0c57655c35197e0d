package io.ottla.common.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryFilesTest {
  @TempDir
  private Path place;

  @Test
  void aStartRemovesWhatTheProcessBeforeHadNoTimeToRemove() throws IOException {
    Path own = place.resolve(TemporaryFiles.NAME);
    TemporaryFiles.prepare(own);
    assertThat(own).isEmptyDirectory();
    Files.createDirectories(own.resolve("tomcat.8082.1/work/Tomcat"));
    Files.writeString(own.resolve("libzstd-jni.so"), "");
    TemporaryFiles.prepare(own);
    assertThat(own).isEmptyDirectory();
  }

  @Test
  void anyOtherDirectoryIsLeftAsItIs() throws IOException {
    Path others = Files.writeString(place.resolve("others"), "");
    TemporaryFiles.prepare(place);
    assertThat(others).exists();
    TemporaryFiles.prepare(place.resolve("missing"));
    assertThat(place.resolve("missing")).doesNotExist();
  }
}
