package io.ottla.benchmarks;

import io.ottla.benchmarks.features.HttpReads;
import io.ottla.benchmarks.features.Idempotency;
import io.ottla.benchmarks.features.Tails;
import io.ottla.benchmarks.features.Transactions;
import io.ottla.benchmarks.features.TypedTopics;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.kafka.Failover;
import io.ottla.benchmarks.kafka.Footprint;
import io.ottla.benchmarks.kafka.Latency;
import io.ottla.benchmarks.kafka.Throughput;
import io.ottla.benchmarks.kafka.TopicCreation;
import io.ottla.benchmarks.queues.Queues;
import io.ottla.benchmarks.report.Table;
import io.ottla.benchmarks.scale.ScaleRun;
import io.ottla.benchmarks.tiered.TieredStorage;
import java.util.List;

/** A benchmark that yields one table. Its name is also the name of its section in the performance page. */
record Workload(String name, String description, Measurement measurement) {
  /**
   * The order in which the workloads run. Those that share clusters are adjacent. The failovers are the last of them,
   * because they leave brokers with cold code.
   */
  static final List<Workload> ALL = List.of(
      new Workload("partitions", "Controllers with 100,000 partitions", ScaleRun::measure),
      new Workload("tails", "3,500 idle live tails", Tails::measure),
      new Workload("start", "The start of three controllers and three brokers", Footprint::start),
      new Workload("idle", "The CPU and memory usage of an idle cluster", Footprint::idle),
      new Workload("produce", "Kafka's Java producer", lab -> new Throughput(lab).produce()),
      new Workload("consume", "Kafka's Java consumer", lab -> new Throughput(lab).consume()),
      new Workload("latency", "The end-to-end latency of single records", Latency::measure),
      new Workload("http-produce", "Produce requests over HTTP", lab -> new Throughput(lab).httpProduce()),
      new Workload("http-consume", "Reads over HTTP, in three formats", lab -> new Throughput(lab).httpConsume()),
      new Workload("create-topics", "One CreateTopics request with 100 topics", TopicCreation::measure),
      new Workload("transactions", "Kafka transactions and atomic writes over HTTP", Transactions::measure),
      new Workload("queues", "Queues over HTTP and share groups", Queues::besideKafka),
      new Workload("idempotency", "The cost of idempotency keys", Idempotency::measure),
      new Workload("typed-topics", "The cost of schema validation and encoding", TypedTopics::measure),
      new Workload("ordered-queues", "The cost of ordering a queue by key", Queues::ordered),
      new Workload("http-groups", "The cost of a consumer group over HTTP", HttpReads::measure),
      new Workload("failover", "The write gap after a leader crashes or hangs", Failover::measure),
      new Workload("tiered", "Uploads and cold reads; needs SeaweedFS (weed) on the PATH", TieredStorage::measure),
      new Workload("tiered-history", "The cost of a tenfold history; needs SeaweedFS too", TieredStorage::history));

  interface Measurement {
    Table run(Lab lab) throws Exception;
  }
}
