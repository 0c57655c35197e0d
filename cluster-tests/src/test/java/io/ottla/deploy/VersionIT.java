package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.Release;
import java.io.IOException;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The packaged files report the version in {@code pom.xml}. */
@Tag("smoke")
class VersionIT {
  @Test
  void theCommandLinePrintsTheVersion() {
    assertThat(Ottla.run(List.of("--version")).strip()).isEqualTo("ottla " + Release.VERSION);
  }

  @ParameterizedTest
  @ValueSource(strings = {"controller-service", "broker-service", "standalone", "cli"})
  void theManifestOfAnExecutableJarHasTheVersion(String module) throws IOException {
    try (JarFile jar = new JarFile(Release.executableJar(module).toFile())) {
      assertThat(jar.getManifest().getMainAttributes().getValue("Implementation-Version")).isEqualTo(Release.VERSION);
    }
  }
}
