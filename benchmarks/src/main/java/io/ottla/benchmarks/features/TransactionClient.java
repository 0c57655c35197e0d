package io.ottla.benchmarks.features;

import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.Topic;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A producer that runs one transaction at a time. */
interface TransactionClient extends Closeable {
  @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
  record Entry(int partition, byte[] value) {}

  interface Factory {
    TransactionClient open(Topic topic, int number) throws IOException;
  }

  /** Writes the records in one transaction. */
  void commit(List<Entry> records) throws IOException;

  /** Kafka's Java producer, with its default settings. */
  final class Java implements TransactionClient {
    private final String topic;
    private final KafkaProducer<byte[], byte[]> producer;

    Java(Topic topic, int number) {
      this.topic = topic.name();
      this.producer = topic.producer(Map.of("transactional.id", topic.name() + "-" + number));
      producer.initTransactions();
    }

    @Override
    public void commit(List<Entry> records) {
      producer.beginTransaction();
      for (Entry entry : records) {
        // The commit fails if a record has failed.
        var _ = producer.send(new ProducerRecord<>(topic, entry.partition(), null, entry.value()));
      }
      producer.flush(); // Otherwise, a race in the client can send the commit before the records.
      producer.commitTransaction();
    }

    @Override
    public void close() {
      producer.close();
    }
  }

  /** Ottla's atomic writes, each with an idempotency key. */
  final class Http implements TransactionClient {
    private final String topic;
    private final HttpConnection connection;

    Http(URI url, String topic) throws IOException {
      this.topic = topic;
      this.connection = new HttpConnection(url);
    }

    @Override
    public void commit(List<Entry> records) throws IOException {
      String body = records.stream()
          .map(entry -> "{\"topic\":\"" + topic + "\",\"partition\":" + entry.partition() + ",\"value\":\""
              + Base64.getEncoder().encodeToString(entry.value()) + "\"}")
          .collect(Collectors.joining(",", "{\"records\":[", "]}"));
      connection.exchange("POST", "/transactions",
          Map.of("Content-Type", "application/vnd.kafka.binary.v2+json", "Idempotency-Key",
              UUID.randomUUID().toString()),
          body).ok();
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }
}
