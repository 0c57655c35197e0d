package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every file that names the version agrees with {@code pom.xml}. {@link VersionIT} checks the packaged files. */
class VersionTest {
  @Test
  void theVersionIsAReleaseOrASnapshot() {
    assertThat(Release.VERSION).matches("\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?");
  }

  @Test
  void theChangelogDescribesTheVersion() throws IOException {
    assertThat(Files.readString(Script.ROOT.resolve("CHANGELOG.md")))
        .contains(Release.VERSION.endsWith("-SNAPSHOT") ? "\n## Unreleased\n" : "\n## " + Release.VERSION + " - ");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      k8s/base/brokers.yaml                      | image: ottla:(\\S+)
      k8s/base/controllers.yaml                  | image: ottla:(\\S+)
      k8s/overlays/production/kustomization.yaml | newTag: (\\S+)
      k8s/chart/Chart.yaml                       | ^version: (\\S+)
      k8s/chart/Chart.yaml                       | ^appVersion: (\\S+)
      k8s/chart/values.yaml                      | ^  tag: (\\S+)
      k8s/e2e/run                                | \\bottla:(\\d+\\.[\\d.]+(?:-SNAPSHOT)?)
      docs/guides/kubernetes.md                  | \\bottla:(\\d+\\.[\\d.]+(?:-SNAPSHOT)?)
      docs/guides/testing.md                     | <version>(\\S+)</version>
      examples/spring-boot/pom.xml               | <ottla.version>(\\S+)</ottla.version>
      """)
  void aDeploymentFileNamesTheProjectsVersion(String file, String pattern) throws IOException {
    String text = Files.readString(Script.ROOT.resolve(file));
    assertThat(Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).results().map(match -> match.group(1)))
        .containsOnly(Release.VERSION);
  }
}
