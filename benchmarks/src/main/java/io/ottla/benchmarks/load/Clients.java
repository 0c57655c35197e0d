package io.ottla.benchmarks.load;

import io.ottla.benchmarks.cluster.Wait;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Runs concurrent clients, each on a virtual thread. */
public final class Clients {
  /** The work of one client, which returns its number of completed records or operations. */
  public interface Client {
    long run(int number) throws Exception;
  }

  private Clients() {
  }

  /** Waits for all clients, and returns the sum of their results. Fails if any client fails. */
  public static long sum(int count, Client client) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> results =
          IntStream.range(0, count).mapToObj(number -> threads.submit(() -> client.run(number))).toList();
      return results.stream().mapToLong(Wait::result).sum();
    }
  }
}
