import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Kafka's command-line tools in one JVM, which saves a start for each. Each line of standard input contains a
 * tool's main class, its arguments, and optionally {@code < FILE}. The program prints the tool's output, its exit
 * status and the line {@code done}.
 */
public final class Tools {
  private static final class Exited extends Error {
  }

  public static void main(String[] args) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line; (line = input.readLine()) != null;) {
      String[] redirection = line.split(" < ");
      if (redirection.length > 1) {
        System.setIn(new FileInputStream(redirection[1]));
      }
      System.out.printf("%n%d%ndone%n", run(redirection[0].split(" ")));
    }
    // The shutdown hooks of the console tools would close their clients a second time.
    Runtime.getRuntime().halt(0);
  }

  private static int run(String[] words) throws ReflectiveOperationException {
    // A tool may catch Exited and exit again, so only the first status counts.
    var status = new AtomicReference<Integer>();
    Exit.setExitProcedure((code, message) -> {
      status.compareAndSet(null, code);
      throw new Exited();
    });
    try {
      Class.forName(words[0]).getMethod("main", String[].class).invoke(null,
          (Object) Arrays.copyOfRange(words, 1, words.length));
    } catch (InvocationTargetException e) {
      if (status.compareAndSet(null, 1)) {
        e.getCause().printStackTrace(System.out);
      }
    }
    return status.get() == null ? 0 : status.get();
  }
}
