package io.ottla.broker.coordinator;

import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A partition in memory. All is committed at once, unless a test holds it back. */
public final class FakeLeadership implements Leadership {
  final List<Record> log;
  private final int epoch;
  private final long start;
  private final List<CompletableFuture<Boolean>> held = new ArrayList<>();
  public boolean hold;
  public boolean over;
  public boolean certain = true;
  public Runnable beforeReplay = () -> {};

  public FakeLeadership(int epoch, List<Record> log) {
    this(epoch, new ArrayList<>(log), log.size());
  }

  private FakeLeadership(int epoch, List<Record> sharedLog, long start) {
    this.epoch = epoch;
    this.log = sharedLog;
    this.start = start;
  }

  /** The same leadership on the same log, starting at the current end. */
  public FakeLeadership atEnd() {
    return new FakeLeadership(epoch, log, log.size());
  }

  /** Another broker leads from now on. */
  public FakeLeadership next() {
    over = true;
    held.forEach(one -> one.complete(false));
    return new FakeLeadership(epoch + 1, log);
  }

  /** The same leadership, asked for again. */
  public FakeLeadership again() {
    return new FakeLeadership(epoch, log);
  }

  public void release() {
    hold = false;
    List<CompletableFuture<Boolean>> all = List.copyOf(held);
    held.clear();
    all.forEach(one -> one.complete(true));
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
    log.subList(0, (int) start).forEach(reader);
  }

  @Override
  public long append(ByteBuffer batch) {
    if (over) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "over");
    }
    RecordBatches.visit(batch, 0, Long.MAX_VALUE, RecordMemory.UNLIMITED,
        one -> log.add(new Record(log.size(), one.timestamp(), one.key(), one.value(), one.headers())));
    return log.size();
  }

  @Override
  public long highWatermark() {
    return log.size();
  }

  @Override
  public CompletableFuture<Boolean> committed(long offset) {
    if (!hold || offset == 0) {
      return CompletableFuture.completedFuture(!over);
    }
    CompletableFuture<Boolean> wait = new CompletableFuture<>();
    held.add(wait);
    return wait;
  }

  @Override
  public boolean isCertain() {
    return certain;
  }
}
