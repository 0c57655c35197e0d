import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cli.bench.Machine;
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
    report(String.format(Locale.ROOT, "The same with %,d waiting workers", waiting));
    for (HttpConnection worker : workers) {
      if (worker.hasResponse()) {
        throw new IllegalStateException("A worker stopped waiting early and received " + queue.received(worker));
      }
    }

    acknowledge(leased);
    acknowledge(collect(workers));
    JsonNode counts = queue.describe().get("counts");
    if (counts.get("leased").intValue() != 0 || counts.get("available").intValue() != messages - inFlight - waiting) {
      throw new IllegalStateException(
          "After " + backlog.acknowledged() + " acknowledgements, the counts are " + counts);
    }
    report("After each worker has received a message and disconnected");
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

  /** Reads the response of each waiting worker, and closes its connection. */
  private List<HttpQueue.Message> collect(List<HttpConnection> workers) throws Exception {
    List<HttpQueue.Message> received = new ArrayList<>();
    for (HttpConnection worker : workers) {
      try (worker) {
        received.addAll(queue.received(worker));
      }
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
