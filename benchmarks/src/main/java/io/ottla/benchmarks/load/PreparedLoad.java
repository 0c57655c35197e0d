package io.ottla.benchmarks.load;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A closed loop of twelve producers that need little CPU time. The producers are divided among the leaders, and each
 * sends one request at a time, with one batch for each partition of its share.
 */
public final class PreparedLoad implements AutoCloseable {
  private static final int PRODUCERS = 12;
  private static final int RECORD_BYTES = 1_000;

  private final Leaders leaders;
  private final Acknowledgements acks;
  private final int valueBytesPerBatch;
  private final List<PreparedProducer> producers = new ArrayList<>();
  private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

  public PreparedLoad(SocketFactory sockets, String bootstrapServers, String topic, int partitions, int batchBytes) {
    SimpleRecord[] records = new SimpleRecord[Math.ceilDiv(batchBytes, RECORD_BYTES)];
    Random random = new Random(1);
    for (int i = 0; i < records.length; i++) {
      byte[] value = new byte[Math.min(RECORD_BYTES, batchBytes - i * RECORD_BYTES)];
      random.nextBytes(value);
      records[i] = new SimpleRecord(System.currentTimeMillis(), value);
    }
    MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, records);
    valueBytesPerBatch = batchBytes;
    acks = new Acknowledgements(partitions, records.length);
    leaders = new Leaders(sockets, bootstrapServers, topic);
    List<Integer> all = IntStream.range(0, partitions).boxed().toList();
    Wait.until(partitions + " partitions of " + topic + " have a leader", () -> {
      leaders.refresh();
      return leaders.knows(all);
    });
    Map<String, List<Integer>> byLeader = leaders.group(all);
    for (List<Integer> led : byLeader.values()) {
      int shares = Math.clamp(PRODUCERS / byLeader.size(), 1, led.size());
      for (int i = 0; i < shares; i++) {
        producers.add(new PreparedProducer(sockets, leaders, acks, topic,
            led.subList(i * led.size() / shares, (i + 1) * led.size() / shares), batch));
      }
    }
  }

  public static PreparedLoad of(Topic topic, int batchBytes) {
    return new PreparedLoad(topic.cluster().sockets(), topic.cluster().bootstrapServers(), topic.name(),
        topic.partitions().size(), batchBytes);
  }

  /** Returns when every partition has acknowledged one more batch. */
  public void writeOnce() {
    run(0, 0);
  }

  /**
   * Writes for the given time, and at least once to every partition.
   *
   * @param periodSeconds the time between a producer's requests, over which the producers are spread; 0 for no pauses
   */
  public void run(double seconds, double periodSeconds) {
    long start = System.nanoTime();
    var _ = Clients.sum(producers.size(), number -> {
      long requests = 0;
      do {
        if (periodSeconds > 0) {
          double due = (requests + (double) number / producers.size()) * periodSeconds;
          Wait.seconds(Math.max(0, due - Wait.secondsSince(start)));
        }
        long sentAt = System.nanoTime();
        producers.get(number).write();
        longestNanos.accumulate(System.nanoTime() - sentAt);
        requests++;
      } while (Wait.secondsSince(start) < seconds);
      return requests;
    });
  }

  /** Returns the size of all acknowledged values. */
  public long bytes() {
    return acks.batches() * valueBytesPerBatch;
  }

  /** Returns the time of the longest request since the last call, including its retries. */
  public double takeLongestMs() {
    return longestNanos.getThenReset() / 1e6;
  }

  /** Returns the number of retried batches for each error. */
  public Map<Errors, Long> errors() {
    return acks.errors();
  }

  /** Fails unless the high watermark of every partition covers its acknowledged records. */
  public void verify(Topic topic) {
    Map<TopicPartition, OffsetSpec> latest =
        topic.partitions().stream().collect(Collectors.toMap(partition -> partition, _ -> OffsetSpec.latest()));
    Wait.result(topic.cluster().admin().listOffsets(latest).all()).forEach((partition, end) -> {
      if (end.offset() < acks.end(partition.partition())) {
        throw new BenchmarkFailure(partition + " of " + topic.cluster().name() + " ends at " + end.offset()
            + ", but the offsets below " + acks.end(partition.partition()) + " were acknowledged.");
      }
    });
  }

  @Override
  public void close() {
    producers.forEach(PreparedProducer::close);
    leaders.close();
  }
}
