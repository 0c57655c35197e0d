package io.ottla.benchmarks;

import io.ottla.benchmarks.degraded.DegradedBrokers;
import io.ottla.benchmarks.disks.BrokerRestarts;
import io.ottla.benchmarks.disks.ManyProducers;
import io.ottla.benchmarks.features.FilteredTails;
import io.ottla.benchmarks.features.HttpReads;
import io.ottla.benchmarks.features.Idempotency;
import io.ottla.benchmarks.features.Tails;
import io.ottla.benchmarks.features.Transactions;
import io.ottla.benchmarks.features.TypedTopics;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Options;
import io.ottla.benchmarks.kafka.Failover;
import io.ottla.benchmarks.kafka.Footprint;
import io.ottla.benchmarks.kafka.Latency;
import io.ottla.benchmarks.kafka.Throughput;
import io.ottla.benchmarks.kafka.TopicCreation;
import io.ottla.benchmarks.mirror.BacklogCopy;
import io.ottla.benchmarks.mirror.WideMirror;
import io.ottla.benchmarks.queues.Queues;
import io.ottla.benchmarks.report.Table;
import io.ottla.benchmarks.scale.ScaleRun;
import io.ottla.benchmarks.tiered.TieredStorage;
import java.util.List;

/** A benchmark that yields one table. Its name is also the name of its section in the performance page. */
record Workload(String name, String description, Kind kind, Measurement measurement) {
  /**
   * The order in which the workloads run. Those that share clusters are adjacent. The failovers are the last of them,
   * because they leave brokers with cold code.
   */
  static final List<Workload> ALL = List.of(
      alone("partitions", "Controllers with 100,000 partitions", ScaleRun::measure),
      alone("tails", "3,500 idle live tails", Tails::measure),
      alone("filtered-tails", "100 live tails that filter a busy topic", FilteredTails::measure),
      compared("start", "The start of three controllers and three brokers", Footprint::start),
      compared("idle", "The CPU and memory usage of an idle cluster", Footprint::idle),
      compared("produce", "Kafka's Java producer", lab -> new Throughput(lab).produce()),
      compared("consume", "Kafka's Java consumer", lab -> new Throughput(lab).consume()),
      compared("latency", "The end-to-end latency of single records", Latency::measure),
      compared("http-produce", "Produce requests over HTTP", lab -> new Throughput(lab).httpProduce()),
      compared("http-consume", "Reads over HTTP, in three formats", lab -> new Throughput(lab).httpConsume()),
      compared("create-topics", "One CreateTopics request with 100 topics", TopicCreation::measure),
      compared("transactions", "Kafka transactions and atomic writes over HTTP", Transactions::measure),
      compared("queues", "Queues over HTTP and share groups", Queues::besideKafka),
      alone("idempotency", "The cost of idempotency keys", Idempotency::measure),
      alone("typed-topics", "The cost of schema validation and encoding", TypedTopics::measure),
      alone("ordered-queues", "The cost of ordering a queue by key", Queues::ordered),
      alone("http-groups", "The cost of a consumer group over HTTP", HttpReads::measure),
      compared("failover", "The write gap after a leader crashes or hangs", Failover::measure),
      disk("producers-12", "Twelve producers on 12 partitions", lab -> ManyProducers.plaintext(lab, 12, 100_000)),
      disk("producers-96", "Twelve producers on 96 partitions", lab -> ManyProducers.plaintext(lab, 96, 100_000)),
      disk("producers-1000", "Twelve producers on 1,000 partitions", lab -> ManyProducers.plaintext(lab, 1_000, 8_000)),
      disk("producers-readers", "Twelve producers and a consumer on 96 partitions", ManyProducers::withConsumer),
      disk("producers-durable", "Twelve producers on 12 partitions, while Kafka flushes too", ManyProducers::durable),
      disk("trickle", "The flushes for 100 B/s to each of 1,000 partitions", ManyProducers::trickle),
      disk("failover-1000", "A failover and two starts with 1,000 written partitions", BrokerRestarts::measure),
      disk("producers-tls", "Twelve producers on 96 partitions with TLS; needs openssl", ManyProducers::tls),
      compared("degraded", "The latency while a broker is slow, hung or unreachable", DegradedBrokers::measure),
      alone("mirror", "A mirror and MirrorMaker 2 copy the same backlog from Kafka", BacklogCopy::measure),
      alone("mirror-1000", "The lag and the heap of a mirror with 1,000 partitions", WideMirror::measure),
      alone("tiered", "Uploads and cold reads; needs SeaweedFS (weed) on the PATH", TieredStorage::measure),
      alone("tiered-history", "The cost of a tenfold history; needs SeaweedFS too", TieredStorage::history));

  private static Workload alone(String name, String description, Measurement measurement) {
    return new Workload(name, description, Kind.ALONE, measurement);
  }

  private static Workload compared(String name, String description, Measurement measurement) {
    return new Workload(name, description, Kind.COMPARED, measurement);
  }

  private static Workload disk(String name, String description, Measurement measurement) {
    return new Workload(name, description + " (disk workload)", Kind.DISK, measurement);
  }

  boolean supports(Options options) {
    return options.needsDiskWorkloads() ? kind == Kind.DISK : (options.baseline().isEmpty() || kind != Kind.ALONE);
  }

  enum Kind {
    /** The workload has no side that another build could replace. */
    ALONE,
    /** Ottla runs beside Kafka or another build. */
    COMPARED,
    /** The sides of the comparison have delayed flushes, and either can also run alone. */
    DISK
  }

  interface Measurement {
    Table run(Lab lab) throws Exception;
  }
}
