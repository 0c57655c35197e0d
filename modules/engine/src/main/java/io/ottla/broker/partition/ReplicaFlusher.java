package io.ottla.broker.partition;

import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.ReplicaInvariantException;

/** Requests and runs the flushes of a {@link LocalReplica}, and completes the requests that wait for them. */
public final class ReplicaFlusher {
  private final LocalReplica replica;
  private final PartitionLog log;
  private final LogDir dir;
  private final PartitionContext context;
  private final UnflushedAge unflushed;

  ReplicaFlusher(LocalReplica replica, PartitionLog log, LogDir dir, PartitionContext context) {
    this.replica = replica;
    this.log = log;
    this.dir = dir;
    this.context = context;
    this.unflushed = new UnflushedAge(log);
  }

  /** Flushes the log's segment and completes the requests that waited for the flush. */
  public void flush() {
    flushAndComplete(() -> {
      long durable = log.durableOffset();
      long startNanos = System.nanoTime();
      if (log.flush() > durable) {
        dir.offsetsMoved();
        recordFlushTime(System.nanoTime() - startNanos);
      }
    });
  }

  void recordFlushTime(long nanos) {
    dir.flushLoop().recordFlushTime(nanos);
    context.observer().flushed(dir.name(), nanos);
  }

  /** Completes the requests whose appends the journal has made durable. */
  void onDurable() {
    flushAndComplete(dir::offsetsMoved);
  }

  private void flushAndComplete(Runnable flush) {
    if (!replica.serves()) {
      return;
    }
    try {
      flush.run();
      boolean leads = replica.lock().call(() -> {
        LeaderReplica leader = replica.leader();
        if (leader == null) {
          replica.releaseLastAppend();
        } else {
          leader.onFlushed();
          replica.settle();
        }
        return leader != null;
      });
      if (!leads) {
        replica.following().report();
      }
    } catch (LogFailedException e) {
      replica.failed(e);
    } catch (ReplicaInvariantException e) {
      context.fatal().accept(e);
    } catch (LogClosedException e) {
      // No request waits for this flush any more.
    }
  }

  /** Requests a flush after an append if acknowledgements wait for one, or if {@code flush.messages} is reached. */
  public void flushIfDue() {
    if (context.flushBeforeAck() || log.isFlushDue()) {
      context.flusher().accept(replica);
    }
  }

  /** Requests a flush if {@code flush.ms} has elapsed and acknowledgements do not wait for flushes. */
  public void flushIfOld() {
    if (!context.flushBeforeAck() && replica.serves() && unflushed.isFlushDue(context.clock().millis())) {
      context.flusher().accept(replica);
    }
  }
}
