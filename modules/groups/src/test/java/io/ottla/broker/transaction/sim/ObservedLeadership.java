package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.transaction.core.StoredTransactions;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The leadership of a transaction coordinator. It observes the coordinator's records, and injects bugs. */
final class ObservedLeadership implements Leadership {
  /** The id of the request that the coordinator is executing, or null. */
  @Nullable
  String serving;

  private final World world;
  private final Leadership actual;
  private final Listener listener;
  /** The end offset of the last record that a request or a decision has appended for each id. */
  private final Map<String, Long> offsets = new HashMap<>();
  private long endOffset;

  interface Listener {
    void onLoad(ObservedLeadership leadership);

    /** @param committed tests whether the decision is really committed */
    void onDecision(TransactionMarker marker, BooleanSupplier committed);
  }

  ObservedLeadership(World world, Leadership actual, Listener listener) {
    this.world = world;
    this.actual = actual;
    this.listener = listener;
    this.endOffset = actual.start();
  }

  @Override
  public int epoch() {
    return actual.epoch();
  }

  @Override
  public long start() {
    return actual.start();
  }

  @Override
  public void replay(Consumer<Record> reader) {
    listener.onLoad(this);
    actual.replay(reader);
  }

  @Override
  public long append(ByteBuffer batch) {
    List<Record> records = recordsOf(batch);
    if (world.has(Bug.COORDINATOR_TRUSTS_ITS_LEASE) && isConfirmation(records) && isCertain()) {
      return endOffset;
    }
    long end = actual.append(batch);
    endOffset = end;
    Record last = records.getLast(); // the deferred completions precede an operation's own record
    if (last.value() != null) {
      StateRecord record = new StateRecord(Objects.requireNonNull(last.key()), last.value());
      TransactionMarker marker = StoredTransactions.markerOf(record, epoch());
      if (marker != null || serving != null) {
        offsets.put(StoredTransactions.idOf(record), end);
      }
      if (marker != null) {
        listener.onDecision(marker, () -> actual.committed(end).getNow(false));
      }
    } else if (serving != null) {
      offsets.put(serving, end);
    }
    return end;
  }

  private static List<Record> recordsOf(ByteBuffer batch) {
    List<Record> records = new ArrayList<>();
    RecordBatches.visit(batch.duplicate(), 0, Long.MAX_VALUE, RecordMemory.UNLIMITED, one -> records.add(one.record()));
    return records;
  }

  /** No id expires during a run, so only a confirmation has a tombstone. */
  private static boolean isConfirmation(List<Record> records) {
    return records.getFirst().value() == null;
  }

  @Override
  public long highWatermark() {
    return actual.highWatermark();
  }

  @Override
  public CompletableFuture<Boolean> committed(long offset) {
    if (world.has(Bug.DECISION_ACKNOWLEDGED_BEFORE_COMMIT)) {
      return CompletableFuture.completedFuture(true);
    }
    // Without its confirmation, a result depends only on the record of its id.
    return actual.committed(world.has(Bug.COORDINATOR_TRUSTS_ITS_LEASE) && serving != null
        ? Math.min(offset, offsets.getOrDefault(serving, start()))
        : offset);
  }

  @Override
  public boolean isCertain() {
    return actual.isCertain();
  }

  /** A leadership that lacks the last records of its log, confirms nothing, and cannot append yet. */
  record PartlyLoaded(Leadership actual, int missingRecords) implements Leadership {
    @Override
    public int epoch() {
      return actual.epoch();
    }

    @Override
    public long start() {
      return actual.start();
    }

    @Override
    public void replay(Consumer<Record> reader) {
      List<Record> records = new ArrayList<>();
      actual.replay(records::add);
      records.subList(0, Math.max(0, records.size() - missingRecords)).forEach(reader);
    }

    @Override
    public long append(ByteBuffer batch) {
      if (isConfirmation(recordsOf(batch))) {
        return start();
      }
      throw ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.exception("The coordinator is loading.");
    }

    @Override
    public long highWatermark() {
      return actual.highWatermark();
    }

    @Override
    public CompletableFuture<Boolean> committed(long offset) {
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public boolean isCertain() {
      return true;
    }
  }

  PartlyLoaded partlyLoaded() {
    return new PartlyLoaded(actual, world.random.nextInt(15));
  }
}
