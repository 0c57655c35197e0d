package io.ottla.broker.queue;

import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A replicated partition of the queue state topic, whose high watermark advances only when a test commits. */
public final class SimStateLog {
  private record Wait(long offset, CompletableFuture<Boolean> result) {}

  final List<Record> records = new ArrayList<>();
  /** Runs when a wait for a commit starts. A test of a blocking request ends the wait here. */
  public Runnable onWait = () -> {};
  Runnable onReplay = () -> {};
  /** Whether the next append is stored but reports an unknown outcome. */
  public boolean failsNextAppend;
  /** An injection point for bugs: whether a wait ends without the commit. */
  public BooleanSupplier skipsWait = () -> false;
  /** An injection point for bugs: the order in which the records of a batch are stored. */
  public UnaryOperator<List<Record>> order = batch -> batch;
  private final List<Wait> waits = new ArrayList<>();
  private int epoch;
  private int committed;

  /** Returns the number of records that are not committed. */
  public int uncommitted() {
    return records.size() - committed;
  }

  public void commit(int count) {
    committed += count;
    List<Wait> due = waits.stream().filter(wait -> wait.offset() <= committed).toList();
    waits.removeAll(due);
    due.forEach(wait -> wait.result().complete(true));
  }

  public void commitAll() {
    commit(uncommitted());
  }

  /** Ends all waits with an unknown outcome, as a timeout does. */
  public void failWaits() {
    List<Wait> all = List.copyOf(waits);
    waits.clear();
    all.forEach(wait -> wait.result().complete(false));
  }

  /** Starts the next leader epoch, whose leader lacks this many of the uncommitted records. */
  void elect(int lost) {
    epoch++;
    records.subList(records.size() - lost, records.size()).clear();
    failWaits();
  }

  Leadership lead() {
    return new Handle(epoch, records.size());
  }

  private final class Handle implements Leadership {
    private final int leaderEpoch;
    private final int start;

    Handle(int leaderEpoch, int start) {
      this.leaderEpoch = leaderEpoch;
      this.start = start;
    }

    @Override
    public int epoch() {
      return leaderEpoch;
    }

    @Override
    public long start() {
      return start;
    }

    @Override
    public void replay(Consumer<Record> reader) {
      onReplay.run();
      records.subList(0, start).forEach(reader);
    }

    @Override
    public long append(ByteBuffer batch) {
      if (!isCertain()) {
        throw ErrorCode.NOT_LEADER.exception("The leader epoch has ended.");
      }
      List<Record> appended = new ArrayList<>();
      RecordBatches.visit(batch, 0, Long.MAX_VALUE, RecordMemory.UNLIMITED,
          one -> appended.add(new Record(0, one.timestamp(), one.key(), one.value(), one.headers())));
      records.addAll(order.apply(appended));
      if (failsNextAppend) {
        failsNextAppend = false;
        throw ErrorCode.INDETERMINATE.exception("The append has failed.");
      }
      return records.size();
    }

    @Override
    public long highWatermark() {
      return committed;
    }

    @Override
    public CompletableFuture<Boolean> committed(long offset) {
      if (!isCertain() || offset <= committed || skipsWait.getAsBoolean()) {
        return CompletableFuture.completedFuture(isCertain());
      }
      Wait wait = new Wait(offset, new CompletableFuture<>());
      waits.add(wait);
      onWait.run();
      return wait.result();
    }

    @Override
    public boolean isCertain() {
      return leaderEpoch == epoch;
    }
  }
}
