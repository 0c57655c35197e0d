import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cli.bench.Machine;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Measures the memory and threads of Ottla's brokers with a large backlog and many waiting workers. Workers wait in
 * spite of a backlog only if every partition has reached {@code max_in_flight}, so one client first leases that many
 * messages.
 */
final class QueueMemory {
  private static final double MIB = 1 << 20;
  private static final int PRODUCER_BATCH_BYTES = 256 * 1024;
  private static final int MAX_RECORDS = 1_000;
  private static final String LONG_LEASE = "&lease_ms=3600000";
  private static final long SETTLE_MS = 3_000;

  private final Cluster cluster;
  private final Backlog backlog;
  private final HttpQueue queue;

  QueueMemory(Cluster cluster, List<URI> urls, Backlog backlog) throws Exception {
    this.cluster = cluster;
    this.backlog = backlog;
    this.queue = new HttpQueue(urls, backlog);
  }

  void measure(int messages, int waiting) throws Exception {
    int inFlight = backlog.partitions() * queue.describe().get("max_in_flight").intValue();
    if (waiting > inFlight || messages < inFlight + waiting) {
      throw new IllegalArgumentException(
          "--waiting must be at most " + inFlight + ", and --backlog at least " + inFlight + " more than --waiting");
    }
    cluster.awaitInSync("__queue_state");
    System.out.println();
    System.out.println("| Each broker | Live heap, MiB | Resident memory, MiB | Threads |");
    System.out.println("|---|---|---|---|");
    report("Empty queue");
    backlog.add(messages, PRODUCER_BATCH_BYTES);
    List<HttpQueue.Message> leased = lease(inFlight);
    report(String.format(Locale.ROOT, "%,d messages, of which %,d are leased", messages, inFlight));

    List<HttpConnection> workers = new ArrayList<>();
    for (int i = 0; i < waiting; i++) {
      workers.add(queue.connect(i));
      queue.receive(workers.getLast(), "timeout=60000" + LONG_LEASE);
      Thread.sleep(2); // A burst of connections would overflow the listen backlog.
    }
    Thread.sleep(SETTLE_MS);
    removeRejected(workers);
    report(String.format(Locale.ROOT, "The same with %,d waiting workers; %,d more were rejected", workers.size(),
        waiting - workers.size()));

    acknowledge(leased);
    acknowledge(collect(workers));
    JsonNode counts = queue.describe().get("counts");
    if (counts.get("leased").intValue() != 0
        || counts.get("available").intValue() != messages - backlog.acknowledged()) {
      throw new IllegalStateException(
          "After " + backlog.acknowledged() + " acknowledgements, the counts are " + counts);
    }
    report(String.format(Locale.ROOT, "After %,d workers have received a message and all have disconnected",
        backlog.acknowledged() - inFlight));
  }

  private List<HttpQueue.Message> lease(int count) throws Exception {
    List<HttpQueue.Message> leased = new ArrayList<>();
    try (HttpConnection connection = queue.connect(0)) {
      Cluster.await(count + " messages are leased", () -> {
        queue.receive(connection, "max_records=" + MAX_RECORDS + LONG_LEASE);
        leased.addAll(queue.received(connection));
        return leased.size() == count;
      });
    }
    return leased;
  }

  /** Removes the workers that a broker has rejected because its memory budget is full. */
  private void removeRejected(List<HttpConnection> workers) throws Exception {
    for (HttpConnection worker : List.copyOf(workers)) {
      if (worker.hasResponse()) {
        if (response(worker) != null) {
          throw new IllegalStateException("A worker stopped waiting early.");
        }
        workers.remove(worker);
      }
    }
  }

  /** Reads a worker's response and closes its connection. Returns null if the broker had no memory for the request. */
  private List<HttpQueue.Message> response(HttpConnection worker) throws IOException {
    try (worker) {
      return queue.received(worker);
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).contains("\"error_code\":50302")) {
        return null;
      }
      throw e;
    }
  }

  private List<HttpQueue.Message> collect(List<HttpConnection> workers) throws Exception {
    List<HttpQueue.Message> received = new ArrayList<>();
    for (HttpConnection worker : workers) {
      List<HttpQueue.Message> messages = response(worker);
      if (messages != null && messages.isEmpty()) {
        throw new IllegalStateException("A worker timed out although messages were available.");
      }
      received.addAll(messages == null ? List.of() : messages);
    }
    return received;
  }

  private void acknowledge(List<HttpQueue.Message> messages) throws Exception {
    try (HttpConnection connection = queue.connect(0)) {
      for (int from = 0; from < messages.size(); from += MAX_RECORDS) {
        queue.acknowledge(connection, messages.subList(from, Math.min(messages.size(), from + MAX_RECORDS)));
      }
    }
  }

  private void report(String state) throws Exception {
    Thread.sleep(SETTLE_MS);
    StringJoiner heap = new StringJoiner(", ");
    StringJoiner resident = new StringJoiner(", ");
    StringJoiner threads = new StringJoiner(", ");
    for (long pid : cluster.brokerPids().stream().sorted().toList()) {
      resident.add(Long.toString(Math.round(Machine.residentBytes(pid) / MIB)));
      try (Stream<Path> tasks = Files.list(Path.of("/proc/" + pid + "/task"))) {
        threads.add(Long.toString(tasks.count()));
      }
      heap.add(Long.toString(Math.round(IdleMemory.liveHeapBytes(List.of(pid)) / MIB)));
    }
    System.out.println("| " + state + " | " + heap + " | " + resident + " | " + threads + " |");
  }
}
