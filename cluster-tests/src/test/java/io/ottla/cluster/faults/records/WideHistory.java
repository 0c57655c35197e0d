package io.ottla.cluster.faults.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The checker of {@link WideWorkload}. A record's key is its producer, and its value is its number. Thread-safe. */
final class WideHistory {
  private record Pair(int producer, String topic, int partition) {}

  private record Position(int number, long offset) {}

  private final Map<Pair, List<Position>> acknowledged = new HashMap<>();

  synchronized void acknowledged(ProducerRecord<Integer, Integer> record, long offset) {
    acknowledged.computeIfAbsent(new Pair(record.key(), record.topic(), record.partition()), _ -> new ArrayList<>())
        .add(new Position(record.value(), offset));
  }

  synchronized int pairs() {
    return acknowledged.size();
  }

  /** Fails unless the records, which are in log order, are exactly the acknowledged ones in each producer's order. */
  synchronized void check(List<ConsumerRecord<Integer, Integer>> records) {
    Map<Pair, List<Position>> stored = new HashMap<>();
    for (ConsumerRecord<Integer, Integer> record : records) {
      List<Position> earlier =
          stored.computeIfAbsent(new Pair(record.key(), record.topic(), record.partition()), _ -> new ArrayList<>());
      assertThat(record.value()).as("the number of %s", record).isEqualTo(earlier.size());
      earlier.add(new Position(record.value(), record.offset()));
    }
    Set<Pair> pairs = new HashSet<>(acknowledged.keySet());
    pairs.addAll(stored.keySet());
    pairs.forEach(pair -> assertThat(stored.getOrDefault(pair, List.of())).as("the records of %s", pair)
        .containsExactlyInAnyOrderElementsOf(acknowledged.getOrDefault(pair, List.of())));
  }
}
