package io.ottla.controller.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The Raft thread's work queue, with two priorities. Raft messages and storage results take priority over commands, so
 * that client load cannot starve elections. The command queue is bounded, so that excess load is rejected before any
 * work is done for it.
 */
final class Mailbox {
  private final int maxCommands;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition filled = lock.newCondition();
  private final Deque<Work> inputs = new ArrayDeque<>();
  private final Deque<Command> commands = new ArrayDeque<>();
  private boolean closed;

  Mailbox(int maxCommands) {
    this.maxCommands = maxCommands;
  }

  /** A task that runs on the Raft thread. */
  interface Work {
    void run(RaftAccess raft);
  }

  /**
   * A task for the Raft thread whose caller is waiting for a response.
   *
   * @param onRejected called instead, on any thread, if the task will never run
   */
  record Command(Work work, Runnable onRejected) {}

  void post(Work input) {
    lock.lock();
    try {
      inputs.addLast(input);
      filled.signal();
    } finally {
      lock.unlock();
    }
  }

  /** Enqueues a command. Returns false, without enqueuing it, if the queue is full or the Raft thread has stopped. */
  boolean offer(Command command) {
    lock.lock();
    try {
      if (closed || commands.size() >= maxCommands) {
        return false;
      }
      commands.addLast(command);
      filled.signal();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Rejects all queued and future commands. Must be called after the Raft thread has stopped. */
  void close() {
    List<Command> left;
    lock.lock();
    try {
      closed = true;
      left = List.copyOf(commands);
      commands.clear();
    } finally {
      lock.unlock();
    }
    left.forEach(command -> command.onRejected().run());
  }

  boolean isEmpty() {
    lock.lock();
    try {
      return inputs.isEmpty() && commands.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** Removes and returns the next task, waiting up to the given time for one. Returns null if there is none. */
  @Nullable
  Work poll(long waitMs) {
    lock.lock();
    try {
      long nanos = TimeUnit.MILLISECONDS.toNanos(waitMs);
      while (inputs.isEmpty() && commands.isEmpty() && nanos > 0) {
        nanos = filled.awaitNanos(nanos);
      }
      Work next = inputs.pollFirst();
      if (next == null) {
        Command command = commands.pollFirst();
        next = command == null ? null : command.work();
      }
      return next;
    } catch (InterruptedException e) {
      // This thread is never interrupted; if it were, the cost would be one early tick.
      return null;
    } finally {
      lock.unlock();
    }
  }
}
