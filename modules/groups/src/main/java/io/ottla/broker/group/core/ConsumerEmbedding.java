package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.common.id.TopicIdPartition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The codec for the subscriptions and assignments that Kafka consumers embed in the classic protocol. Both start with a
 * version. Numbers are big-endian; a string has a 16-bit length, and a list or byte array has a 32-bit length.
 *
 * <pre>
 *  subscription  version, list of topics, user data; from version 1: partitions that the member still owns
 *  assignment    version, partitions, user data
 *  partitions    list of: topic, list of partition numbers
 * </pre>
 */
public final class ConsumerEmbedding {
  public static final String PROTOCOL_TYPE = "consumer";
  /** The client-side assignors that only distribute partitions, so that the coordinator can take their place. */
  private static final Set<String> REPLACEABLE = Set.of("range", "roundrobin", "sticky", "cooperative-sticky",
      "RoundRobinAssigner");

  private ConsumerEmbedding() {
  }

  /** @param owned the partitions that a cooperative member keeps consuming during the rebalance */
  record Subscribed(SortedSet<String> topics, SortedSet<TopicIdPartition> owned) {}

  static boolean isReplaceable(String protocolType, String assignor) {
    return protocolType.equals(PROTOCOL_TYPE) && REPLACEABLE.contains(assignor);
  }

  /** Returns a subscription without the owned partitions that do not exist, or empty if the bytes are malformed. */
  static Optional<Subscribed> readSubscription(Opaque bytes, Topics topics) {
    ByteBuffer in = ByteBuffer.wrap(bytes.bytes());
    try {
      short version = in.getShort();
      SortedSet<String> names = new TreeSet<>();
      for (int left = in.getInt(); left > 0; left--) {
        names.add(text(in));
      }
      // Some clients omit the last fields of the version that they declare.
      int userData = in.hasRemaining() ? Math.max(0, in.getInt()) : 0;
      in.position(in.position() + userData);
      return Optional
          .of(new Subscribed(names, version >= 1 && in.hasRemaining() ? partitions(in, topics) : new TreeSet<>()));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the existing partitions of an assignment. Malformed bytes assign nothing. */
  static SortedSet<TopicIdPartition> readAssignment(Opaque bytes, Topics topics) {
    ByteBuffer in = ByteBuffer.wrap(bytes.bytes());
    try {
      return partitions(in.position(Short.BYTES), topics);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return new TreeSet<>();
    }
  }

  private static SortedSet<TopicIdPartition> partitions(ByteBuffer in, Topics topics) {
    SortedSet<TopicIdPartition> found = new TreeSet<>();
    for (int topicsLeft = in.getInt(); topicsLeft > 0; topicsLeft--) {
      Optional<Topics.Topic> topic = topics.topic(text(in));
      for (int left = in.getInt(); left > 0; left--) {
        int number = in.getInt();
        if (topic.isPresent() && number >= 0 && number < topic.get().partitions()) {
          found.add(new TopicIdPartition(topic.get().id(), number));
        }
      }
    }
    return found;
  }

  private static String text(ByteBuffer in) {
    byte[] text = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(text);
    return new String(text, StandardCharsets.UTF_8);
  }

  /** Encodes a subscription in version 0, with empty user data. */
  public static Opaque writeSubscription(Collection<String> topics) {
    List<byte[]> names = topics.stream().map(name -> name.getBytes(StandardCharsets.UTF_8)).toList();
    return write(names.size(), names.stream().mapToInt(name -> Short.BYTES + name.length).sum(),
        out -> names.forEach(name -> out.putShort((short) name.length).put(name)));
  }

  /** Encodes an assignment in version 0, with empty user data. */
  public static Opaque writeAssignment(Collection<TopicPartition> partitions) {
    SortedMap<String, List<Integer>> byTopic = new TreeMap<>();
    partitions.forEach(one -> byTopic.computeIfAbsent(one.topic(), _ -> new ArrayList<>()).add(one.partition()));
    int names = byTopic.keySet().stream().mapToInt(name -> name.getBytes(StandardCharsets.UTF_8).length).sum();
    int itemBytes = names + (Short.BYTES + Integer.BYTES) * byTopic.size() + Integer.BYTES * partitions.size();
    return write(byTopic.size(), itemBytes, out -> byTopic.forEach((topic, numbers) -> {
      byte[] name = topic.getBytes(StandardCharsets.UTF_8);
      out.putShort((short) name.length).put(name).putInt(numbers.size());
      numbers.forEach(out::putInt);
    }));
  }

  /** Writes the version and a list. The four zero bytes after the list are the empty user data. */
  private static Opaque write(int items, int itemBytes, Consumer<ByteBuffer> writeItems) {
    byte[] bytes = new byte[Short.BYTES + 2 * Integer.BYTES + itemBytes];
    writeItems.accept(ByteBuffer.wrap(bytes).putShort((short) 0).putInt(items));
    return new Opaque(bytes);
  }
}
