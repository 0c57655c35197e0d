package io.ottla.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConcurrentFilesTest {
  private final Queue<Integer> done = new ConcurrentLinkedQueue<>();

  private static List<Integer> items(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  /** Runs tasks that end only in groups of four, and returns their threads. */
  private Set<Thread> runInGroupsOfFour() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    Phaser group = new Phaser(4);
    ConcurrentFiles.each(items(40), 4, item -> {
      threads.add(Thread.currentThread());
      group.arriveAndAwaitAdvance();
      done.add(item);
    });
    assertThat(done).containsExactlyInAnyOrderElementsOf(items(40));
    return threads;
  }

  @Test
  void aPlatformCallerIsOneOfTheThreads() {
    assertThat(runInGroupsOfFour()).hasSize(4).contains(Thread.currentThread());
  }

  @Test
  void aVirtualCallerLeavesTheTasksToPlatformThreads() {
    assertThat(CompletableFuture.supplyAsync(this::runInGroupsOfFour, Thread::startVirtualThread).join()).hasSize(4)
        .noneMatch(Thread::isVirtual);
  }

  @Test
  void theCallerDoesNotWaitForLateThreadsWhichStartNoTaskAfterAFailure() {
    List<Runnable> late = new ArrayList<>();
    RuntimeException failure = new IllegalStateException();

    assertThatThrownBy(() -> ConcurrentFiles.each(items(9), 4, item -> {
      if (item == 2) {
        throw failure;
      }
      done.add(item);
    }, late::add)).isSameAs(failure);

    late.forEach(Runnable::run);
    assertThat(late).hasSize(3);
    assertThat(done).containsExactly(0, 1);
  }

  @Test
  void aVirtualCallerRunsTheTasksIfNoThreadStarts() {
    CompletableFuture.runAsync(() -> ConcurrentFiles.each(items(9), 4, done::add, _ -> {
      throw new OutOfMemoryError("unable to create native thread");
    }), Thread::startVirtualThread).join();

    assertThat(done).containsExactlyElementsOf(items(9));
  }

  @Test
  void theCallerAwaitsARunningTaskDespiteAFailureAnInterruptAndALackOfThreads() {
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    AtomicBoolean callerFailed = new AtomicBoolean();
    RuntimeException early = new IllegalStateException();
    Error late = new InternalError();
    Executor oneThread = work -> {
      if (started.isDone()) {
        throw new OutOfMemoryError("unable to create native thread");
      }
      Thread.ofPlatform().daemon().start(work);
      started.join();
    };

    assertThatThrownBy(() -> ConcurrentFiles.each(items(9), 4, item -> {
      if (item > 0) {
        caller.interrupt();
        callerFailed.set(true);
        throw early;
      }
      started.complete(true);
      while (!callerFailed.get() || (caller.isAlive() && caller.getState() != Thread.State.WAITING)) {
        Thread.onSpinWait();
      }
      throw late;
    }, oneThread)).isSameAs(late).hasSuppressedException(early);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void concurrentStepsMayThrowTheSameException() {
    Phaser both = new Phaser(2);
    IOException cause = new IOException();
    UncheckedIOException failure = new UncheckedIOException(cause);

    assertThatThrownBy(() -> ConcurrentFiles.each(Map.of(Path.of("a"), 1, Path.of("b"), 2), (_, _) -> {
      both.arriveAndAwaitAdvance();
      throw failure;
    })).isSameAs(cause);
  }
}
