package io.ottla.cluster.kafka.clients;

import static io.ottla.cluster.kafka.clients.Observer.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cluster.kafka.KafkaTarget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** Scenarios in which a transaction of the current Java client does not take the usual course. */
final class TransactionEdgeCases {
  private static final int TIMEOUT_MS = 60_000;

  private TransactionEdgeCases() {
  }

  static int epochAfterTwoTransactions(Observer cluster) throws Exception {
    String name = create(cluster, 1);
    try (var producer = cluster.transactionalProducer(name, TIMEOUT_MS)) {
      for (int i = 0; i < 2; i++) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(name, "value")).get();
        producer.commitTransaction();
      }
    }
    return describe(cluster, name).producerEpoch();
  }

  static void timeout(Observer cluster) throws Exception {
    String name = create(cluster, 1);
    assertThatThrownBy(() -> cluster.transactionalProducer(name, 16 * 60_000)).hasMessageContaining("timeout");
    try (var producer = cluster.transactionalProducer(name, 5_000)) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, "slow")).get();
      cluster.produce(List.of(new ProducerRecord<>(name, "plain")));
      awaitValues(cluster, name, List.of("plain"));
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
    }
    assertThat(values(cluster, name)).containsExactly("plain");
  }

  static void deletedTopic(Observer cluster) throws Exception {
    String name = create(cluster, 1);
    String deleted = create(cluster, 1);
    try (var producer = cluster.transactionalProducer(name, TIMEOUT_MS)) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, "first")).get();
      producer.send(new ProducerRecord<>(deleted, "first")).get();
      cluster.admin().deleteTopics(List.of(deleted)).all().get();
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, "second")).get();
      producer.commitTransaction();
    }
    awaitValues(cluster, name, List.of("first", "second"));
  }

  /** The producer does not wait for acknowledgements, and aborts while batches are in flight. */
  static void pipelining(Observer cluster) throws Exception {
    String name = create(cluster, 3);
    Map<String, Object> settings = cluster.settings();
    settings.putAll(Map.of("transactional.id", name, "batch.size", 100, "linger.ms", 0, "retry.backoff.ms", 10));
    List<String> committed = new ArrayList<>();
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (int transaction = 0; transaction < 20; transaction++) {
        producer.beginTransaction();
        List<String> sent =
            IntStream.range(30 * transaction, 30 * transaction + 30).mapToObj("%03d"::formatted).toList();
        for (String value : sent) {
          var _ = producer.send(new ProducerRecord<>(name, Integer.parseInt(value) % 3, null, value));
        }
        if (transaction % 3 == 0) {
          producer.abortTransaction();
        } else {
          producer.flush();
          producer.commitTransaction();
          committed.addAll(sent);
        }
      }
    }
    committed.sort(Comparator.comparingInt(value -> Integer.parseInt(value) % 3));
    awaitValues(cluster, name, committed);
  }

  /** A compacted topic rejects a record without a key, which leaves a gap in the producer's sequence numbers. */
  static void rejectedRecord(Observer cluster) throws Exception {
    String name = KafkaTarget.uniqueName("edge");
    cluster.admin()
        .createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(Map.of("cleanup.policy", "compact")))).all()
        .get();
    try (var producer = cluster.transactionalProducer(name, TIMEOUT_MS)) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, "a", "aborted")).get();
      assertThatThrownBy(producer.send(new ProducerRecord<>(name, "no key"))::get).hasMessageContaining("key");
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, "b", "committed")).get();
      producer.commitTransaction();
    }
    awaitValues(cluster, name, List.of("committed"));
  }

  static void abortInOnePartition(Observer cluster) throws Exception {
    String name = create(cluster, 2);
    try (var producer = cluster.transactionalProducer(name, TIMEOUT_MS)) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, 0, null, "debit")).get();
      producer.send(new ProducerRecord<>(name, 1, null, "credit")).get();
      TransactionDescription open = describe(cluster, name);
      cluster.admin().abortTransaction(
          new AbortTransactionSpec(new TopicPartition(name, 0), open.producerId(), (short) open.producerEpoch(), 0))
          .all().get();
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
    }
    eventually().until(() -> describe(cluster, name).state() == TransactionState.COMPLETE_ABORT);
    assertThat(values(cluster, name)).isEmpty();
  }

  private static TransactionDescription describe(Observer cluster, String id) throws Exception {
    return cluster.admin().describeTransactions(List.of(id)).description(id).get();
  }

  private static String create(Observer cluster, int partitions) throws Exception {
    String name = KafkaTarget.uniqueName("edge");
    cluster.create(name, partitions);
    return name;
  }

  private static void awaitValues(Observer cluster, String topic, List<String> expected) {
    eventually().untilAsserted(() -> assertThat(values(cluster, topic)).isEqualTo(expected));
  }

  /** Returns the committed values, by partition and offset. */
  private static List<String> values(Observer cluster, String topic) {
    return cluster.readCommitted(topic).stream().sorted(Comparator.comparingInt(ConsumerRecord::partition))
        .map(ConsumerRecord::value).toList();
  }
}
