package io.ottla.benchmarks.cluster;

import io.ottla.cli.local.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** MirrorMaker 2 in dedicated mode, as one process. Closing it kills the process. */
public final class MirrorMakerProcess implements AutoCloseable {
  /** The alias of the destination cluster in the settings. */
  public static final String DESTINATION = "destination";
  private static final String VERSION = "4.4.0";
  /** MirrorMaker ignores a client setting with the wrong prefix, so its log lists the effective settings. */
  private static final String LOG_SETTINGS =
      "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.common.config.AbstractConfig=info";

  private final ProcessHandle process;

  /**
   * Starts the process without waiting for it. Maven downloads its jars once.
   *
   * @param root the checkout
   * @param directory the directory for the settings and the log
   */
  public MirrorMakerProcess(Path root, Path directory, List<String> heap, String settings) throws Exception {
    Path jars = KafkaCluster.download("connect-mirror", VERSION, root.resolve(".ottla/mirror-maker-" + VERSION));
    Path file = Files.writeString(directory.resolve("mm2.properties"), settings);
    List<String> program = List.of(LOG_SETTINGS, "-cp", jars + "/*", "org.apache.kafka.connect.mirror.MirrorMaker",
        file.toString(), "--clusters", DESTINATION);
    List<String> command = Stream
        .of(NodeProcess.newSession(), List.of(Processes.JAVA), heap, KafkaCluster.FLAGS, program).flatMap(List::stream)
        .toList();
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    process = Processes.start(builder.redirectOutput(directory.resolve("mm2.log").toFile())).toHandle();
  }

  /** Suspends or continues the process, which keeps its tasks and its compiled code. */
  public void setSuspended(boolean suspended) throws Exception {
    NodeProcess.signal(process, suspended ? "STOP" : "CONT");
  }

  public long cpuNanos() {
    if (!process.isAlive()) {
      throw new BenchmarkFailure("MirrorMaker is not running. See its log.");
    }
    return Processes.cpuNanos(List.of(process));
  }

  @Override
  public void close() {
    Processes.kill(List.of(process));
  }
}
