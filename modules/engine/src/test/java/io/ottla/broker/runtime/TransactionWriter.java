package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.Isolation;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.TransactionMarker;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Writes transactions to a partition of a real leader, and keeps a model of what consumers must see. The value of each
 * record is its offset, and its timestamp is {@link #TIME} plus its offset.
 */
public final class TransactionWriter {
  public static final long TIME = System.currentTimeMillis();
  private static final long TIMEOUT_MS = 60_000;

  private final ReplicaManager manager;
  private final TopicIdPartition id;
  private final NavigableSet<Long> records = new TreeSet<>();
  private final Set<Long> aborted = new HashSet<>();
  private final Map<Long, List<Long>> open = new HashMap<>();
  private final Map<Long, Integer> sequences = new HashMap<>();
  private long serial;
  private long end;

  TransactionWriter(ReplicaManager manager, TopicIdPartition id) {
    this.manager = manager;
    this.id = id;
  }

  /** Appends a batch outside any transaction. */
  public TransactionWriter plain(int count) {
    return append(new BatchBuilder(0), count);
  }

  /** Appends a batch to the producer's transaction. All transactions of a producer have the same epoch. */
  public TransactionWriter send(long producer, int count) {
    BatchBuilder builder = new BatchBuilder(0);
    builder.producer(producer, (short) 0, sequences.merge(producer, count, Integer::sum) - count);
    builder.transactional();
    LongStream.range(end, end + count).forEach(open.computeIfAbsent(producer, _ -> new ArrayList<>())::add);
    return append(builder, count);
  }

  private TransactionWriter append(BatchBuilder builder, int count) {
    for (int i = 0; i < count; i++, end++) {
      builder.add(TIME + end, null, Long.toString(end).getBytes(StandardCharsets.UTF_8), List.of());
      records.add(end);
    }
    assertThat(manager.append(id, builder.build(), -1, TIMEOUT_MS).join()).isInstanceOf(AppendOutcome.Ok.class);
    return this;
  }

  public TransactionWriter commit(long producer) {
    open.remove(producer);
    return mark(producer, true);
  }

  public TransactionWriter abort(long producer) {
    aborted.addAll(Objects.requireNonNullElse(open.remove(producer), List.of()));
    return mark(producer, false);
  }

  private TransactionWriter mark(long producer, boolean commit) {
    TransactionMarker marker = new TransactionMarker(producer, (short) 0, 0, ++serial, commit);
    CompletableFuture<AppendOutcome> appended =
        direct().appendMarker(marker, direct().beginVerification(marker), TIMEOUT_MS);
    direct().flush();
    assertThat(appended.join()).isInstanceOf(AppendOutcome.Ok.class);
    end++;
    return this;
  }

  public DirectPartition direct() {
    return Objects.requireNonNull(manager.direct(id));
  }

  /** Returns the number of reads that wait at the leader. */
  public int waitingReads() {
    return manager.waitingReads();
  }

  /** Returns the end of the readable offsets. */
  public long end(Isolation isolation) {
    return isolation == Isolation.READ_UNCOMMITTED ? end
        : open.values().stream().mapToLong(List::getFirst).min().orElse(end);
  }

  /** Returns the offsets of the records that a consumer must receive from an offset on. */
  public List<Long> visible(long from, Isolation isolation) {
    return records.tailSet(from).stream().filter(offset -> offset < end(isolation))
        .filter(offset -> isolation == Isolation.READ_UNCOMMITTED || !aborted.contains(offset)).toList();
  }
}
