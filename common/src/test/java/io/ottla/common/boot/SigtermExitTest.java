package io.ottla.common.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends SIGTERM to a small JVM and checks its exit status. */
final class SigtermExitTest {
  /** A process whose shutdown hook succeeds, or halts with status 2 if the argument is {@code true}. */
  static final class Child {
    private Child() {
    }

    public static void main(String[] arguments) throws InterruptedException {
      SigtermExit.installIfRequested();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        System.out.println("stopped");
        if (Boolean.parseBoolean(arguments[0])) {
          Runtime.getRuntime().halt(2);
        }
      }));
      System.out.println("started");
      new CountDownLatch(1).await();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, false, 0", "true, true, 2", "false, false, 143"})
  void onlyARequestedAndSuccessfulShutdownExitsWithZero(boolean requested, boolean fails, int status) throws Exception {
    Process child = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
        System.getProperty("java.class.path"), "-D" + SigtermExit.PROPERTY + "=" + requested, Child.class.getName(),
        Boolean.toString(fails)).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (BufferedReader output = child.inputReader(StandardCharsets.UTF_8)) {
      assertThat(output.readLine()).isEqualTo("started");
      child.toHandle().destroy();
      assertThat(output.readLine()).isEqualTo("stopped");
      assertThat(child.waitFor()).isEqualTo(status);
    } finally {
      child.destroyForcibly();
    }
  }
}
