package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scatter-gather for the guarded appends and lookups of one request. The {@link BatchSender} sends the attempts, so
 * that they share socket writes and disk flushes with other requests. The request's thread sleeps until all responses
 * have arrived, and handles timeouts and retries.
 */
public final class GuardedCalls {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedCalls.class);
  /** How often the attempts in flight are checked for a timeout or a leader change. */
  private static final long CHECK_MS = 25;

  private final LeaderRouter router;
  private final BatchSender sender;
  private long deadlineMs;
  private final Thread thread = Thread.currentThread();
  private final Queue<GuardedCall> calls = new ArrayDeque<>();
  private final AtomicInteger inFlight = new AtomicInteger();

  public GuardedCalls(LeaderRouter router, BatchSender sender, long deadlineMs) {
    this.router = router;
    this.sender = sender;
    this.deadlineMs = deadlineMs;
  }

  /** Adds a call for {@link #run}. A call's listener may add further calls. */
  public void add(GuardedCall call) {
    calls.add(call);
  }

  /** Ends each call with the outcome of its current or next attempt. */
  public void stopRetrying() {
    deadlineMs = Math.min(deadlineMs, router.nowMs());
  }

  /** Like {@link #run()}, and runs a task while the first attempts are in flight. */
  public void run(Runnable meanwhile) {
    sendDue();
    meanwhile.run();
    LockSupport.unpark(thread); // a task that blocks can consume the wake-up of an outcome
    run();
  }

  /** Blocks until all calls have ended. */
  public void run() {
    while (!calls.isEmpty()) {
      if (thread.isInterrupted()) {
        calls.remove().abandon();
        continue;
      }
      long waitMs = sendDue();
      LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(waitMs));
      long nowMs = router.nowMs();
      for (int left = calls.size(); left > 0; left--) {
        GuardedCall call = calls.remove();
        if (!call.poll(nowMs, deadlineMs)) {
          calls.add(call);
        }
      }
    }
  }

  /** Starts the attempts that are due, and returns how long the thread may sleep. */
  private long sendDue() {
    long nowMs = router.nowMs();
    long wakeAtMs = nowMs + CHECK_MS;
    boolean sent = false;
    for (GuardedCall call : calls) {
      if (call.dueAtMs() <= nowMs) {
        send(call);
        sent = true;
      }
      wakeAtMs = Math.min(wakeAtMs, call.dueAtMs());
    }
    if (sent) {
      sender.wakeUp();
    }
    return wakeAtMs - nowMs;
  }

  private void send(GuardedCall call) {
    AppendAttempt<GuardedOutcome> attempt = call.nextAttempt(router, deadlineMs);
    inFlight.incrementAndGet();
    attempt.outcome().thenAccept(outcome -> {
      if (inFlight.decrementAndGet() == 0 || call.isUrgent(outcome)) {
        LockSupport.unpark(thread);
      }
    });
    Runnable send = () -> send(call, attempt);
    if (call.bytes() >= EventLoop.MAX_BYTES) {
      NodeThreads.startVirtual("ottla-produce", send);
    } else {
      sender.scheduleInGroup(call.partition(), call.bytes(), send);
    }
  }

  private void send(GuardedCall call, AppendAttempt<GuardedOutcome> attempt) {
    if (attempt.outcome().isDone()) {
      return; // the attempt has timed out in the queue
    }
    sender.batchStarted();
    attempt.outcome().thenRun(sender::batchEnded);
    try {
      attempt.send(call.call());
    } catch (RuntimeException e) {
      LOG.error("event=produce_failed partition={}", call.partition(), e);
      attempt.outcome().complete(new GuardedOutcome.Plain(
          new AppendOutcome.Failed(ErrorCode.INTERNAL, "Internal broker error; the records may have been written.")));
    }
  }
}
