package io.ottla.broker.coordinator;

import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A leadership whose records are committed only when the test says so. */
public final class ManualLeadership implements Leadership {
  private record Wait(long offset, CompletableFuture<Boolean> result) {}

  public final List<Record> log;
  boolean certain = true;
  @Nullable
  ErrorCode appendFailure;
  public Runnable beforeReplay = () -> {};
  private final int epoch;
  private final long start;
  private final List<Wait> waits = new ArrayList<>();
  private long highWatermark;

  public ManualLeadership(int epoch, List<Record> log) {
    this.epoch = epoch;
    this.log = log;
    this.start = log.size();
    this.highWatermark = start;
  }

  public void commit(long offset) {
    highWatermark = offset;
    List.copyOf(waits).stream().filter(wait -> wait.offset() <= offset).forEach(wait -> wait.result().complete(true));
  }

  /** Ends all waits with an unknown outcome. */
  public void failWaits() {
    List.copyOf(waits).forEach(wait -> wait.result().complete(false));
  }

  @Override
  public int epoch() {
    return epoch;
  }

  @Override
  public long start() {
    return start;
  }

  @Override
  public void replay(Consumer<Record> reader) {
    beforeReplay.run();
    List.copyOf(log.subList(0, (int) start)).forEach(reader);
  }

  @Override
  public long append(ByteBuffer batch) {
    if (appendFailure != null) {
      throw appendFailure.exception("The append has failed.");
    }
    RecordBatches.visit(batch, 0, Long.MAX_VALUE, RecordMemory.UNLIMITED,
        one -> log.add(new Record(log.size(), one.timestamp(), one.key(), one.value(), one.headers())));
    return log.size();
  }

  @Override
  public long highWatermark() {
    return highWatermark;
  }

  @Override
  public CompletableFuture<Boolean> committed(long offset) {
    if (offset <= highWatermark) {
      return CompletableFuture.completedFuture(true);
    }
    waits.add(new Wait(offset, new CompletableFuture<>()));
    return waits.getLast().result();
  }

  @Override
  public boolean isCertain() {
    return certain;
  }
}
