package io.ottla.cluster.kafka.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A share consumer whose methods wait for the results that a test expects. */
final class ShareMember implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);
  /** Shorter than the locks of most tests, so that an expired lock cannot take the place of a release. */
  static final Duration LIMIT = Duration.ofSeconds(40);

  private final ShareConsumer<String, String> consumer;

  ShareMember(Map<String, Object> settings, List<String> topics) {
    consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(topics);
  }

  /** Formats each record as {@code VALUE#DELIVERY_COUNT}. */
  static List<String> deliveries(List<ConsumerRecord<String, String>> records) {
    return records.stream().map(record -> record.value() + "#" + record.deliveryCount().orElseThrow()).toList();
  }

  ShareConsumer<String, String> consumer() {
    return consumer;
  }

  List<ConsumerRecord<String, String>> poll() {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    consumer.poll(POLL).forEach(records::add);
    return records;
  }

  /** Waits for records in one poll. A poll that starts just as a response arrives would fetch further records. */
  List<ConsumerRecord<String, String>> next() {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    consumer.poll(LIMIT).forEach(records::add);
    assertThat(records).as("the records within %s", LIMIT).isNotEmpty();
    return records;
  }

  /** Polls until it has at least this many records. Each poll acknowledges the previous records implicitly. */
  List<ConsumerRecord<String, String>> receive(int count) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    repeatUntil(() -> records.addAll(poll()) && records.size() >= count, records);
    return records;
  }

  /** Polls until the condition holds, and checks that no record arrives. */
  void receiveNothingUntil(BooleanSupplier condition) {
    repeatUntil(() -> {
      assertThat(deliveries(poll())).isEmpty();
      return condition.getAsBoolean();
    }, List.of());
  }

  /** Acknowledges the records, and checks that the broker confirms the acknowledgements. */
  void settle(List<ConsumerRecord<String, String>> records, AcknowledgeType type) {
    records.forEach(record -> consumer.acknowledge(record, type));
    assertThat(commit()).isEmpty();
  }

  /** Sends the pending acknowledgements, and returns their errors. */
  List<KafkaException> commit() {
    return consumer.commitSync().values().stream().flatMap(Optional::stream).toList();
  }

  private static void repeatUntil(BooleanSupplier step, List<ConsumerRecord<String, String>> received) {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (!step.getAsBoolean()) {
      assertThat(System.nanoTime() - deadline)
          .withFailMessage(() -> "Timed out; the member has received " + deliveries(received)).isNegative();
    }
  }

  @Override
  public void close() {
    consumer.close();
  }
}
