package io.ottla.cluster.faults.records;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.faults.records.RecordedGroup.Progress;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.Outcome;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerNetworkThread;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.slf4j.LoggerFactory;

/** A group member that uses Kafka's Java consumer and commits synchronously, also before it releases a partition. */
final class KafkaMember implements RecordedGroup.Member, ConsumerRebalanceListener {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
  /** If the poll interval ends while a KIP-848 consumer closes without leaving, it loops until this timeout. */
  private static final Duration SUSPEND_TIMEOUT = Duration.ofSeconds(2);
  private static final String POSITION_RACE = "Cannot set a new position without a valid current position";

  static {
    // That loop logs a stack trace in each turn.
    ((Logger) LoggerFactory.getLogger(ConsumerNetworkThread.class)).setLevel(Level.OFF);
  }

  /** The rebalance protocols. */
  enum Protocol {
    EAGER,
    COOPERATIVE,
    KIP_848
  }

  private final RecordedGroup group;
  private final Protocol protocol;
  private final String name;
  private final Consumer<String, String> consumer;
  private final Map<Integer, Long> assignedAt = new HashMap<>();
  private final Map<Integer, Progress> progress = new TreeMap<>();
  private boolean usable = true;

  KafkaMember(RecordedGroup group, Protocol protocol, WorkloadContext context) {
    this.group = group;
    this.protocol = protocol;
    this.name = group.newMemberName(protocol.name());
    Map<String, Object> settings = context.kafkaSettings(Map.of("group.id", group.id(),
        "client.id", group.id() + "-" + name, "enable.auto.commit", false, "auto.offset.reset", "earliest",
        "max.poll.interval.ms", KafkaWorkload.MAX_POLL_INTERVAL_MS));
    settings.putAll(switch (protocol) {
      case EAGER -> classic(RangeAssignor.class);
      case COOPERATIVE -> classic(CooperativeStickyAssignor.class);
      case KIP_848 -> Map.of("group.protocol", "consumer");
    });
    consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(KafkaWorkload.TOPIC), this);
  }

  private static Map<String, Object> classic(Class<?> assignor) {
    return Map.of("group.protocol", "classic", "partition.assignment.strategy", assignor.getName(),
        "session.timeout.ms", KafkaWorkload.SESSION_MS, "heartbeat.interval.ms", 500);
  }

  @Override
  public void poll() {
    long start = System.nanoTime();
    ConsumerRecords<String, String> polled = pollConsumer();
    long end = System.nanoTime();
    for (TopicPartition source : polled.partitions()) {
      int partition = source.partition();
      List<Event.Seen> records = polled.records(source).stream()
          .map(record -> new Event.Seen(record.offset(), record.key().replace("\"", ""), record.value())).toList();
      long first = records.getFirst().offset();
      Progress before = progress.getOrDefault(partition,
          new Progress(Objects.requireNonNull(assignedAt.get(partition), "not assigned"), first, first));
      group.delivered(name, partition, before.offset(), records, start, end);
      progress.put(partition, new Progress(before.assignedAt(), before.from(), records.getLast().offset() + 1));
    }
  }

  /**
   * The KIP-848 consumer of Kafka 4.4.0 fails if its network thread learns of a new leader while a poll deserializes
   * records, also against Apache Kafka. The failed poll can drop records whose positions it has already advanced, so a
   * new member must continue from the committed offsets.
   */
  private ConsumerRecords<String, String> pollConsumer() {
    try {
      return consumer.poll(POLL);
    } catch (IllegalStateException e) {
      if (protocol != Protocol.KIP_848 || !POSITION_RACE.equals(e.getMessage())) {
        throw e;
      }
      CheckedRun.log("the member " + name + " of " + group.id() + " stops after a race in its client: " + e);
      usable = false;
      return ConsumerRecords.empty();
    }
  }

  /** Includes the partitions without new records, because each accepted commit is evidence of ownership. */
  @Override
  public void commit() {
    if (!usable || progress.isEmpty()) {
      return;
    }
    Map<Integer, Progress> sent = new TreeMap<>(progress);
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    sent.forEach((partition, one) -> offsets.put(new TopicPartition(KafkaWorkload.TOPIC, partition),
        new OffsetAndMetadata(one.offset())));
    long start = System.nanoTime();
    try {
      consumer.commitSync(offsets, COMMIT_TIMEOUT);
      group.committed(name, sent, start, Outcome.OK, "");
      progress.replaceAll((_, one) -> new Progress(one.assignedAt(), one.offset(), one.offset()));
    } catch (CommitFailedException | RebalanceInProgressException e) {
      group.committed(name, sent, start, Outcome.FAIL, e.getClass().getSimpleName());
    } catch (TimeoutException e) {
      group.committed(name, sent, start, Outcome.INFO, e.toString());
      usable = false;
    }
  }

  @Override
  public boolean isUsable() {
    return usable;
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    partitions.forEach(partition -> assignedAt.put(partition.partition(), System.nanoTime()));
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    commit();
    onPartitionsLost(partitions);
  }

  @Override
  public void onPartitionsLost(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      assignedAt.remove(partition.partition());
      progress.remove(partition.partition());
    }
  }

  /**
   * Stops all requests, including heartbeats, without leaving the group, like a process that is suspended.
   *
   * @return the commit that such a process sends when it resumes
   */
  DelayedCommit suspend() {
    ConsumerGroupMetadata identity = consumer.groupMetadata();
    DelayedCommit commit = new DelayedCommit(group, name, identity, usable ? Map.copyOf(progress) : Map.of());
    usable = false;
    consumer.close(CloseOptions.timeout(SUSPEND_TIMEOUT)
        .withGroupMembershipOperation(GroupMembershipOperation.REMAIN_IN_GROUP));
    return commit;
  }

  @Override
  public void close() {
    consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
  }
}
