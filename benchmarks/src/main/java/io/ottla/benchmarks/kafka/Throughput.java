package io.ottla.benchmarks.kafka;

import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.harness.Trial;
import io.ottla.benchmarks.load.HttpLoad;
import io.ottla.benchmarks.load.KafkaLoad;
import io.ottla.benchmarks.report.Table;
import io.ottla.cli.bench.BenchOptions.Shape;
import io.ottla.cli.bench.HttpTarget;
import io.ottla.cli.bench.Measured;
import io.ottla.cli.bench.ReadFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The records per second of Kafka's Java client on both systems, and of Ottla's HTTP API beside that client. */
public final class Throughput {
  private static final int KB = 1_024;
  private static final int DEFAULT_BATCH_BYTES = 16 * KB;
  private static final List<Shape> SMALL_REQUESTS = List.of(new Shape(1, 100, 64), new Shape(1, 100, 16),
      new Shape(1, 100, 1), new Shape(100, 100, 16), new Shape(100, 100, 4));
  private static final Shape LARGE_REQUESTS = new Shape(250, KB, 8);

  private final Lab lab;
  private final Table table = Table.besideKafka("CPU per record, Ottla / Kafka (µs)");

  public Throughput(Lab lab) {
    this.lab = lab;
  }

  public Table produce() throws Exception {
    Map<String, Object> zstd = new HashMap<>(KafkaLoad.LARGE_BATCHES);
    zstd.put("compression.type", "zstd");
    int many = lab.options().size(1_000);
    produce("Produce 100 B", Topic.PARTITIONS, Map.of(), 100);
    produce("Produce 1 KB in large batches", Topic.PARTITIONS, KafkaLoad.LARGE_BATCHES, KB);
    produce("Produce 1 KB in large batches with zstd", Topic.PARTITIONS, zstd, KB);
    produce(String.format(Locale.ROOT, "Produce 100 B to %,d partitions", many), many, Map.of(), 100);
    lab.settle(30); // The brokers delete the partitions in the background.
    return table;
  }

  private void produce(String title, int partitions, Map<String, ?> settings, int size) throws Exception {
    List<Cluster> clusters = List.of(lab.ottla(), lab.rival());
    try (KafkaLoad ottla = KafkaLoad.unkeyed(clusters.getFirst().createTopic(partitions, Map.of()), settings, size);
        KafkaLoad kafka = KafkaLoad.unkeyed(clusters.getLast().createTopic(partitions, Map.of()), settings, size)) {
      double warmupShare = partitions > Topic.PARTITIONS ? 0.25 : 0.1;
      addRow(title, lab.alternate(title, warmupShare, List.of(ottla::stream, kafka::stream)));
    }
  }

  public Table consume() throws Exception {
    consume("Consume 100 B", Map.of(), 100, lab.options().size(1_000_000));
    consume("Consume 1 KB", KafkaLoad.LARGE_BATCHES, KB, lab.options().size(250_000));
    return table;
  }

  private void consume(String title, Map<String, ?> settings, int size, int records) throws Exception {
    try (KafkaLoad ottla = KafkaLoad.unkeyed(lab.ottla().createTopic(), settings, size);
        KafkaLoad kafka = KafkaLoad.unkeyed(lab.rival().createTopic(), settings, size)) {
      addRow(title, lab.alternate(title, List.of(fillAndRead(ottla, records), fillAndRead(kafka, records))));
    }
  }

  private static Trial<Rate> fillAndRead(KafkaLoad load, long records) {
    long filled = load.fill(records);
    return seconds -> Rate.repeat(seconds, () -> load.topic().readAll(_ -> {}).expect(filled));
  }

  public Table httpProduce() throws Exception {
    // The shared warm-up uses only the Kafka protocol.
    for (Cluster cluster : List.of(lab.ottla(), lab.rival())) {
      if (cluster instanceof OttlaCluster ottla) {
        try (Topic topic = ottla.createTopic();
            HttpTarget http = HttpLoad.target(ottla.urls(), "--topic", topic.name())) {
          lab.warmUp(0.75, seconds -> HttpLoad.produce(http, topic, SMALL_REQUESTS.getFirst(), seconds));
        }
      }
    }
    for (Shape shape : SMALL_REQUESTS) {
      httpProduce(shape, 3, DEFAULT_BATCH_BYTES, shape.equals(SMALL_REQUESTS.getFirst()) ? 0.2 : 0.05);
    }
    httpProduce(LARGE_REQUESTS, 1, 256 * KB, 0.1);
    return table;
  }

  /** Kafka's producer does not linger, because each client waits for its acknowledgements. */
  private void httpProduce(Shape shape, int brokers, int batchBytes, double warmupShare) throws Exception {
    String title = "HTTP produce " + HttpLoad.describe(shape);
    try (Topic topic = lab.ottla().createTopic();
        HttpTarget http = HttpLoad.target(lab.ottla().urls().subList(0, brokers), "--topic", topic.name())) {
      Trial<Rate> subject = seconds -> HttpLoad.produce(http, topic, shape, seconds);
      if (lab.rival() instanceof OttlaCluster baseline) {
        try (Topic other = baseline.createTopic();
            HttpTarget target = HttpLoad.target(baseline.urls().subList(0, brokers), "--topic", other.name())) {
          addRow(title, lab.alternate(title, warmupShare,
              List.of(subject, seconds -> HttpLoad.produce(target, other, shape, seconds))));
        }
      } else {
        try (KafkaLoad kafka = KafkaLoad.keyed(lab.rival().createTopic(),
            Map.of("linger.ms", 0, "batch.size", batchBytes), shape.valueBytes())) {
          addRow(title, lab.alternate(title, warmupShare,
              List.of(subject, seconds -> kafka.closedLoop(shape.clients(), shape.records(), seconds))));
        }
      }
    }
  }

  public Table httpConsume() throws Exception {
    int size = lab.options().size(500_000);
    try (HttpTarget http = HttpLoad.target(lab.ottla().urls())) {
      long records = http.fill(size);
      List<Trial<Rate>> reads = reads(lab.ottla(), http, records);
      if (lab.rival() instanceof OttlaCluster baseline) {
        try (HttpTarget other = HttpLoad.target(baseline.urls())) {
          compareReads(reads, reads(baseline, other, other.fill(size)), "");
        }
      } else {
        try (KafkaLoad kafka = KafkaLoad.keyed(lab.rival().createTopic(), Map.of(), 100)) {
          compareReads(reads, List.of(fillAndRead(kafka, records)), "; Kafka reads binary");
        }
      }
    }
    return table;
  }

  private static List<Trial<Rate>> reads(OttlaCluster ottla, HttpTarget http, long records) {
    List<Trial<Rate>> reads = new ArrayList<>();
    for (ReadFormat format : List.of(ReadFormat.BATCHES, ReadFormat.BINARY, ReadFormat.JSON)) {
      reads.add(seconds -> Rate.repeat(seconds, () -> {
        long cpuBefore = ottla.brokerCpuNanos();
        Measured measured = http.drain(format);
        return new Rate(measured.records(), measured.nanos(), ottla.brokerCpuNanos() - cpuBefore).expect(records);
      }));
    }
    return reads;
  }

  /** Compares each format with its own rival, or all formats with the only one. */
  private void compareReads(List<Trial<Rate>> reads, List<Trial<Rate>> rivals, String remark) throws Exception {
    Rounds<Rate> rounds = lab.alternate("HTTP consume", 0.05, Stream.concat(reads.stream(), rivals.stream()).toList());
    List<String> formats = List.of("record batches", "base64" + remark, "JSON" + remark);
    for (int i = 0; i < formats.size(); i++) {
      addRow("HTTP consume 100 B as " + formats.get(i), rounds.pair(i, reads.size() + i % rivals.size()));
    }
  }

  private void addRow(String title, Rounds<Rate> rounds) {
    table.compare(title + " (records/s)", rounds.higherIsBetter(Rate::perSecond),
        rounds.medians(Rate::cpuMicrosEach));
  }
}
