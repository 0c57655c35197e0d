package io.ottla.broker.records;

import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerStates;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.Compression;
import io.ottla.common.record.LeaderTime;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordsRejectedException;
import io.ottla.common.record.TransactionMarker;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Partition logs in memory behind the port: appends are counted, held back, refused or lost as a test asks. */
public class FakePartitions implements PartitionService {
  public final Map<TopicIdPartition, List<Record>> logs = new HashMap<>();
  public final List<Integer> batchSizes = new ArrayList<>();
  public final List<String> transactionalIds = new ArrayList<>();
  final List<Compression> compressions = new ArrayList<>();
  final Map<TopicIdPartition, ProducerStates> producers = new HashMap<>();
  public final Queue<AppendOutcome.Failed> refusals = new ArrayDeque<>();
  /** Instead of acknowledging, answers like this after the append. */
  public final Queue<AppendOutcome.Failed> lostAnswers = new ArrayDeque<>();
  /** Never answers, though it appends. */
  volatile boolean silent;
  final List<Runnable> held = new ArrayList<>();
  boolean hold;
  public long nowMs = 1_000_000;
  AppendLimits limits = new AppendLimits(10_000_000, 3_600_000);
  /** Below this offset a read finds nothing but the traces of compaction. */
  volatile long vacantBelow = -1;
  public volatile boolean down;
  public volatile long logStart;
  /** Lets nobody read many partitions. */
  public volatile boolean forbidden;
  /** Answers no read of many partitions. */
  public volatile boolean frozen;
  public final AtomicInteger calls = new AtomicInteger();
  @Nullable
  String poison;

  @Override
  public synchronized CompletableFuture<AppendOutcome> append(TopicIdPartition partition, ByteBuffer batch, int acks,
      long timeoutMs) {
    AppendOutcome.Failed refusal = down
        ? new AppendOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, "down")
        : refusals.poll();
    if (refusal != null) {
      return CompletableFuture.completedFuture(refusal);
    }
    try {
      BatchValidator.checkForAppend(batch, batch.position(), batch.limit(), limits, nowMs);
    } catch (RecordsRejectedException e) {
      return CompletableFuture.completedFuture(new AppendOutcome.Failed(e.code(), e.getMessage(), e.records()));
    }
    RecordBatch parsed = RecordBatches.verified(LeaderTime.fill(batch, nowMs)).getFirst();
    List<Record> records = new ArrayList<>();
    parsed.forEach(records::add);
    if (poison != null && records.stream().anyMatch(r -> poison.equals(text(r.value())))) {
      return CompletableFuture.completedFuture(new AppendOutcome.Failed(ErrorCode.CORRUPT_BATCH, "poison"));
    }
    List<Record> log = logs.computeIfAbsent(partition, key -> new ArrayList<>());
    long base = log.size();
    ProducerStates known = producers.getOrDefault(partition, ProducerStates.EMPTY);
    ProducerBatch duplicate = known.duplicateOf(batch, batch.position());
    if (duplicate != null) {
      return CompletableFuture.completedFuture(new AppendOutcome.Ok(duplicate.firstOffset(), 0, 0,
          new AssignedTimestamp(log.get((int) duplicate.firstOffset()).timestamp(), false)));
    }
    try {
      known.check(batch);
    } catch (OttlaException e) {
      return CompletableFuture.completedFuture(new AppendOutcome.Failed(e.code(), e.getMessage()));
    }
    BatchFormat.stamp(batch, batch.position(), base, 0);
    producers.put(partition, known.after(batch));
    for (Record record : records) {
      log.add(new Record(log.size(), record.timestamp(), record.key(), record.value(), record.headers()));
    }
    batchSizes.add(records.size());
    compressions.add(parsed.compression());
    AppendOutcome.Failed lost = lostAnswers.poll();
    if (lost != null) {
      return CompletableFuture.completedFuture(lost);
    }
    CompletableFuture<AppendOutcome> answer = new CompletableFuture<>();
    if (silent) {
      return answer;
    }
    AssignedTimestamp time = LeaderTime.isMissing(batch, batch.position()) ? new AssignedTimestamp(nowMs, false) : null;
    Runnable acknowledge = () -> answer.complete(new AppendOutcome.Ok(base, 0, 0, time));
    if (hold) {
      held.add(acknowledge);
      notifyAll();
    } else {
      acknowledge.run();
    }
    return answer;
  }

  @Override
  public synchronized CompletableFuture<AppendOutcome> appendTransactional(TopicIdPartition partition,
      String transactionalId, ByteBuffer batch, long timeoutMs) {
    transactionalIds.add(transactionalId);
    return append(partition, batch, -1, timeoutMs);
  }

  /** Ends a transaction in the producer state. A record without a key or a value takes the marker's offset. */
  public synchronized void appendMarker(TopicIdPartition partition, TransactionMarker marker) {
    List<Record> log = logs.computeIfAbsent(partition, _ -> new ArrayList<>());
    ByteBuffer batch = marker.toBatch(nowMs);
    BatchFormat.stamp(batch, batch.position(), log.size(), 0);
    producers.put(partition, producers.getOrDefault(partition, ProducerStates.EMPTY).after(batch));
    log.add(new Record(log.size(), nowMs, null, null, List.of()));
  }

  /** Takes over what another leader has, as a follower does. */
  synchronized void follow(FakePartitions leader) {
    synchronized (leader) {
      logs.clear();
      leader.logs.forEach((partition, log) -> logs.put(partition, new ArrayList<>(log)));
      producers.clear();
      producers.putAll(leader.producers);
    }
  }

  /** Blocks until that many appends are held back. */
  synchronized void awaitHeld(int count) throws InterruptedException {
    while (held.size() < count) {
      wait();
    }
  }

  void release() {
    List<Runnable> now;
    synchronized (this) {
      hold = false;
      now = List.copyOf(held);
      held.clear();
    }
    now.forEach(Runnable::run);
  }

  @Override
  public synchronized CompletableFuture<ReadOutcome> read(TopicIdPartition partition, OffsetSpec from,
      Isolation isolation, int maxBytes,
      int minBytes, long maxWaitMs, HeldMemory memory) {
    long end = Math.max(vacantBelow, logs.getOrDefault(partition, List.of()).size());
    long offset = switch (from) {
      case OffsetSpec.At at -> at.offset();
      case OffsetSpec.Earliest _ -> logStart;
      default -> end;
    };
    if (offset < vacantBelow) {
      return CompletableFuture.completedFuture(
          new ReadOutcome.Ok(offset, BatchCleaning.vacancy(offset, Math.min(offset + 1, vacantBelow - 1), 0), end, 0,
              0));
    }
    if (offset < logStart) {
      return CompletableFuture.completedFuture(new ReadOutcome.Failed(ErrorCode.OFFSET_TRIMMED, "removed"));
    }
    return CompletableFuture.completedFuture(offset > end
        ? new ReadOutcome.Failed(ErrorCode.OFFSET_OUT_OF_RANGE, "beyond the end")
        : new ReadOutcome.Ok(offset, batches(partition, offset, maxBytes), end, logStart, 0));
  }

  /** A batch for each record, as a leader has them after small appends. */
  private ByteBuffer batches(TopicIdPartition partition, long from, int maxBytes) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    List<Record> log = logs.getOrDefault(partition, List.of());
    for (Record record : log.subList((int) Math.min(from, log.size()), log.size())) {
      BatchBuilder builder = new BatchBuilder(128);
      builder.add(record.timestamp(), record.key(), record.value(), record.headers());
      ByteBuffer batch = builder.build();
      if (bytes.size() > 0 && bytes.size() + batch.remaining() > maxBytes) {
        break;
      }
      BatchFormat.stamp(batch, 0, record.offset(), 0);
      byte[] whole = new byte[batch.remaining()];
      batch.get(whole);
      bytes.writeBytes(whole);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  @Override
  public CompletableFuture<List<ReadOutcome>> readMany(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      int maxBytes,
      HeldMemory memory) {
    calls.incrementAndGet();
    if (forbidden) {
      return CompletableFuture.completedFuture(positions.stream()
          .<ReadOutcome>map(_ -> new ReadOutcome.Failed(ErrorCode.NOT_AUTHORIZED, "forbidden")).toList());
    }
    return frozen ? new CompletableFuture<>()
        : PartitionService.super.readMany(topicId, positions, isolation, maxBytes, memory);
  }

  @Override
  public synchronized long deleteRecords(TopicIdPartition partition, long offset) {
    AppendOutcome.Failed refusal = refusals.poll();
    if (refusal != null) {
      throw new OttlaException(refusal.code(), refusal.message());
    }
    if (offset > logs.getOrDefault(partition, List.of()).size()) {
      throw new OttlaException(ErrorCode.OFFSET_OUT_OF_RANGE, "beyond the end");
    }
    logStart = Math.max(logStart, offset);
    return logStart;
  }

  public static @Nullable String text(byte @Nullable [] bytes) {
    return bytes == null ? null : new String(bytes, java.nio.charset.StandardCharsets.UTF_8);
  }
}
