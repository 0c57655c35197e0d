package io.ottla.cli.local;

import io.ottla.cli.local.Distribution.Packaged;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The command that starts a node: the JVM with flags sized for several nodes on one machine, the packaged application,
 * its settings.
 */
public final class NodeCommandLine {
  /**
   * The optimising compiler shares the processors with the load: with less inlining it is through sooner. The JVM would
   * also keep from it for minutes all that was not hot in the short training of the AOT cache. Not every system and
   * version knows each of these flags.
   */
  private static final List<String> BROKER_FLAGS = List.of("-XX:+IgnoreUnrecognizedVMOptions",
      "-XX:InlineSmallCode=500",
      "-XX:FreqInlineSize=100", "-XX:MaxInlineLevel=9", "-XX:Tier4InvocationThreshold=2000",
      "-XX:+UnlockDiagnosticVMOptions",
      "-XX:Tier0ProfileDelayFactor=1", "-XX:Tier2ProfileDelayFactor=10", "-XX:+SegmentedCodeCache",
      "-XX:+UseTransparentHugePages");

  /**
   * For failovers. Profiles from the AOT cache only make the quick compiler busy when code is first used, and a new
   * leader uses much at once. The kernel frees the memory of a killed process before it closes its connections, and
   * huge pages are freed sooner.
   */
  private static final List<String> CONTROLLER_FLAGS = List.of("-XX:TieredStopAtLevel=1",
      "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining",
      "-XX:+UseTransparentHugePages");

  /**
   * JDK 25 loads machine code from an AOT cache without checking the CPU, and a home directory may be shared between
   * machines.
   */
  private static final List<String> PORTABLE_AOT_FLAGS = List.of("-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");

  private final String java;

  public NodeCommandLine(String java) {
    this.java = java;
  }

  /**
   * The whole command.
   *
   * @param marker the argument by which the process is recognised later
   * @param extraFlags further JVM flags, laid after the usual ones so that they win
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
   * Six JVMs share a laptop here, so each is kept small: the serial collector and one heap sized for the role.
   * {@code ExitOnOutOfMemoryError}, because a node that lost a thread to it must not stay half alive. Controllers,
   * which decide little, go without the optimising compiler, which costs most of a start; brokers do not: holding it
   * back cost over a quarter of their one-record throughput after a minute of load. Trimming gives back what the
   * compilers have used. Netty still needs {@code sun.misc.Unsafe}; allowing it keeps four lines of warnings out of
   * each log.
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
    String internal = "INTERNAL://" + NodeSpec.HOST + ":" + node.internalPort();
    settings.put("listeners",
        node.clientPort() == 0 ? internal : "CLIENT://" + NodeSpec.HOST + ":" + node.clientPort() + "," + internal);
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
}
