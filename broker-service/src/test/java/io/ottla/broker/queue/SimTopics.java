package io.ottla.broker.queue;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.OffsetLookup;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A queue's topic and its dead-letter topic in memory, with the operations that a queue coordinator uses. */
public final class SimTopics implements RecordGateway {
  static final String WORK = "work";
  public static final String DEAD = "dead";

  /** Executes the produce requests for dead letters. */
  public Function<ProduceCommand, RecordResult> producer = this::store;
  private final Map<String, Partition> partitions = new HashMap<>();
  private final List<CompletableFuture<Object>> readers = new ArrayList<>();

  private static final class Partition {
    final NavigableMap<Long, Record> records = new TreeMap<>();
    long end;

    long append(long timestamp, List<Header> headers) {
      records.put(end, new Record(end, timestamp, null, new byte[10], headers));
      return end++;
    }

    List<Record> read(long from, int maxRecords) {
      return records.tailMap(from).values().stream().limit(maxRecords).toList();
    }

    /** Returns the offset at which the next read continues. */
    long after(long from, List<Record> found) {
      return Objects.requireNonNullElse(records.ceilingKey(found.isEmpty() ? from : found.getLast().offset() + 1), end);
    }
  }

  private Partition partition(String topic, int number) {
    return partitions.computeIfAbsent(topic + "-" + number, _ -> new Partition());
  }

  /** Appends a record to the queue's topic, and returns its offset. */
  public long append(int partition, Header... headers) {
    long offset = partition(WORK, partition).append(0, List.of(headers));
    readers.forEach(reader -> reader.complete(true));
    readers.clear();
    return offset;
  }

  /** Removes a record from the queue's topic, as compaction does. */
  public void remove(int partition, long offset) {
    partition(WORK, partition).records.remove(offset);
  }

  private RecordResult store(ProduceCommand command) {
    ProducerRecord letter = command.records().getFirst();
    long timestamp = Objects.requireNonNull(letter.timestamp());
    return new RecordResult.Written(0, partition(command.topic(), 0).append(timestamp, letter.headers()), timestamp);
  }

  @Override
  public List<RecordResult> produce(ProduceCommand command, HeldMemory memory) {
    return List.of(producer.apply(command));
  }

  @Override
  public ReadResult read(ReadCommand command, HeldMemory memory) {
    Partition partition = partition(command.topic(), command.partition());
    long from = ((OffsetSpec.At) command.from()).offset();
    List<Record> found = partition.read(from, command.maxRecords());
    return new ReadResult(found, partition.after(from, found), new PartitionOffsets(0, partition.end),
        Objects.requireNonNull(command.topicId()));
  }

  @Override
  public TopicReadResult readNow(TopicReadCommand command, HeldMemory memory) {
    List<PartitionRecords> records = new ArrayList<>();
    List<ReadPosition> next = new ArrayList<>();
    int left = command.maxRecords();
    for (ReadPosition position : command.positions()) {
      Partition partition = partition(command.topic(), position.partition());
      long from = ((OffsetSpec.At) position.from()).offset();
      List<Record> found = partition.read(from, left);
      left -= found.size();
      records.add(new PartitionRecords(position.partition(), found));
      next.add(new ReadPosition(position.partition(), new OffsetSpec.At(partition.after(from, found))));
    }
    return new TopicReadResult(Objects.requireNonNull(command.topicId()), records, next, List.of(), null);
  }

  @Override
  public CompletableFuture<Object> awaitRecords(TopicReadCommand command, long maxWaitMs) {
    readers.add(new CompletableFuture<>());
    return readers.getLast();
  }

  @Override
  public boolean pollsEnded() {
    return false;
  }

  @Override
  public Map<Integer, PartitionOffsets> ranges(String topic, List<Integer> numbers, HeldMemory memory) {
    return numbers.stream().collect(Collectors.toMap(number -> number, number -> offsets(topic, number)));
  }

  @Override
  public PartitionOffsets offsets(String topic, int number) {
    return new PartitionOffsets(0, partition(topic, number).end);
  }

  @Override
  public BatchPage readBatches(ReadCommand command, HeldMemory memory) {
    throw new UnsupportedOperationException();
  }

  @Override
  public TopicReadResult readTopic(TopicReadCommand command, HeldMemory memory) {
    throw new UnsupportedOperationException();
  }

  @Override
  public OffsetLookup offsetAt(String topic, int partition, long timestamp) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long deleteRecords(String topic, int partition, long offset) {
    throw new UnsupportedOperationException();
  }
}
