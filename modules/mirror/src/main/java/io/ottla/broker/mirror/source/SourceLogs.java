package io.ottla.broker.mirror.source;

import io.ottla.broker.mirror.core.Fetched;
import io.ottla.broker.mirror.source.SourceMetadata.Partition;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.jspecify.annotations.Nullable;

/** Reads the records and the offsets of a {@link Source}, whose rules apply. */
public final class SourceLogs {
  private static final short LAST_VERSION_WITH_NAMES = 12;

  private final Source source;
  private final MemoryBudget memory;

  /** The response to a fetch. Its owner must close it, because it is charged to the memory budget. */
  public static final class Response implements AutoCloseable {
    private final int connection;
    private final int bytes;
    private final Map<TopicPartition, FetchResponseData.PartitionData> partitions;
    private final HeldMemory held;

    private Response(Reply reply, Map<TopicPartition, FetchResponseData.PartitionData> partitions, HeldMemory held) {
      this.connection = reply.connection();
      this.bytes = reply.bytes();
      this.partitions = partitions;
      this.held = held;
    }

    /** Returns a number that changes with every reconnection. */
    public int connection() {
      return connection;
    }

    public int bytes() {
      return bytes;
    }

    /** Returns false if the source has left a partition out, as it does when it enforces a quota. */
    public boolean has(Partition partition) {
      return partitions.containsKey(nameOf(partition));
    }

    /**
     * Returns the partitions that precede the first one with a batch. A source returns its first batch regardless of
     * the size limits, so no limit has kept these partitions empty.
     */
    public Set<Partition> beforeAnyBatch(SequencedCollection<Partition> requested) {
      return requested.stream().takeWhile(partition -> {
        FetchResponseData.PartitionData data = partitions.get(nameOf(partition));
        return data == null || FetchResponse.recordsSize(data) == 0;
      }).collect(Collectors.toSet());
    }

    /** Returns a partition's result, or null if its offset is out of range. Throws for any other error. */
    public @Nullable Fetched of(Partition partition) {
      FetchResponseData.PartitionData data = partitions.get(nameOf(partition));
      Errors error = data == null ? Errors.UNKNOWN_SERVER_ERROR : Errors.forCode(data.errorCode());
      if (error == Errors.OFFSET_OUT_OF_RANGE) {
        return null;
      }
      if (data == null || error != Errors.NONE || data.highWatermark() < 0) {
        throw SourceErrors.of(Source.describe(error, "READ", partition.topic()));
      }
      List<Fetched.Aborted> aborted = data.abortedTransactions() == null ? List.of()
          : data.abortedTransactions().stream().map(one -> new Fetched.Aborted(one.producerId(), one.firstOffset()))
              .toList();
      ByteBuffer batches = data.records() instanceof MemoryRecords records ? records.buffer() : ByteBuffer.allocate(0);
      // A broker without transactions reports no last stable offset.
      return new Fetched(LegacyBatches.upgrade(batches), aborted, data.logStartOffset(),
          data.lastStableOffset() < 0 ? data.highWatermark() : data.lastStableOffset(), data.highWatermark());
    }

    @Override
    public void close() {
      held.close();
    }
  }

  SourceLogs(Source source, MemoryBudget memory) {
    this.source = source;
    this.memory = memory;
  }

  /**
   * Fetches committed records from one broker, which fills the response in the order of the partitions.
   *
   * @param offsets the partitions, which must have the same leader, and their offsets
   * @throws OttlaException RECORD_TOO_LARGE if the response's first batch does not fit into memory
   */
  public Response fetch(SequencedMap<Partition, Long> offsets, int maxBytes, int partitionBytes, int maxWaitMs) {
    Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
    Map<Uuid, String> names = new HashMap<>();
    offsets.forEach((partition, offset) -> {
      UUID id = partition.topicId();
      Uuid topicId = id == null ? Uuid.ZERO_UUID : new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
      names.put(topicId, partition.topic());
      wanted.put(nameOf(partition), new FetchRequest.PartitionData(topicId, offset,
          FetchRequest.INVALID_LOG_START_OFFSET, partitionBytes,
          Optional.of(partition.leaderEpoch()).filter(epoch -> epoch >= 0)));
    });
    HeldMemory held = memory.open(MemoryUse.REPLICATION);
    FetchRequest.Builder request = FetchRequest.Builder
        .forConsumer(names.containsKey(Uuid.ZERO_UUID) ? LAST_VERSION_WITH_NAMES : ApiKeys.FETCH.latestVersion(),
            maxWaitMs, 1, wanted)
        .isolationLevel(IsolationLevel.READ_COMMITTED)
        .setMaxBytes(held.page(Math.min(maxBytes, ResponseMemory.fetchLimit(memory) / 2)));
    Reply reply = source.await(source.send(offsets.firstEntry().getKey().leader(), true, request));
    FetchResponse response = (FetchResponse) reply.body();
    if (response.error() != Errors.NONE) {
      throw SourceErrors.of("The source has rejected a fetch with " + response.error() + ".");
    }
    Map<TopicPartition, FetchResponseData.PartitionData> partitions = response.responseData(names, reply.version());
    held.holdAnyway(reply.bytes());
    return new Response(reply, partitions, held);
  }

  private static TopicPartition nameOf(Partition partition) {
    return new TopicPartition(partition.topic(), partition.number());
  }

  /** The offsets of some partitions. */
  public static final class Offsets {
    private final Map<TopicPartition, Long> found = new HashMap<>();
    private final Map<TopicPartition, OttlaException> failed = new HashMap<>();

    /** Throws if the source has not returned the partition's offset. */
    public long of(Partition partition) {
      Long offset = found.get(nameOf(partition));
      if (offset == null) {
        throw failed.getOrDefault(nameOf(partition),
            SourceErrors.of("The source has returned no offset for partition " + nameOf(partition) + "."));
      }
      return offset;
    }

    /** Returns the offsets of all partitions of a topic. */
    public List<Long> of(SourceMetadata.Topic topic) {
      return IntStream.range(0, topic.partitions()).mapToObj(number -> of(topic.requireLeader(number))).toList();
    }
  }

  public Offsets logStarts(Collection<Partition> partitions) {
    return offsets(partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP);
  }

  public Offsets highWatermarks(Collection<Partition> partitions) {
    return offsets(partitions, ListOffsetsRequest.LATEST_TIMESTAMP);
  }

  private Offsets offsets(Collection<Partition> partitions, long timestamp) {
    Map<List<Partition>, Supplier<Reply>> pending = new HashMap<>();
    partitions.stream().collect(Collectors.groupingBy(Partition::leader)).forEach((leader, led) -> {
      Map<String, ListOffsetsTopic> topics = new HashMap<>();
      led.forEach(one -> topics.computeIfAbsent(one.topic(), name -> new ListOffsetsTopic().setName(name)).partitions()
          .add(new ListOffsetsPartition().setPartitionIndex(one.number()).setCurrentLeaderEpoch(one.leaderEpoch())
              .setTimestamp(timestamp)));
      pending.put(led, source.request(leader, ListOffsetsRequest.Builder
          .forConsumer(false, IsolationLevel.READ_UNCOMMITTED).setTargetTimes(List.copyOf(topics.values()))));
    });
    Offsets offsets = new Offsets();
    pending.forEach((led, reply) -> {
      try {
        ((ListOffsetsResponse) reply.get().body()).topics().forEach(topic -> topic.partitions().forEach(one -> {
          TopicPartition name = new TopicPartition(topic.name(), one.partitionIndex());
          if (one.errorCode() == Errors.NONE.code() && one.offset() >= 0) {
            offsets.found.put(name, one.offset());
          } else {
            offsets.failed.put(name,
                SourceErrors.of(Source.describe(Errors.forCode(one.errorCode()), "READ", topic.name())));
          }
        }));
      } catch (OttlaException e) {
        led.forEach(one -> offsets.failed.put(nameOf(one), e));
      }
    });
    return offsets;
  }
}
