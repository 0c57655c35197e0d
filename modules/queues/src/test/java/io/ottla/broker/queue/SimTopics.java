package io.ottla.broker.queue;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.HiddenOffsets;
import io.ottla.broker.records.fetch.OffsetLookup;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A queue's topic and its dead-letter topic in memory, with the operations that a queue coordinator uses. */
public final class SimTopics implements RecordGateway {
  public static final String WORK = "work";
  public static final String DEAD = "dead";

  /** Executes the produce requests for dead letters. */
  public Function<ProduceCommand, RecordResult> producer = this::store;
  /** Returns the error with which a read fails at an offset, or null. */
  ReadFault readFault = ReadFault.NONE;
  int failedReads;
  private final Map<String, Partition> partitions = new HashMap<>();
  private final List<CompletableFuture<Object>> readers = new ArrayList<>();

  interface ReadFault {
    ReadFault NONE = (_, _, _) -> null;

    @Nullable
    ErrorCode at(String topic, int partition, long offset);
  }

  private static final class Partition {
    final NavigableMap<Long, Record> records = new TreeMap<>();
    final NavigableSet<Long> hidden = new TreeSet<>();
    final Map<ProduceGuard.Identity, RecordResult> keys = new HashMap<>();
    long start;
    long end;

    long append(long timestamp, byte @Nullable [] key, List<Header> headers) {
      records.put(end, new Record(end, timestamp, key, new byte[10], headers));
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
    return appendKeyed(partition, null, headers);
  }

  public long appendKeyed(int partition, byte @Nullable [] key, Header... headers) {
    long offset = partition(WORK, partition).append(0, key, List.of(headers));
    readers.forEach(reader -> reader.complete(true));
    readers.clear();
    return offset;
  }

  /** Appends a record's content to any topic, and returns it with its offset. */
  Record append(String topic, int number, Record content) {
    Partition partition = partition(topic, number);
    Record record = new Record(partition.end++, content.timestamp(), content.key(), content.value(), content.headers());
    partition.records.put(record.offset(), record);
    readers.forEach(reader -> reader.complete(true));
    readers.clear();
    return record;
  }

  List<Record> records(String topic, int number) {
    return List.copyOf(partition(topic, number).records.values());
  }

  /** Removes the records below an offset, as retention does. */
  void trim(String topic, int number, long offset) {
    Partition partition = partition(topic, number);
    partition.start = Math.max(partition.start, offset);
    partition.records.headMap(offset).clear();
  }

  /** Removes a record from the queue's topic, as compaction does. */
  public void remove(int partition, long offset) {
    partition(WORK, partition).records.remove(offset);
  }

  /** Turns a record of the queue's topic into a transaction marker. */
  public void hide(int partition, long offset) {
    remove(partition, offset);
    partition(WORK, partition).hidden.add(offset);
  }

  /** As in a real cluster, each partition detects only the retries of its own records. */
  private RecordResult store(ProduceCommand command) {
    ProducerRecord letter = command.records().getFirst();
    long timestamp = Objects.requireNonNull(letter.timestamp());
    int number = Objects.requireNonNullElse(letter.partition(), 0);
    Record record = new Record(0, timestamp, letter.key(), letter.value(), letter.headers());
    return partition(command.topic(), number).keys.computeIfAbsent(Objects.requireNonNull(command.guard()).identity(),
        _ -> new RecordResult.Written(number, append(command.topic(), number, record).offset(), timestamp));
  }

  /** Ends the window of all idempotency keys. */
  void forgetKeys() {
    partitions.values().forEach(partition -> partition.keys.clear());
  }

  private @Nullable OttlaException failure(String topic, int partition, long offset) {
    ErrorCode error = offset < partition(topic, partition).start ? null : readFault.at(topic, partition, offset);
    failedReads += error == null ? 0 : 1;
    return error == null ? null : error.exception("The records are in tiered storage.");
  }

  /** Reads up to the first unreadable record. */
  private List<Record> readable(String topic, int number, long from, int maxRecords) {
    return partition(topic, number).read(from, maxRecords).stream()
        .takeWhile(record -> readFault.at(topic, number, record.offset()) == null).toList();
  }

  @Override
  public boolean isWritten(String topic, ProduceGuard.IdempotencyKey key) {
    return partitions.values().stream().anyMatch(partition -> partition.keys.containsKey(key));
  }

  @Override
  public List<RecordResult> produce(ProduceCommand command, HeldMemory memory) {
    return List.of(producer.apply(command));
  }

  @Override
  public ReadResult read(ReadCommand command, HeldMemory memory) {
    Partition partition = partition(command.topic(), command.partition());
    long from = ((OffsetSpec.At) command.from()).offset();
    OttlaException failure = failure(command.topic(), command.partition(), from);
    if (failure != null) {
      throw failure;
    }
    List<Record> found = readable(command.topic(), command.partition(), from, command.maxRecords());
    return new ReadResult(found, partition.after(from, found), new PartitionOffsets(partition.start, partition.end),
        Objects.requireNonNull(command.topicId()));
  }

  @Override
  public TopicReadResult readNow(TopicReadCommand command, HeldMemory memory) {
    List<PartitionRecords> records = new ArrayList<>();
    List<ReadPosition> next = new ArrayList<>();
    HiddenOffsets hidden = new HiddenOffsets();
    SequencedMap<Integer, OttlaException> failures = new LinkedHashMap<>();
    int left = command.maxRecords();
    for (ReadPosition position : command.positions()) {
      Partition partition = partition(command.topic(), position.partition());
      long from = ((OffsetSpec.At) position.from()).offset();
      if (from < partition.start) {
        return new TopicReadResult(Objects.requireNonNull(command.topicId()), List.of(),
            List.of(new ReadPosition(position.partition(), new OffsetSpec.At(partition.start))), List.of(),
            ErrorCode.OFFSET_TRIMMED.exception("Offset " + from + " was removed."));
      }
      OttlaException failure = failure(command.topic(), position.partition(), from);
      if (failure != null) {
        failures.put(position.partition(), failure);
        next.add(position);
        continue;
      }
      List<Record> found = readable(command.topic(), position.partition(), from, left);
      left -= found.size();
      partition.hidden.tailSet(from).forEach(offset -> hidden.add(position.partition(), offset, offset + 1));
      records.add(new PartitionRecords(position.partition(), found));
      next.add(new ReadPosition(position.partition(), new OffsetSpec.At(partition.after(from, found))));
    }
    if (!failures.isEmpty() && failures.size() == command.positions().size()) {
      throw failures.firstEntry().getValue();
    }
    List<Integer> unavailable = List.copyOf(failures.keySet());
    failures.values().removeIf(failure -> !failure.code().isRemoteFailure());
    return new TopicReadResult(Objects.requireNonNull(command.topicId()), records, next, unavailable, null, hidden,
        failures);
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
    return new PartitionOffsets(partition(topic, number).start, partition(topic, number).end);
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
  public long deleteRecords(String topic, int partition, long offset, @Nullable UUID topicId) {
    throw new UnsupportedOperationException();
  }
}
