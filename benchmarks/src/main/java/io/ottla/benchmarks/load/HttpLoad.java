package io.ottla.benchmarks.load;

import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.cli.bench.BenchOptions;
import io.ottla.cli.bench.BenchOptions.Shape;
import io.ottla.cli.bench.HttpTarget;
import io.ottla.cli.bench.Measured;
import io.ottla.cli.bench.Schedule;
import io.ottla.cli.security.ClientCredentials;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import picocli.CommandLine;

/** Produces over HTTP in a closed loop: each client waits for a response before it sends its next request. */
public final class HttpLoad {
  private static final int POST_CLIENTS = 8;

  private HttpLoad() {
  }

  /** Returns the load generator of {@code ottla bench}, with options of that command. */
  public static HttpTarget target(List<URI> urls, String... arguments) throws InterruptedException {
    BenchOptions options = new BenchOptions();
    new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
    return new HttpTarget(urls, options, ClientCredentials.NONE, System.err::println);
  }

  /** Produces with a load generator whose {@code --topic} is the given topic, and verifies the records. */
  public static Rate produce(HttpTarget target, Topic topic, Shape shape, double seconds) throws Exception {
    long cpuBefore = topic.cluster().brokerCpuNanos();
    Measured measured = target.produce(shape, Schedule.lasting((long) (seconds * 1e9), 0));
    return topic.verify(new Rate(measured.records(), measured.nanos(), topic.cluster().brokerCpuNanos() - cpuBefore));
  }

  public static String describe(Shape shape) {
    return shape.records() + " × " + (shape.valueBytes() == 1024 ? "1 KB" : shape.valueBytes() + " B") + ", "
        + shape.clients() + (shape.clients() == 1 ? " client" : " clients");
  }

  /**
   * Posts the same JSON values from eight clients, and returns the number of records.
   *
   * @param more receives the number of records so far, and returns whether to continue
   */
  public static long post(List<URI> urls, String path, List<String> values, LongPredicate more) {
    String body = "[" + String.join(",", values) + "]";
    AtomicLong total = new AtomicLong();
    return Clients.sum(POST_CLIENTS, number -> {
      try (HttpConnection connection = new HttpConnection(urls.get(number % urls.size()))) {
        long sent = 0;
        do {
          connection.request("POST", path, body);
          sent += values.size();
        } while (more.test(total.addAndGet(values.size())));
        return sent;
      }
    });
  }
}
