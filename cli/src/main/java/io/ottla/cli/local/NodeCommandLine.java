package io.ottla.cli.local;

import io.ottla.cli.local.Distribution.Packaged;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Builds the command line that starts a node: the JVM with flags sized for several nodes on one machine, the packaged
 * application, and the node's settings.
 */
public final class NodeCommandLine {
  /** The name of the setting that lists a node's listeners. */
  public static final String LISTENERS = "listeners";
  private static final String KAFKA_LISTENER = ",KAFKA://" + NodeSpec.HOST + ":";

  /**
   * JIT flags for brokers. The optimizing compiler (C2) competes with the workload for CPU time, and finishes sooner
   * with less inlining. By default, the JVM would also delay for minutes the C2 compilation of all code that was not
   * hot in the short AOT training run. Some platforms and JDK versions do not recognize all of these flags.
   */
  private static final List<String> BROKER_FLAGS = List.of("-XX:+IgnoreUnrecognizedVMOptions",
      "-XX:InlineSmallCode=500",
      "-XX:FreqInlineSize=100", "-XX:MaxInlineLevel=9", "-XX:Tier4InvocationThreshold=2000",
      "-XX:+UnlockDiagnosticVMOptions",
      "-XX:Tier0ProfileDelayFactor=1", "-XX:Tier2ProfileDelayFactor=10", "-XX:+SegmentedCodeCache",
      "-XX:+UseTransparentHugePages");

  /**
   * Flags that shorten controller failover. Replay of the AOT cache's method profiles is disabled: it only keeps the C1
   * compiler busy when code is first used, and a new leader runs a lot of code for the first time. Huge pages help
   * because the kernel frees a killed process's memory before it closes the connections, and frees huge pages faster.
   */
  private static final List<String> CONTROLLER_FLAGS = List.of("-XX:TieredStopAtLevel=1",
      "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining",
      "-XX:+UseTransparentHugePages");

  /**
   * Flags that keep machine code out of the AOT cache. JDK 25 loads such code without checking the CPU, and a home
   * directory may be shared between machines.
   */
  private static final List<String> PORTABLE_AOT_FLAGS = List.of("-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");

  private final String java;

  public NodeCommandLine(String java) {
    this.java = java;
  }

  /**
   * Returns the complete command line.
   *
   * @param marker the argument that later identifies the process as this node
   * @param extraFlags additional JVM flags, which follow the default flags and therefore override them
   */
  public List<String> of(DataDirectory directory, ClusterSpec spec, NodeSpec node, Packaged packaged, String marker,
      List<String> extraFlags) {
    List<String> command = new ArrayList<>(List.of(java, marker));
    command.addAll(jvmFlags(node.app()));
    command.add("-Djava.io.tmpdir=" + directory.temporaryFiles(node));
    packaged.aotCache().ifPresent(cache -> command.add("-XX:AOTCache=" + cache));
    command.addAll(extraFlags);
    command.addAll(List.of("-jar", packaged.jar().toString()));
    settings(directory, spec, node).forEach((key, value) -> command.add("--" + key + "=" + value));
    return command;
  }

  /**
   * Returns the JVM flags for an application. Six JVMs may share a laptop, so each uses the serial garbage collector
   * and a small heap that is sized for its role.
   * <ul>
   * <li>{@code ExitOnOutOfMemoryError} prevents a node from running on after it has lost a thread to that error.
   * <li>Controllers do little work and run without the optimizing compiler, which accounts for most of the startup
   * cost. Brokers keep it: restricting it cost over a quarter of their single-record throughput after a minute of load.
   * <li>Native heap trimming returns the memory that the compilers have used to the operating system.
   * <li>Netty still needs {@code sun.misc.Unsafe}. Allowing it keeps four lines of warnings out of each log.
   * </ul>
   */
  static List<String> jvmFlags(App app) {
    String heap = switch (app) {
      case CONTROLLER -> "160m";
      case BROKER -> "320m";
      case COMBINED -> "384m";
    };
    List<String> flags = new ArrayList<>(List.of("-Xmx" + heap, "-Xms32m", "-Xss512k", "-XX:+UseSerialGC",
        "-XX:+UseCompactObjectHeaders", "-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData",
        "-XX:ReservedCodeCacheSize=96m", "-XX:MaxMetaspaceSize=160m", "-XX:TrimNativeHeapInterval=30000",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow", "-Dfile.encoding=UTF-8"));
    flags.addAll(app == App.CONTROLLER ? CONTROLLER_FLAGS : BROKER_FLAGS);
    flags.addAll(PORTABLE_AOT_FLAGS);
    return flags;
  }

  static Map<String, String> settings(DataDirectory directory, ClusterSpec spec, NodeSpec node) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("process.roles", String.join(",", node.app().roles()));
    settings.put("node.id", Integer.toString(node.id()));
    Integer kafkaPort = spec.kafkaPorts().get(node.id());
    settings.put(LISTENERS, httpListeners(node) + (kafkaPort == null ? "" : KAFKA_LISTENER + kafkaPort));
    settings.put("management.server.address", NodeSpec.HOST);
    settings.put("management.server.port", Integer.toString(node.managementPort()));
    settings.put("controller.quorum.initial.voters", spec.voters());
    settings.put("log.dirs", directory.nodeData(node).toString());
    directory.secretFiles().forEach((role, file) -> {
      if (role.equals("broker") || node.app().isController()) {
        settings.put(role + ".secret.file", file.toString());
      }
    });
    settings.putAll(spec.settings());
    return settings;
  }

  /** Returns the default value of {@code listeners} without the Kafka listener. */
  static String httpListeners(NodeSpec node) {
    String internal = "INTERNAL://" + NodeSpec.HOST + ":" + node.internalPort();
    return node.clientPort() == 0 ? internal : "CLIENT://" + NodeSpec.HOST + ":" + node.clientPort() + "," + internal;
  }

  /** Returns whether a value of {@code listeners} is the node's default, with any Kafka port. */
  static boolean isDefaultWithKafka(NodeSpec node, String listeners) {
    return listeners.matches(Pattern.quote(httpListeners(node) + KAFKA_LISTENER) + "\\d+");
  }
}
