package io.ottla.broker.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One queue on a {@link SimQueueBroker} whose dead-letter topic has two partitions, with requests that block. */
final class RedriveFixture {
  static final QueueSettings SETTINGS = new QueueSettings(10_000, 3, List.of(0L), SimTopics.DEAD, 100_000);

  final SimQueueBroker broker;
  final SimTopics topics;
  private long ids;

  RedriveFixture(QueueRules rules, UnaryOperator<QueueDefinition> definition) {
    this(rules, new Ed25519(), definition);
  }

  RedriveFixture(QueueRules rules, SignatureScheme signatures, UnaryOperator<QueueDefinition> definition) {
    broker = new SimQueueBroker(rules, new QueueOwners(OwnerFixtures.SECURED), signatures);
    topics = broker.topics;
    TopicImage dead = broker.image().topic(SimTopics.DEAD).orElseThrow();
    broker.change(new MetadataRecord.PartitionRecord(dead.id(), 1, dead.partitions().getFirst()));
    broker.put(definition.apply(broker.define("jobs", SETTINGS, null)));
    tick();
  }

  QueueDefinition definition() {
    return Objects.requireNonNull(broker.image().queues().get("jobs"));
  }

  QueueCall.Target queue() {
    return QueueCall.Target.of(definition());
  }

  long newId() {
    return ++ids;
  }

  void tick() {
    broker.round();
    runAll();
  }

  /** Runs all tasks, and commits whatever they append. */
  void runAll() {
    broker.log.onWait = broker.log::commitAll;
    do {
      broker.log.commitAll();
      broker.runTasks();
    } while (broker.log.uncommitted() > 0);
    broker.log.onWait = () -> {};
  }

  void failOver() {
    broker.failOver(0, 0, true);
    tick();
  }

  <A> CompletableFuture<A> send(QueueCall<A> call) {
    CompletableFuture<A> response = broker.call(call);
    runAll();
    return response;
  }

  /** Appends a job with its value as its key and in a header, and returns the record. */
  Record produce(int partition, String value) {
    byte[] bytes = value.getBytes(UTF_8);
    return topics.append(SimTopics.WORK, partition,
        new Record(0, 5_000 + newId(), bytes, bytes, List.of(new Header("trace", bytes), new Header("none", null))));
  }

  List<Message> receive() {
    List<Message> all = new ArrayList<>();
    while (all.addAll(send(new QueueCall.Receive(queue(), newId(), 1_000, Integer.MAX_VALUE, 0, 0, 1, List.of()))
        .resultNow().messages())) {
      // until the queue has nothing left
    }
    return all;
  }

  void settle(List<Message> messages, Settlement.Action action, long delayMs) {
    send(new QueueCall.Settle(queue(), messages.stream().map(Message::lease).toList(),
        new Settlement(action, delayMs, "reason"))).resultNow();
  }

  /** Receives all available records, settles them, and returns their values. */
  List<String> drain(Settlement.Action action) {
    List<Message> messages = receive();
    settle(messages, action, Settlement.DEFAULT);
    return messages.stream().map(message -> text(message.record().value())).toList();
  }

  static String text(byte @Nullable [] bytes) {
    return new String(Objects.requireNonNull(bytes), UTF_8);
  }

  QueueCall.Redriven redrive() {
    return send(new QueueCall.Redrive(queue(), newId(), 10_000)).resultNow();
  }

  QueueCounts counts() {
    return broker.counts().getFirst();
  }

  /** Removes all records of a topic, as retention does. */
  void trim(String topic) {
    for (int partition = 0; partition < 2; partition++) {
      topics.trim(topic, partition, topics.offsets(topic, partition).end());
    }
  }

  /** Appends each record of the dead-letter topic to it again, to the partition at this distance. */
  void repeatLetters(int distance, UnaryOperator<Record> change) {
    List<List<Record>> letters = List.of(topics.records(SimTopics.DEAD, 0), topics.records(SimTopics.DEAD, 1));
    for (int partition = 0; partition < 2; partition++) {
      for (Record letter : letters.get(partition)) {
        topics.append(SimTopics.DEAD, (partition + distance) % 2, change.apply(letter));
      }
    }
  }

  static Record withValue(Record letter, String value) {
    return new Record(0, letter.timestamp(), letter.key(), value.getBytes(UTF_8), letter.headers());
  }

  static Record withoutSignature(Record letter) {
    return new Record(0, letter.timestamp(), letter.key(), letter.value(),
        letter.headers().stream().filter(header -> !header.key().endsWith(".signature")).toList());
  }
}
