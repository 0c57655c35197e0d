package io.ottla.benchmarks.load;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Wait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Writes the same batch to each of its partitions with {@code acks=all}. It serializes again only after an error. */
final class PreparedProducer implements AutoCloseable {
  private static final double RETRY_SECONDS = 120;
  private static final long BACKOFF_MS = 25;

  private final SocketFactory sockets;
  private final Leaders leaders;
  private final Acknowledgements acks;
  private final String topic;
  private final List<Integer> partitions;
  private final MemoryRecords batch;
  private final Map<String, BrokerConnection> connections = new HashMap<>();
  private List<Request> prepared;

  PreparedProducer(SocketFactory sockets, Leaders leaders, Acknowledgements acks, String topic,
      List<Integer> partitions, MemoryRecords batch) {
    this.sockets = sockets;
    this.leaders = leaders;
    this.acks = acks;
    this.topic = topic;
    this.partitions = partitions;
    this.batch = batch;
    this.prepared = prepare(partitions);
  }

  /** Returns when every partition has acknowledged one more batch. */
  void write() {
    List<Integer> retries = exchange(prepared);
    if (retries.isEmpty()) {
      return;
    }
    for (long deadline = Wait.deadline(RETRY_SECONDS); !retries.isEmpty();) {
      if (System.nanoTime() > deadline) {
        throw new BenchmarkFailure("The partitions " + retries + " accept no writes. The errors: " + acks.errors());
      }
      Wait.millis(BACKOFF_MS);
      leaders.refresh();
      retries = exchange(prepare(retries));
    }
    prepared = prepare(partitions);
  }

  private List<Request> prepare(List<Integer> numbers) {
    return leaders.group(numbers).entrySet().stream().map(led -> new Request(led.getKey(), led.getValue())).toList();
  }

  /** Sends one request to each leader, and returns the partitions that must be retried. */
  private List<Integer> exchange(List<Request> requests) {
    List<Integer> retries = new ArrayList<>();
    List<Request> sent = new ArrayList<>();
    for (Request request : requests) {
      try {
        request.send();
        sent.add(request);
      } catch (IOException e) {
        retries.addAll(request.disconnect());
      }
    }
    for (Request request : sent) {
      try {
        var response = new ProduceResponseData(request.connection.receive(), BrokerConnection.VERSION);
        retries.addAll(acks.check(request.numbers, response.responses().iterator().next().partitionResponses()));
      } catch (IOException e) {
        retries.addAll(request.disconnect());
      }
    }
    return retries;
  }

  @Override
  public void close() {
    connections.values().forEach(BrokerConnection::close);
  }

  private final class Request {
    final BrokerConnection connection;
    final List<Integer> numbers;
    private byte @Nullable [] frame;

    Request(String leader, List<Integer> numbers) {
      this.connection = connections.computeIfAbsent(leader, address -> new BrokerConnection(sockets, address));
      this.numbers = numbers;
    }

    /** Like Kafka's producer, this method serializes no request for a broker that refuses connections. */
    void send() throws IOException {
      connection.connect();
      if (frame == null) {
        frame = serialize();
      }
      connection.send(frame);
    }

    private byte[] serialize() {
      var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(BrokerConnection.TIMEOUT_MS / 2);
      request.topicData().add(new ProduceRequestData.TopicProduceData().setName(topic).setPartitionData(numbers.stream()
          .map(number -> new ProduceRequestData.PartitionProduceData().setIndex(number).setRecords(batch)).toList()));
      return BrokerConnection.frame(request);
    }

    List<Integer> disconnect() {
      connection.close();
      acks.failed(Errors.NETWORK_EXCEPTION, numbers.size());
      return numbers;
    }
  }
}
