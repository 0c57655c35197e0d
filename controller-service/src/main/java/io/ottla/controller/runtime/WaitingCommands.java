package io.ottla.controller.runtime;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * A bounded queue of commands that arrive during a leader change and wait briefly for the new leader. Waiting is safe,
 * because none of their records has been appended. Brokers that instead tried one controller after another would find
 * the new leader later and slow down the election. Used only on the Raft thread.
 */
final class WaitingCommands {
  /** The queue's capacity, which is more than brokers send during a leader change. Further commands are rejected. */
  private static final int MAX_COMMANDS = 1_024;

  private final long maxWaitMs;
  private Queue<Command<?>> waiting = new ArrayDeque<>();

  /** A command, the future that its caller waits on, and the time until which it may wait for a leader. */
  record Command<R>(ControllerLoop.Call<R> call, CompletableFuture<R> future, long deadlineMs) {
    void reject() {
      future.completeExceptionally(ControllerLoop.notController());
    }
  }

  WaitingCommands(long maxWaitMs) {
    this.maxWaitMs = maxWaitMs;
  }

  <R> Command<R> command(ControllerLoop.Call<R> call, CompletableFuture<R> future, long nowMs) {
    return new Command<>(call, future, nowMs + maxWaitMs);
  }

  /** Queues a command, or rejects it if its deadline has passed or the queue is full. */
  void add(Command<?> command, long nowMs) {
    if (nowMs >= command.deadlineMs() || waiting.size() >= MAX_COMMANDS) {
      command.reject();
    } else {
      waiting.add(command);
    }
  }

  /** Removes and returns all queued commands in arrival order. */
  List<Command<?>> takeAll() {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Command<?>> all = List.copyOf(waiting);
    waiting = new ArrayDeque<>();
    return all;
  }

  /** Rejects all queued commands, because the node is stopping. */
  void abandon() {
    takeAll().forEach(Command::reject);
  }
}
