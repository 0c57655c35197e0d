import java.util.BitSet;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** The records of the consumer benchmark: numbered JSON documents of 420 bytes with 18 fields each. */
final class Orders {
  static final int VALUE_BYTES = 420;
  private static final String START = "{\"order\":";

  private Orders() {
  }

  /** Produces the orders 0 to {@code count - 1}, and waits for the acknowledgements after every {@code batch}. */
  static void produce(String bootstrapServers, String topic, int count, int batch) {
    Random random = new Random(1);
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrapServers,
        "linger.ms", 10_000, "batch.size", Math.min(batch * (VALUE_BYTES + 40), 1_000_000)), new StringSerializer(),
        new StringSerializer())) {
      for (int order = 0; order < count && failure.get() == null; order++) {
        int customer = random.nextInt(10_000);
        producer.send(new ProducerRecord<>(topic, "\"customer-" + customer + "\"", value(order, customer, random)),
            (_, error) -> failure.compareAndSet(null, error));
        if ((order + 1) % batch == 0) {
          producer.flush();
        }
      }
    }
    if (failure.get() != null) {
      throw new IllegalStateException("A produce request failed", failure.get());
    }
  }

  static String value(int order, int customer, Random random) {
    StringBuilder value = new StringBuilder(START).append(order).append(",\"customer\":").append(customer)
        .append(",\"created\":\"2026-03-01T12:00:00Z\",\"paid\":true,\"currency\":\"EUR\",\"address\":{\"street\":\"")
        .append(random.nextInt(200)).append(" Station Road\",\"city\":\"Leeds\",\"country\":\"GB\"},\"items\":[");
    for (int item = 0; item < 2; item++) {
      value.append(item == 0 ? "" : ",").append("{\"sku\":\"A-").append(random.nextInt(100_000))
          .append("\",\"quantity\":").append(1 + random.nextInt(9)).append(",\"price\":").append(random.nextInt(500))
          .append(".95}");
    }
    value.append("],\"channel\":\"web\",\"note\":\"");
    while (value.length() < VALUE_BYTES - 2) {
      value.append((char) ('a' + random.nextInt(26)));
    }
    return value.append("\"}").toString();
  }

  /** Checks that a consumer receives each order exactly once. */
  static final class Tally {
    private final int expected;
    private final BitSet seen = new BitSet();
    private int count;

    Tally(int expected) {
      this.expected = expected;
    }

    /** Counts the orders in a response or a line of output, and returns their number. */
    int add(String text) {
      int before = count;
      for (int at = text.indexOf(START); at >= 0; at = text.indexOf(START, at + VALUE_BYTES)) {
        int from = at + START.length();
        if (!text.startsWith("\"}", at + VALUE_BYTES - 2)) {
          throw new IllegalStateException("An order is incomplete: " + text.substring(at));
        }
        seen.set(Integer.parseInt(text, from, text.indexOf(',', from), 10));
        count++;
      }
      return count - before;
    }

    boolean isComplete() {
      return count >= expected;
    }

    void verify(String consumer) {
      if (count != expected || seen.nextClearBit(0) != expected) {
        throw new IllegalStateException(consumer + " delivered " + count + " records, of which " + seen.cardinality()
            + " were distinct, but the topic has " + expected);
      }
    }
  }
}
