package io.ottla.cluster.kafka.clients;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The Kafka Streams application {@code WordCount.java} as a process, for the tests of other packages. */
public final class WordCountProcess implements AutoCloseable {
  private final ClientProcess process;

  /** Compiles the application. Skips the test if Kafka Streams is not installed. */
  public static void compile() {
    ClientPackage.KAFKA.compile("WordCount");
  }

  /**
   * Starts counting the words of the topic {@code ID-input} into {@code ID-output}.
   *
   * @param name the name of the log files
   * @param settings the settings of Kafka Streams, each in the form {@code name=value}
   */
  public WordCountProcess(String name, String servers, String id, Path state, String... settings) throws IOException {
    process = new ClientProcess(name, ClientPackage.KAFKA.java("WordCount",
        Stream.concat(Stream.of(servers, id, state.toString()), Stream.of(settings)).toArray(String[]::new)));
  }

  /** Waits for a condition, and fails early if the application exits. */
  public void await(String expectation, BooleanSupplier condition) {
    process.await(expectation, condition);
  }

  /** Lets the application leave its group, and checks that it exits normally. */
  public void finish() throws IOException, InterruptedException {
    process.finish();
  }

  @Override
  public void close() {
    process.close();
  }
}
