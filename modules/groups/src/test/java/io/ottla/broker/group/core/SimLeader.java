package io.ottla.broker.group.core;

import io.ottla.broker.group.FakeOffsetsTopic;
import io.ottla.broker.group.SimGroupRuntime;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A simulated leader of the offsets partition in one epoch: its log, and the production runtime on top of it. */
final class SimLeader implements Leadership {
  private record CommitWait(long offset, CompletableFuture<Boolean> result) {}

  private final GroupSim sim;
  private final int epoch;
  private final int start;
  private final List<Record> log;
  private final Queue<CommitWait> waits = new ArrayDeque<>();
  private final SimGroupRuntime runtime;
  private long highWatermark;
  private boolean over;

  /** @param inherited the records of the earlier leaders that this replica has */
  SimLeader(GroupSim sim, int epoch, List<Record> inherited, long highWatermark, GroupSim.Contexts contexts) {
    this.sim = sim;
    this.epoch = epoch;
    this.start = inherited.size();
    this.log = new ArrayList<>(inherited);
    this.highWatermark = highWatermark;
    this.runtime = new SimGroupRuntime(new FakeOffsetsTopic(1, _ -> !over, _ -> this), sim::after, sim::now,
        stateLog -> new GroupCoordinator(contexts.make(start, stateLog, GroupSim.SETTINGS)));
  }

  SimGroupRuntime runtime() {
    return runtime;
  }

  List<Record> log() {
    return log;
  }

  boolean isOver() {
    return over;
  }

  @Override
  public int epoch() {
    return epoch;
  }

  @Override
  public long start() {
    return start;
  }

  /** Blocks like a slow disk: the simulation continues between two pages, so requests arrive during the load. */
  @Override
  public void replay(Consumer<Record> reader) {
    Random random = sim.random();
    sim.runFor(random.nextInt(100));
    for (int next = 0; next < start;) {
      requireLeader();
      int end = Math.min(start, next + 1 + random.nextInt(200));
      List<Record> page = List.copyOf(log.subList(next, end));
      sim.guarded(() -> page.forEach(reader));
      next = end;
      if (next < start) {
        sim.runFor(random.nextInt(10));
      }
    }
  }

  @Override
  public long append(ByteBuffer batch) {
    requireLeader();
    RecordBatches.visit(batch, 0, Long.MAX_VALUE, RecordMemory.UNLIMITED,
        one -> log.add(new Record(log.size(), one.timestamp(), one.key(), one.value(), one.headers())));
    return log.size();
  }

  private void requireLeader() {
    if (over) {
      throw ErrorCode.NOT_LEADER.exception("Leader epoch " + epoch + " has ended.");
    }
  }

  @Override
  public long highWatermark() {
    return highWatermark;
  }

  @Override
  public CompletableFuture<Boolean> committed(long offset) {
    if (over || offset == 0 || sim.respondsBeforeCommit()) {
      return CompletableFuture.completedFuture(!over);
    }
    CommitWait wait = new CommitWait(offset, new CompletableFuture<>());
    waits.add(wait);
    advance(highWatermark);
    return wait.result();
  }

  /** A deposed leader trusts its lease until it learns of its successor. */
  @Override
  public boolean isCertain() {
    return !over;
  }

  /** Completes the waits in the order of the requests, because each response is checked against the earlier ones. */
  void advance(long newHighWatermark) {
    highWatermark = newHighWatermark;
    while (!waits.isEmpty() && waits.element().offset() <= highWatermark) {
      waits.remove().result().complete(true);
    }
  }

  /** Ends the leadership. The outcome of all waits is unknown, and the runtime closes the coordinator. */
  void end() {
    over = true;
    while (!waits.isEmpty()) {
      waits.remove().result().complete(false);
    }
    runtime.round();
  }
}
