package io.ottla.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JavaLocatorTest {
  @TempDir
  Path root;
  private final Properties properties = new Properties();
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void runOnJava17() throws IOException {
    root = root.toRealPath();
    properties.setProperty("java.home", install("running", "17.0.15"));
    properties.setProperty("java.specification.version", "17");
    properties.setProperty("user.home", root.resolve("home").toString());
  }

  private String install(String directory, String version) throws IOException {
    Path home = root.resolve(directory);
    Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
    assertThat(Files.writeString(java, "").toFile().setExecutable(true)).isTrue();
    Files.writeString(home.resolve("release"), "JAVA_VERSION_DATE=\"2026-01-20\"\nJAVA_VERSION=\"" + version + "\"\n");
    return home.toString();
  }

  private Path find() {
    return new JavaLocator(properties, environment, root).find();
  }

  @Test
  void theSourcesAreSearchedInTheDocumentedOrder() throws IOException {
    properties.setProperty(JavaLocator.PROPERTY, install("property", "25"));
    environment.put(JavaLocator.VARIABLE, install("variable", "25.0.1"));
    install("running", "26-ea");
    environment.put("JAVA_HOME", install("java-home", "25"));
    environment.put("JAVA_HOME_25_X64", install("setup-java", "25"));
    Path bin = Files.createDirectories(root.resolve("usr/bin"));
    Files.createSymbolicLink(bin.resolve("java"), Path.of(install("linked", "25"), "bin/java"));
    environment.put("PATH", root.resolve("missing") + ":" + bin);
    install("usr/lib/jvm/jdk-25", "25");

    assertThat(find()).isEqualTo(root.resolve("property/bin/java"));
    properties.remove(JavaLocator.PROPERTY);
    assertThat(find()).isEqualTo(root.resolve("variable/bin/java"));
    environment.remove(JavaLocator.VARIABLE);
    for (String next : List.of("running", "java-home", "setup-java", "linked", "usr/lib/jvm/jdk-25")) {
      assertThat(find()).isEqualTo(root.resolve(next + "/bin/java"));
      install(next, "24.0.2");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"home/.sdkman/candidates/java/25-tem", "home/.gradle/jdks/adoptium-25", "opt/jdk-25",
      "Library/Java/JavaVirtualMachines/temurin-25.jdk/Contents/Home",
      "opt/homebrew/opt/openjdk/libexec/openjdk.jdk/Contents/Home"})
  void anInstallationInAUsualDirectoryIsFound(String directory) throws IOException {
    install(directory, "25");
    assertThat(find()).isEqualTo(root.resolve(directory + "/bin/java"));
  }

  @Test
  void withoutJava25TheErrorExplainsWhatToInstall() throws IOException {
    install("usr/lib/jvm/jdk-21", "21.0.4");
    assertThatThrownBy(this::find).hasMessageContainingAll("need Java 25", "run on Java 17", "OTTLA_JAVA_HOME");
  }

  @Test
  void anUnusableExplicitChoiceIsAnErrorEvenIfAnotherInstallationExists() throws IOException {
    install("usr/lib/jvm/jdk-25", "25");
    environment.put(JavaLocator.VARIABLE, install("old", "1.8.0_452"));
    assertThatThrownBy(this::find).hasMessageContainingAll("OTTLA_JAVA_HOME is " + root.resolve("old"), "is Java 8");
    properties.setProperty(JavaLocator.PROPERTY, root.toString());
    assertThatThrownBy(this::find).hasMessageContainingAll(JavaLocator.PROPERTY, "is not a Java installation");
  }
}
