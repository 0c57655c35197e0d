package io.ottla.benchmarks.load;

import io.ottla.benchmarks.cluster.Wait;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;

/** A cache of the addresses of a topic's leaders, which several producers share. Thread-safe. */
final class Leaders implements AutoCloseable {
  /** The default {@code retry.backoff.ms} of Kafka's producer. More requests would take CPU time from a failover. */
  private static final double REFRESH_SECONDS = 0.1;

  private final List<BrokerConnection> brokers;
  private final byte[] request;
  private final Map<Integer, String> addresses = new ConcurrentHashMap<>();
  private long nextRefresh = System.nanoTime();
  private int source;

  Leaders(SocketFactory sockets, String bootstrapServers, String topic) {
    brokers = Stream.of(bootstrapServers.split(",", -1)).map(server -> new BrokerConnection(sockets, server)).toList();
    request = BrokerConnection.frame(new MetadataRequestData().setAllowAutoTopicCreation(false)
        .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic))));
  }

  boolean knows(List<Integer> partitions) {
    return addresses.keySet().containsAll(partitions);
  }

  /** Groups known partitions by the address of their last known leader. */
  Map<String, List<Integer>> group(List<Integer> partitions) {
    return partitions.stream().collect(Collectors.groupingBy(number -> Objects.requireNonNull(addresses.get(number))));
  }

  /** Requests the metadata unless it is recent. After a failure, the next call uses the next broker. */
  synchronized void refresh() {
    if (System.nanoTime() < nextRefresh) {
      return;
    }
    BrokerConnection broker = brokers.get(source);
    try {
      broker.send(request);
      MetadataResponseData metadata = new MetadataResponseData(broker.receive(), BrokerConnection.VERSION);
      for (var partition : metadata.topics().iterator().next().partitions()) {
        var leader = metadata.brokers().find(partition.leaderId());
        if (leader != null) {
          addresses.put(partition.partitionIndex(), leader.host() + ":" + leader.port());
        }
      }
      nextRefresh = Wait.deadline(REFRESH_SECONDS);
    } catch (IOException e) {
      broker.close();
      source = (source + 1) % brokers.size();
    }
  }

  @Override
  public synchronized void close() {
    brokers.forEach(BrokerConnection::close);
  }
}
