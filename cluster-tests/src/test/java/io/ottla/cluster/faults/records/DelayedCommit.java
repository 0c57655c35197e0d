package io.ottla.cluster.faults.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.records.RecordedGroup.Progress;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.kit.Account;
import io.ottla.cluster.kit.KafkaSocket;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;

/**
 * The commit of a member that was suspended, with the member ID and generation that it had before. It tests the
 * coordinator's fencing. The Java consumer cannot send it, because its heartbeat thread cannot be suspended.
 */
record DelayedCommit(RecordedGroup group, String member, ConsumerGroupMetadata identity,
    Map<Integer, Progress> partitions) {
  private static final short VERSION = 9;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Sends the commit to each of the brokers until it reaches the coordinator or a connection fails. Every attempt is
   * recorded, because a coordinator that loses its leadership may have stored the commit.
   */
  void send(List<String> brokers, Account account) {
    if (partitions.isEmpty() || identity.generationId() <= 0) {
      return;
    }
    for (String broker : brokers) {
      long start = System.nanoTime();
      try {
        OffsetCommitResponse response = exchange(broker, account);
        response.data().topics().getFirst().partitions()
            .forEach(result -> record(result.partitionIndex(), Errors.forCode(result.errorCode()), start));
        if (!response.errorCounts().containsKey(Errors.NOT_COORDINATOR)) {
          return;
        }
      } catch (IOException e) {
        group.committed(member, partitions, start, Outcome.INFO, "delayed: " + e);
        return;
      }
    }
  }

  private void record(int partition, Errors error, long start) {
    Outcome outcome = switch (error) {
      case NONE -> Outcome.OK;
      case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, STALE_MEMBER_EPOCH, REBALANCE_IN_PROGRESS -> Outcome.FAIL;
      default -> Outcome.INFO;
    };
    Progress progress = partitions.get(partition);
    if (progress != null) {
      group.committed(member, Map.of(partition, progress), start, outcome, "delayed: " + error);
    }
  }

  private OffsetCommitResponse exchange(String broker, Account account) throws IOException {
    OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic().setName(KafkaWorkload.TOPIC);
    partitions.forEach((partition, progress) -> topic.partitions()
        .add(new OffsetCommitRequestPartition().setPartitionIndex(partition).setCommittedOffset(progress.offset())));
    OffsetCommitRequestData data = new OffsetCommitRequestData().setGroupId(group.id())
        .setMemberId(identity.memberId()).setGenerationIdOrMemberEpoch(identity.generationId())
        .setTopics(List.of(topic));
    try (KafkaSocket socket = new KafkaSocket(account.connect(URI.create("kafka://" + broker)), member, TIMEOUT)) {
      if (!account.isAnonymous()) {
        authenticate(socket, account);
      }
      return (OffsetCommitResponse) socket.exchange(new OffsetCommitRequest(data, VERSION));
    }
  }

  private void authenticate(KafkaSocket socket, Account account) throws IOException {
    byte[] plain = ("\0" + account.name() + "\0" + account.secret()).getBytes(StandardCharsets.UTF_8);
    for (AbstractRequest request : List.of(
        new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism("PLAIN")).build(),
        new SaslAuthenticateRequest.Builder(new SaslAuthenticateRequestData().setAuthBytes(plain)).build())) {
      assertThat(socket.exchange(request).errorCounts()).containsOnlyKeys(Errors.NONE);
    }
  }
}
