package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.local.App;
import io.ottla.cli.local.NodeCommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the image's nodes, its AOT training runs and {@code ottla up} use the same JVM flags. */
@Tag("always")
class ImageJvmFlagsTest {
  private static final String ARGUMENT_FILES = "@/opt/ottla/jvm/";
  private static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();
  private static final String STRICT = "-XX:-IgnoreUnrecognizedVMOptions";
  /** The flags that may differ: the heap size and its garbage collector, paths, addresses, and how a run ends. */
  private static final Pattern PER_ENVIRONMENT = Pattern.compile("(-Xm[sx]|-XX:MaxRAMPercentage=|-XX:AOTCache(Output)?="
      + "|-XX:\\+UseSerialGC|-Djava.io.tmpdir=|-Dottla.sigterm.exit.zero=|-Dspring.context.exit="
      + "|-Dottla.default.listeners=).*|" + STRICT);

  @TempDir
  private Path directory = Path.of(".");

  @ParameterizedTest
  @EnumSource
  void aNodeOfTheImageHasTheFlagsOfALocalNode(App app) throws Exception {
    assertThat(shared(flags("start", app, Map.of()))).isEqualTo(shared(NodeCommandLine.jvmFlags(app)));
  }

  @ParameterizedTest
  @EnumSource
  void theTrainingRunHasTheFlagsOfTheNode(App app) throws Exception {
    assertThat(shared(flags("train", app, Map.of()))).isEqualTo(shared(flags("start", app, Map.of())));
  }

  @ParameterizedTest
  @EnumSource
  void theAotCachesHoldNoMachineCodeForTheBuildersCpu(App app) throws Exception {
    assertThat(flags("train", app, Map.of())).containsSubsequence("-XX:+UnlockDiagnosticVMOptions",
        "-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Serial", "Parallel", "G1", "Z"})
  void javaGcSelectsTheGarbageCollector(String name) throws Exception {
    Script jvm = startJvm(Map.of("JAVA_GC", name, "JAVA_OPTS", "-XX:+PrintCommandLineFlags"));
    assertThat(jvm.status()).as(jvm.output()).isZero();
    assertThat(jvm.output()).contains("-XX:+Use" + name + "GC");
  }

  @Test
  void aLargeHeapGetsG1AndKeepsTheAotCache() throws Exception {
    assertThat(flags("start", App.BROKER, Map.of("JAVA_OPTS", "-XX:MaxRAM=4g"))).contains("-XX:+UseG1GC",
        "-XX:AOTCache=/opt/ottla/broker-service/app.aot").doesNotContain("-XX:+UseSerialGC");
  }

  /** The collector in the variable would also stop the JVM that selects the flags, which has the serial collector. */
  @Test
  void theJvmsOwnVariablesApplyOnlyToTheNode() throws Exception {
    assertThat(flags("start", App.BROKER, Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseZGC")))
        .noneMatch(flag -> flag.endsWith("GC") || flag.startsWith("-XX:AOTCache"));
  }

  @Test
  void anUnrecognizedFlagInJavaOptsStopsTheNode() throws Exception {
    Script jvm = startJvm(Map.of("JAVA_OPTS", "-XX:+UseTypingError"));
    assertThat(jvm.status()).isNotZero();
    assertThat(jvm.output()).contains("Unrecognized VM option 'UseTypingError'");
  }

  /** Runs a real JVM with a broker's flags, and without its AOT cache and application. */
  private Script startJvm(Map<String, String> variables) throws Exception {
    List<String> arguments = new ArrayList<>(flags("start", App.BROKER, variables));
    arguments.removeIf(flag -> flag.startsWith("-XX:AOTCache="));
    arguments.addAll(List.of("-Xmx64m", "-version"));
    return Script.run(directory, Map.of(), JAVA, arguments.toArray(String[]::new));
  }

  private static List<String> shared(List<String> flags) {
    return flags.stream().filter(flag -> !PER_ENVIRONMENT.matcher(flag).matches()).toList();
  }

  /** Returns the JVM flags with which a script of the image starts the application, with argument files expanded. */
  private List<String> flags(String script, App app, Map<String, String> variables) throws Exception {
    // Only the tests that set a variable need the garbage collector, which takes a real JVM to select.
    String select = variables.isEmpty() ? "exit"
        : "exec '" + JAVA + "' \"${@/#\\/opt\\/ottla\\/cli.jar/" + Script.ROOT + "/cli/target/classes}\"";
    Script.standIn(directory, "java", "if [[ $* != *' -jar '* ]]; then " + select + "; fi; echo \"$*\" >> commands");
    // The scripts create and remove directories at the image's absolute paths.
    Script.standIn(directory, "mkdir", "");
    Script.standIn(directory, "rm", "");
    Map<String, String> environment = new HashMap<>(Map.of("OTTLA_PROCESS_ROLES", String.join(",", app.roles()),
        "OTTLA_LOG_DIRS", directory.toString(), "TMPDIR", directory.toString(), "JAVA_GC", "", "JAVA_OPTS", ""));
    environment.putAll(variables);
    Files.deleteIfExists(directory.resolve("commands"));
    Script run = Script.run(directory, environment, "docker/bin/" + script);
    assertThat(run.status()).as(run.output()).isZero();
    String command = Files.readAllLines(directory.resolve("commands")).stream()
        .filter(line -> line.contains(app.module())).findFirst().orElseThrow();
    List<String> flags = new ArrayList<>();
    for (String word : command.substring(0, command.indexOf(" -jar ")).split(" ", -1)) {
      flags.addAll(word.startsWith(ARGUMENT_FILES) ? argumentFile(word) : List.of(word));
    }
    return flags;
  }

  /** Reads an argument file from the directory that the Dockerfile copies, and splits it as the Java launcher does. */
  private static List<String> argumentFile(String word) throws IOException {
    Matcher copy = Pattern.compile("(?m)^COPY (\\S+) /opt/ottla/jvm$")
        .matcher(Files.readString(Script.ROOT.resolve("Dockerfile")));
    assertThat(copy.find()).as("the Dockerfile copies the argument files").isTrue();
    Path file = Script.ROOT.resolve(copy.group(1)).resolve(word.substring(ARGUMENT_FILES.length()));
    return List.of(Files.readString(file).replaceAll("#.*", "").strip().split("\\s+"));
  }
}
