import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Sends the requests of an idle KIP-848 consumer from two virtual threads, at a fraction of the cost of a
 * KafkaConsumer. One connection sends heartbeats to the group's coordinator. The other always has a fetch for one empty
 * partition waiting at the leader, with the Java client's default limits and without a fetch session.
 */
final class IdleConsumer {
  private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();
  private static final int JOIN_EPOCH = 0;
  private static final int LEAVE_EPOCH = -1;

  private final String group;
  private final String topic;
  private final TopicPartitionInfo partition;
  private final String memberId = Uuid.randomUuid().toString();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<Future<Void>> loops;
  private volatile boolean joined;
  private volatile boolean fetched;

  IdleConsumer(String group, String topic, TopicPartitionInfo partition) {
    this.group = group;
    this.topic = topic;
    this.partition = partition;
    loops = List.<Callable<Void>>of(this::fetch, this::participate).stream().map(THREADS::submit).toList();
  }

  /** Returns whether the consumer has joined its group and completed a fetch, or throws the error that ended it. */
  boolean isReady() {
    for (Future<Void> loop : loops) {
      if (loop.state() == Future.State.FAILED) {
        throw new IllegalStateException("An idle consumer failed.", loop.exceptionNow());
      }
    }
    return joined && fetched;
  }

  void stop() {
    stopped.countDown();
  }

  /** Waits until the consumer has left its group, and throws any error that ended it earlier. */
  void awaitStop() throws Exception {
    for (Future<Void> loop : loops) {
      loop.get();
    }
  }

  private Void fetch() throws IOException {
    FetchRequestData request = new FetchRequestData().setMaxWaitMs(500).setMinBytes(1).setMaxBytes(50 << 20)
        .setTopics(List.of(new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(
            new FetchRequestData.FetchPartition().setPartition(partition.partition()).setPartitionMaxBytes(1 << 20)))));
    try (Connection leader = new Connection(partition.leader())) {
      while (stopped.getCount() > 0) {
        leader.call(request, 12);
        fetched = true;
      }
    }
    return null;
  }

  /** Retries until the member has joined, because the offsets topic may not exist or be loaded yet. */
  private Void participate() throws IOException, InterruptedException {
    do {
      try (Connection coordinator = new Connection(findCoordinator())) {
        sendHeartbeats(coordinator);
      } catch (RetriableException e) {
        if (joined) {
          throw e;
        }
      }
    } while (!stopped.await(500, TimeUnit.MILLISECONDS));
    return null;
  }

  private Node findCoordinator() throws IOException {
    try (Connection broker = new Connection(partition.leader())) {
      return ((FindCoordinatorResponse) broker.call(new FindCoordinatorRequestData().setKey(group), 3)).node();
    }
  }

  private void sendHeartbeats(Connection coordinator) throws IOException, InterruptedException {
    ConsumerGroupHeartbeatRequestData request = heartbeat(JOIN_EPOCH).setRebalanceTimeoutMs(300_000)
        .setSubscribedTopicNames(List.of(topic)).setTopicPartitions(List.of());
    long delayMs = 0;
    while (!stopped.await(delayMs, TimeUnit.MILLISECONDS)) {
      var response = (ConsumerGroupHeartbeatResponseData) coordinator.call(request, 1).data();
      joined = true;
      request = heartbeat(response.memberEpoch());
      delayMs = response.heartbeatIntervalMs();
      if (response.assignment() != null) {
        request.setTopicPartitions(response.assignment().topicPartitions().stream()
            .map(owned -> new ConsumerGroupHeartbeatRequestData.TopicPartitions().setTopicId(owned.topicId())
                .setPartitions(owned.partitions()))
            .toList());
        delayMs = Math.min(delayMs, 100);
      }
    }
    coordinator.call(heartbeat(LEAVE_EPOCH), 1);
  }

  private ConsumerGroupHeartbeatRequestData heartbeat(int epoch) {
    return new ConsumerGroupHeartbeatRequestData().setGroupId(group).setMemberId(memberId).setMemberEpoch(epoch);
  }

  /** A blocking connection with one request in flight. */
  private static final class Connection implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private int correlationId;

    Connection(Node broker) throws IOException {
      socket = new Socket(broker.host(), broker.port());
      socket.setSoTimeout(60_000);
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 512));
    }

    /** Returns the response, or throws the exception for an error code in it. */
    AbstractResponse call(ApiMessage request, int version) throws IOException {
      RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "idle",
          ++correlationId);
      ByteBuffer body = RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion());
      socket.getOutputStream()
          .write(ByteBuffer.allocate(Integer.BYTES + body.remaining()).putInt(body.remaining()).put(body).array());
      byte[] frame = new byte[in.readInt()];
      in.readFully(frame);
      AbstractResponse response = AbstractResponse.parseResponse(ByteBuffer.wrap(frame), header);
      response.errorCounts().keySet().forEach(Errors::maybeThrow);
      return response;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
