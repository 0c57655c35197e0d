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
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A producer that runs one transaction at a time. */
interface TransactionClient extends Closeable {
  record Entry(int partition, byte[] value) {}

  interface Factory {
    TransactionClient open(String topic, int number) throws IOException;
  }

  /** Writes the records in one transaction, and returns the duration of the commit in nanoseconds. */
  long commit(List<Entry> records) throws IOException;

  /** Kafka's Java producer, with its default settings. */
  final class Java implements TransactionClient {
    private final String topic;
    private final KafkaProducer<byte[], byte[]> producer;

    Java(Cluster cluster, String topic, int number) {
      this.topic = topic;
      this.producer = new KafkaProducer<>(
          Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", topic + "-" + number),
          new ByteArraySerializer(), new ByteArraySerializer());
      producer.initTransactions();
    }

    /** The commit would flush the records itself. The explicit flush only separates the two durations. */
    @Override
    public long commit(List<Entry> records) {
      producer.beginTransaction();
      records.forEach(entry -> producer.send(new ProducerRecord<>(topic, entry.partition(), null, entry.value())));
      producer.flush();
      long start = System.nanoTime();
      producer.commitTransaction();
      return System.nanoTime() - start;
    }

    @Override
    public void close() {
      producer.close();
    }
  }

  /** Ottla's atomic writes, each with an idempotency key. The whole request counts as the commit. */
  final class Http implements TransactionClient {
    private final String topic;
    private final HttpConnection connection;

    Http(URI url, String topic) throws IOException {
      this.topic = topic;
      this.connection = new HttpConnection(url);
    }

    @Override
    public long commit(List<Entry> records) throws IOException {
      String body = records.stream()
          .map(entry -> "{\"topic\":\"" + topic + "\",\"partition\":" + entry.partition() + ",\"value\":\""
              + Base64.getEncoder().encodeToString(entry.value()) + "\"}")
          .collect(Collectors.joining(",", "{\"records\":[", "]}"));
      long start = System.nanoTime();
      connection.send("POST", "/transactions",
          "Content-Type: application/vnd.kafka.binary.v2+json\r\nIdempotency-Key: " + UUID.randomUUID(), body);
      connection.response();
      return System.nanoTime() - start;
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }
}
