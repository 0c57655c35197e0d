package io.ottla.cluster.kafka.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Programs;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** A package of third-party software that {@code cluster-tests/kafka-clients/install.sh} installs. */
enum ClientPackage {
  KAFKA("kafka"),
  JAVA_2_1("java-2.1"),
  JAVA_2_8("java-2.8"),
  MIRROR_MAKER("mirror-maker"),
  SPRING("spring"),
  KAFKAJS("kafkajs"),
  REGISTRY_JS("registry-js"),
  PYTHON("python"),
  KCAT("kcat"),
  SARAMA("sarama");

  static final Path PROGRAMS = ClusterHarness.projectRoot().resolve("cluster-tests/kafka-clients");
  /** The directory for compiled programs and logs. */
  static final Path OUTPUT = ClusterHarness.place("kafka-clients");

  private final String id;

  ClientPackage(String id) {
    this.id = id;
  }

  /** Returns the package's directory. If the package is not installed, {@link Programs} skips or fails the test. */
  Path require() {
    Path directory = ClusterHarness.projectRoot().resolve(".ottla/kafka-clients").resolve(id);
    Programs.require(Files.exists(directory.resolve("installed")),
        "The package " + id + " is not installed. Run cluster-tests/kafka-clients/install.sh " + id);
    return directory;
  }

  /** Compiles a Java program against this package's jars, and returns this package. */
  ClientPackage compile(String program) {
    String jars = jars();
    var messages = new ByteArrayOutputStream();
    int status = ToolProvider.getSystemJavaCompiler().run(null, messages, messages, "-proc:none", "-cp", jars, "-d",
        OUTPUT.resolve(id).toString(), PROGRAMS.resolve(program + ".java").toString());
    assertThat(status).as(messages.toString(StandardCharsets.UTF_8)).isZero();
    return this;
  }

  /** Declares a class of a compiled program to {@link java.util.ServiceLoader}. */
  void provide(String service, String implementation) throws IOException {
    Path services = Files.createDirectories(OUTPUT.resolve(id).resolve("META-INF/services"));
    Files.writeString(services.resolve(service), implementation);
  }

  /** Returns the command that runs a class of this package or of a compiled program. */
  ProcessBuilder java(String mainClass, String... arguments) {
    String classPath = OUTPUT.resolve(id) + File.pathSeparator + jars();
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin/java").toString(),
        "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", classPath,
        mainClass));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }

  private String jars() {
    try (Stream<Path> files = Files.list(require())) {
      return files.map(Path::toString).filter(file -> file.endsWith(".jar")).sorted()
          .collect(Collectors.joining(File.pathSeparator));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
