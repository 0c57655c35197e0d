package io.ottla.benchmarks.load;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** Kafka's Java consumer at the end of a topic, which reads the records while they are produced. */
public final class TailConsumer implements AutoCloseable {
  private static final Duration POLL_TIME = Duration.ofMillis(20);
  private static final double CATCH_UP_SECONDS = 120;

  private final Topic topic;
  private final KafkaConsumer<byte[], byte[]> consumer;

  public TailConsumer(Topic topic) {
    this.topic = topic;
    this.consumer = topic.consumer(Map.of());
    consumer.endOffsets(topic.partitions()).forEach(consumer::seek);
  }

  /**
   * Runs the producers, and returns when the consumer has received their values.
   *
   * @param producedBytes returns the size of the acknowledged values after the producers have ended
   */
  public void follow(Runnable producers, LongSupplier producedBytes) {
    CompletableFuture<Void> produced = CompletableFuture.runAsync(producers, Thread::startVirtualThread);
    long bytes = 0;
    while (!produced.isDone()) {
      bytes += poll();
    }
    Wait.result(produced);
    for (long deadline = Wait.deadline(CATCH_UP_SECONDS); bytes < producedBytes.getAsLong(); bytes += poll()) {
      if (System.nanoTime() > deadline) {
        throw new BenchmarkFailure("The consumer received only " + bytes + " of " + producedBytes.getAsLong()
            + " bytes of " + topic.name() + " from " + topic.cluster().name() + ".");
      }
    }
  }

  private long poll() {
    long bytes = 0;
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIME)) {
      bytes += record.value().length;
    }
    return bytes;
  }

  @Override
  public void close() {
    consumer.close(CloseOptions.timeout(Duration.ZERO));
  }
}
