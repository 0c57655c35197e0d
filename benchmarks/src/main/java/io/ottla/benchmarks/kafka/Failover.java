package io.ottla.benchmarks.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.KafkaCluster;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Processes;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.gaps.SequentialClient;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.report.Samples;
import io.ottla.benchmarks.report.Table;
import io.ottla.cli.local.NodeProcess;
import io.ottla.cli.local.NodeSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The longest gap between two acknowledgements after a partition's leader has crashed or hung. Each client sends one
 * record at a time. On Ottla, an HTTP client of a surviving broker observes the same failure as the Java producer.
 */
public final class Failover {
  private static final int RECORDS_AROUND = 50;
  private static final long WAIT_SECONDS = 120;
  /** With the default of 30 s, the producer would wait that long for a hung leader of either system. */
  private static final int HANG_REQUEST_TIMEOUT_MS = 1_000;

  private enum Fault {
    CRASH,
    HANG
  }

  private final Topic topic;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

  private Failover(Topic topic) {
    this.topic = topic;
  }

  public static Table measure(Lab lab) throws Exception {
    Cluster ottla = lab.ottla();
    Cluster kafka = lab.rival();
    Table table = Table.besideKafka();
    // The hangs are first, because a broker's code is cold after a restart.
    for (Fault fault : List.of(Fault.HANG, Fault.CRASH)) {
      String title = "Write gap after a leader's " + fault.name().toLowerCase(Locale.ROOT);
      Rounds<List<Double>> gaps = lab.alternate(title, 0, List.of(_ -> run(ottla, fault), _ -> run(kafka, fault)));
      table.compare(title + ", Kafka protocol (ms)", gaps.lowerIsBetter(List::getFirst));
      table.row(title + ", HTTP (ms)", Samples.of(gaps.sides().getFirst(), List::getLast).summary(), "", "");
    }
    lab.stopClusters();
    return table;
  }

  private static List<Double> run(Cluster cluster, Fault fault) throws Exception {
    try (Topic topic = cluster.createTopic(1, Map.of())) {
      return new Failover(topic).run(fault);
    }
  }

  /** Returns the Java producer's gap in milliseconds, followed by the HTTP client's if the cluster is Ottla. */
  private List<Double> run(Fault fault) throws Exception {
    Cluster cluster = topic.cluster();
    int leader = topic.leader();
    ProcessHandle process = cluster.process(leader);
    List<SequentialClient> clients = new ArrayList<>();
    List<Double> gaps;
    try (KafkaProducer<byte[], byte[]> producer = topic.producer(fault == Fault.HANG
        ? Map.of("linger.ms", 0, "request.timeout.ms", HANG_REQUEST_TIMEOUT_MS) : Map.of("linger.ms", 0))) {
      try {
        clients.add(new SequentialClient("kafka", number -> send(producer, number)));
        if (cluster instanceof OttlaCluster ottla) {
          NodeSpec survivor = ottla.spec().brokers().stream().filter(node -> node.id() != leader).toList().getFirst();
          clients.add(new SequentialClient("http", number -> post(survivor, number)));
        }
        awaitRecords(clients);
        long faultAt = System.nanoTime();
        NodeProcess.signal(process, fault == Fault.HANG ? "STOP" : "KILL");
        awaitRecords(clients);
        gaps = clients.stream().map(client -> client.timeline().longestGapMs(faultAt)).toList();
      } finally {
        if (fault == Fault.HANG) {
          NodeProcess.signal(process, "CONT");
        }
        clients.forEach(SequentialClient::close);
      }
    }
    if (fault == Fault.CRASH) {
      Processes.kill(List.of(process));
      cluster.launch(leader);
    }
    cluster.awaitReady();
    if (cluster instanceof KafkaCluster) {
      // A resumed Kafka broker reports its old end offset until it learns that it is no longer the leader.
      Wait.until("Kafka returns all acknowledged records", () -> missingRecords().isEmpty());
    }
    cluster.awaitInSync(List.of(topic.name()));
    if (cluster instanceof OttlaCluster) {
      Set<String> missing = missingRecords();
      if (!missing.isEmpty()) {
        throw new BenchmarkFailure("Ottla lost the acknowledged records " + missing);
      }
    }
    return gaps;
  }

  private Set<String> missingRecords() throws Exception {
    Set<String> missing = new HashSet<>(acknowledged);
    topic.readAll(record -> missing.remove(new String(record.value(), UTF_8)));
    return missing;
  }

  private static void awaitRecords(List<SequentialClient> clients) {
    Wait.seconds(1);
    long now = System.nanoTime();
    clients.forEach(client -> client.await(RECORDS_AROUND, now, WAIT_SECONDS));
  }

  private boolean send(KafkaProducer<byte[], byte[]> producer, int number) {
    String value = "kafka-" + number;
    Wait.result(producer.send(new ProducerRecord<>(topic.name(), value.getBytes(UTF_8))));
    acknowledged.add(value);
    return true;
  }

  private boolean post(NodeSpec broker, int number) throws IOException {
    HttpConnection.Response response = HttpConnection.once("POST", broker.clientUrl() + "/topics/" + topic.name(),
        "{\"records\":[{\"value\":" + number + "}]}", Duration.ofSeconds(35));
    boolean written = response.status() == 200 && response.json().path("offsets").path(0).path("offset").isNumber();
    if (written) {
      acknowledged.add(Integer.toString(number));
    }
    return written;
  }
}
