package io.ottla.cluster.faults;

import io.ottla.cluster.history.HistoryChecker;
import io.ottla.cluster.history.HistoryFile;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.history.Terms;
import io.ottla.cluster.history.Verdict;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * Clients at work while something happens to the cluster; then it has to recover, everything in it is looked at, and
 * the history of all calls is judged. One thread.
 */
public final class CheckedRun {
  private static final int REPLICAS = 3;
  private static final Duration SETTLED = Duration.ofMinutes(1);

  private final ClusterHarness cluster;
  private final Clients clients;
  private final long seed;
  private @Nullable KafkaWorkload kafka;

  /**
   * How many there are of each.
   *
   * @param pauseMs the longest time between an answer and the next produce
   * @param churn whether topics come and go as well: a broker that does not know a new topic yet refuses records for
   *     it, so not where nothing may fail
   * @param limit of each call
   */
  public record Clients(int producers, int readers, int consumers, int pauseMs, boolean churn, Duration limit) {}

  /** What happens to the cluster while clients are at work. */
  public interface Course {
    void run(Workload workload, HistoryWriter history);
  }

  /** @param cluster runs, with at least three brokers */
  public CheckedRun(ClusterHarness cluster, Clients clients, long seed) {
    this.cluster = cluster;
    this.clients = clients;
    this.seed = seed;
  }

  /** Adds Kafka clients to the HTTP clients. */
  CheckedRun with(KafkaWorkload added) {
    kafka = added;
    return this;
  }

  /**
   * Runs it.
   *
   * @param file where the history goes
   */
  public Verdict run(Path file, Terms terms, Course course) throws IOException {
    try (HistoryWriter history = new HistoryWriter(file)) {
      RecordingClient client = new RecordingClient(history, clients.limit());
      Node broker = cluster.brokers().getFirst();
      Workload.TOPICS.forEach((topic, partitions) -> {
        if (client.create("setup", broker, topic, partitions, REPLICAS) != Outcome.OK
            || !Waiting.holdsWithin(SETTLED, () -> cluster.isInSync(topic))) {
          throw new IllegalStateException("cannot create " + topic + " and have it in sync");
        }
      });
      FinalInspection inspection = new FinalInspection(cluster, history, client);
      Workload workload = new Workload(cluster, client, seed);
      try (workload) {
        workload.start(clients);
        if (kafka != null) {
          kafka.start(workload, history, terms);
        }
        course.run(workload, history);
        inspection.awaitRecovery();
        workload.stopProducing();
        if (kafka != null) {
          kafka.awaitDelivery(workload, history);
        }
      }
      workload.check();
      inspection.inspect();
    }
    return HistoryChecker.check(new HistoryFile(file), terms);
  }

  /** For a person who watches. */
  public static void say(String line) {
    System.out.println(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " " + line);
  }
}
