package io.ottla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The {@code ottla} script in an archive, with a {@code java} that prints its AOT cache and its jar instead of running
 * them.
 */
class LauncherTest {
  @TempDir
  private Path place;

  @BeforeEach
  void java() throws IOException {
    Path java = Files.createDirectories(place.resolve("jdk/bin")).resolve("java");
    Files.writeString(place.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
    Files.writeString(java, """
        #!/bin/sh
        mode= cache=
        while [ "$1" != -jar ]; do
          case $1 in
            -XX:AOTMode=*) mode=${1#*=} ;;
            -XX:AOTCache=*) cache=${1#*=} ;;
          esac
          shift
        done
        if [ "$mode" = create ]; then cat "$2" >"$cache"; else cat ${cache:+"$cache"} "$2"; fi
        """);
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
  }

  /** As every archive does, gives the jar the same size and date. */
  private Path unpack(String name, String version) throws IOException {
    Path apps = Files.createDirectories(place.resolve(name).resolve("apps"));
    Files.writeString(apps.resolveSibling("ottla"), Files.readString(Path.of("..", "ottla")));
    Files.setLastModifiedTime(Files.writeString(apps.resolve("cli.jar"), version), FileTime.fromMillis(86_400_000));
    return apps.resolveSibling("ottla");
  }

  private String run(Path launcher) throws IOException, InterruptedException {
    return run(launcher, "status", Map.of("OTTLA_NO_BUILD", "1"));
  }

  private String run(Path launcher, String argument, Map<String, String> environment)
      throws IOException, InterruptedException {
    ProcessBuilder command = new ProcessBuilder("bash", launcher.toString(), argument).redirectErrorStream(true);
    command.environment().putAll(environment);
    command.environment().put("HOME", place.toString());
    command.environment().put("OTTLA_JAVA_HOME", place.resolve("jdk").toString());
    Process process = command.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  @Test
  void aCheckoutRunsTheJarOfItsVersionEvenIfAnotherVersionsJarIsNewer() throws IOException, InterruptedException {
    Path target = Files.createDirectories(place.resolve("checkout/cli/target"));
    Files.writeString(place.resolve("checkout/pom.xml"), "    <version>3.5.0</version>\n  <version>0.2.0</version>\n");
    Files.setLastModifiedTime(Files.writeString(target.resolve("cli-0.2.0-exec.jar"), "v2"), FileTime.fromMillis(0));
    Files.writeString(target.resolve("cli-0.1.0-SNAPSHOT-exec.jar"), "v1");
    assertThat(run(Files.copy(Path.of("..", "ottla"), place.resolve("checkout/ottla")))).isEqualTo("v2v2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"common/src/main/A.java", "modules/new/src/main/A.java", "modules/new/pom.xml",
      "modules/pom.xml"})
  void aCheckoutIsBuiltAgainAfterAChangeInAnyModule(String source) throws IOException, InterruptedException {
    write("pom.xml", "  <version>1</version>\n");
    for (String module : List.of("controller-service", "broker-service", "standalone", "cli")) {
      write(module + "/target/" + module + "-1.jar", "");
      write(module + "/target/" + module + "-1-exec.jar", "");
    }
    Path maven = write("bin/mvn", "#!/bin/sh\n");
    Files.setPosixFilePermissions(maven, PosixFilePermissions.fromString("rwx------"));
    Map<String, String> environment = Map.of("OTTLA_NO_BUILD", "", "PATH", maven.getParent() + ":/usr/bin:/bin");
    Path launcher = Files.copy(Path.of("..", "ottla"), place.resolve("checkout/ottla"));
    Path changed = write(source, "");
    assertThat(run(launcher, "up", environment)).doesNotContain("building Ottla");

    Files.writeString(changed, "changed");

    assertThat(run(launcher, "up", environment)).contains("building Ottla");
  }

  /** Writes a file of the checkout, with the same old date as all others. */
  private Path write(String name, String text) throws IOException {
    Path file = place.resolve("checkout").resolve(name);
    Files.createDirectories(file.getParent());
    return Files.setLastModifiedTime(Files.writeString(file, text), FileTime.fromMillis(0));
  }

  @Test
  void eachArchiveRunsItsOwnJarWithItsOwnCache() throws IOException, InterruptedException {
    Path first = unpack("first one", "v1");
    assertThat(run(first)).isEqualTo("v1v1");
    assertThat(run(unpack("second", "v2"))).isEqualTo("v2v2");
    assertThat(run(first)).isEqualTo("v1v1");
    assertThat(run(unpack("first one", "v3"))).isEqualTo("v3v3");
  }
}
