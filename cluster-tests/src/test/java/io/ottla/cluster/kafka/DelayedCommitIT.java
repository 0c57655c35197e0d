package io.ottla.cluster.kafka;

import static io.ottla.cluster.kafka.KafkaTarget.uniqueName;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.KafkaSocket;
import java.io.EOFException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A commit that arrives on a connection that its consumer has replaced. */
@Tag(Fixture.TAG)
@Tag("groups")
class DelayedCommitIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(Fixture.SINGLE);

  private final TopicPartition partition = new TopicPartition(uniqueName("orders"), 0);

  @Test
  void theBrokerClosesTheOldConnectionAndAcceptsARetryOnANewOne() throws Exception {
    assumeTrue(TARGET.isOttla(), "Kafka applies a delayed commit");
    Map<String, Object> settings = TARGET.settings();
    settings.putAll(Map.of("group.id", uniqueName("readers"), "enable.auto.commit", false));
    String broker = String.valueOf(settings.get("bootstrap.servers"));
    try (KafkaSocket old = new KafkaSocket(broker, "old", TIMEOUT);
        Admin admin = TARGET.admin();
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      admin.createTopics(List.of(new NewTopic(partition.topic(), 1, (short) 1))).all().get();
      consumer.subscribe(List.of(partition.topic()));
      await().pollInSameThread().atMost(TIMEOUT)
          .until(() -> consumer.poll(Duration.ofMillis(100)).isEmpty() && !consumer.assignment().isEmpty());
      // This completes the poll's OffsetFetch, whose result the consumer would otherwise return from committed().
      assertThat(consumer.position(partition)).isZero();
      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(80)));
      OffsetCommitRequest earlier = commit(consumer.groupMetadata(), 78);

      assertThatThrownBy(() -> old.exchange(earlier)).isInstanceOf(EOFException.class);
      assertThat(consumer.committed(Set.of(partition))).containsEntry(partition, new OffsetAndMetadata(80));

      try (KafkaSocket fresh = new KafkaSocket(broker, "new", TIMEOUT)) {
        assertThat(fresh.exchange(earlier).errorCounts()).containsOnlyKeys(Errors.NONE);
      }
      assertThat(consumer.committed(Set.of(partition))).containsEntry(partition, new OffsetAndMetadata(78));

      // The consumer's own connection is now the older one, so the consumer has to reconnect.
      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(5)));
      assertThat(consumer.committed(Set.of(partition))).containsEntry(partition, new OffsetAndMetadata(5));
    }
  }

  private OffsetCommitRequest commit(ConsumerGroupMetadata member, long offset) {
    OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic().setName(partition.topic())
        .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
    return new OffsetCommitRequest(new OffsetCommitRequestData().setGroupId(member.groupId())
        .setMemberId(member.memberId()).setGenerationIdOrMemberEpoch(member.generationId()).setTopics(List.of(topic)),
        (short) 9);
  }
}
