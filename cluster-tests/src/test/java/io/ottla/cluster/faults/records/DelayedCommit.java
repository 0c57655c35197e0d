package io.ottla.cluster.faults.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.records.RecordedGroup.Progress;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.kit.Account;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * The commit of a member that was suspended, with the member ID and generation that it had before. It tests the
 * coordinator's fencing. The Java consumer cannot send it, because its heartbeat thread cannot be suspended.
 */
record DelayedCommit(RecordedGroup group, String member, ConsumerGroupMetadata identity,
    Map<Integer, Progress> partitions) {
  private static final short VERSION = 9;
  private static final int TIMEOUT_MS = 5_000;

  /** Sends the commit to each of the brokers until it reaches the coordinator or has an unknown outcome. */
  void send(List<String> brokers, Account account) {
    if (partitions.isEmpty() || identity.generationId() <= 0) {
      return;
    }
    for (String broker : brokers) {
      long start = System.nanoTime();
      try {
        OffsetCommitResponse response = exchange(URI.create("kafka://" + broker), account);
        if (!response.errorCounts().containsKey(Errors.NOT_COORDINATOR)) {
          response.data().topics().getFirst().partitions()
              .forEach(result -> record(result.partitionIndex(), Errors.forCode(result.errorCode()), start));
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

  private OffsetCommitResponse exchange(URI broker, Account account) throws IOException {
    OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic().setName(KafkaWorkload.TOPIC);
    partitions.forEach((partition, progress) -> topic.partitions()
        .add(new OffsetCommitRequestPartition().setPartitionIndex(partition).setCommittedOffset(progress.offset())));
    OffsetCommitRequestData data = new OffsetCommitRequestData().setGroupId(group.id())
        .setMemberId(identity.memberId()).setGenerationIdOrMemberEpoch(identity.generationId())
        .setTopics(List.of(topic));
    try (Socket socket = new Socket(broker.getHost(), broker.getPort())) {
      socket.setSoTimeout(TIMEOUT_MS);
      if (!account.isAnonymous()) {
        authenticate(socket, account);
      }
      return (OffsetCommitResponse) exchange(socket, new OffsetCommitRequest(data, VERSION));
    }
  }

  private AbstractResponse exchange(Socket socket, AbstractRequest body) throws IOException {
    RequestHeader header = new RequestHeader(body.apiKey(), body.version(), member, 1);
    byte[] request = Utils.toArray(body.serializeWithHeader(header));
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(request.length);
    out.write(request);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] response = new byte[in.readInt()];
    in.readFully(response);
    return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
  }

  private void authenticate(Socket socket, Account account) throws IOException {
    byte[] plain = ("\0" + account.name() + "\0" + account.secret()).getBytes(StandardCharsets.UTF_8);
    for (AbstractRequest request : List.of(
        new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism("PLAIN")).build(),
        new SaslAuthenticateRequest.Builder(new SaslAuthenticateRequestData().setAuthBytes(plain)).build())) {
      assertThat(exchange(socket, request).errorCounts()).containsOnlyKeys(Errors.NONE);
    }
  }
}
